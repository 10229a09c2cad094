/** The added faults that decide whether a system keeps up with its load. */
import type { Fault, Schedule } from '../../model/situation/faults.ts';
import { failingNodes } from '../../simulator/faults/failing-nodes.ts';
import { presetFaults } from './preset-faults.ts';
import type { Testbed } from './testbed.ts';

/**
 * The schedules under which overload is judged, in runs of `runMs`. The backlog of a transient fault drains again, so it
 * must neither pass for overload nor hide one. The other faults begin at once, so that a backlog grows throughout a run.
 */
export function lastingSchedules(
  testbed: Testbed,
  faults: string | Schedule,
  runMs: number,
): readonly Schedule[] {
  if (typeof faults !== 'string') return overlapping(faults, runMs).map((all) => all.map(atStart));
  const { instance, sites, seeds } = testbed;
  const drawn = seeds.flatMap((seed) =>
    lastingFaults(presetFaults(testbed, faults, seed), Infinity),
  );
  if (!drawn.some(({ fault }) => fault === 'crash')) return [[]];
  // A preset strikes another site in each run, and the loss of only one of them may overload the rest.
  const crashOf = (site: readonly string[]): Schedule =>
    site
      .filter((node) => failingNodes(instance).includes(node))
      .map((node) => ({ fault: 'crash', node }));
  return [[], ...sites.map(crashOf).filter(({ length }) => length > 0)];
}

/** The last time at which a fault can begin or end. */
export const endMsOf = (fault: Fault): number =>
  (fault.atMs ?? 0) + (('forMs' in fault && fault.forMs) || 0);

export const isRepair = ({ fault }: Fault): boolean => fault === 'restart' || fault === 'heal';

/** Repetitions keep their phase, so that faults which alternate do not coincide. */
function atStart(fault: Fault): Fault {
  const { atMs = 0 } = fault;
  const everyMs = 'repeat' in fault ? fault.repeat?.everyMs : undefined;
  const phaseMs = everyMs ? atMs % everyMs : 0;
  return phaseMs === atMs ? fault : { ...fault, atMs: phaseMs };
}

/** The largest sets of lasting faults that are in force together. */
function overlapping(faults: Schedule, runMs: number): readonly Schedule[] {
  const lasting = lastingFaults(faults, runMs);
  const sets = [...new Set(lasting.map(({ atMs = 0 }) => atMs))]
    .sort((a, b) => a - b)
    .map((ms) => lasting.filter((one) => (one.atMs ?? 0) <= ms && ms < lastMsOf(one, faults)));
  const largest = sets.filter((set, at) => !set.every((one) => sets[at + 1]?.includes(one)));
  return largest.length > 0 ? largest : [[]];
}

/** The end of a fault's last repetition, or its repair. */
function lastMsOf(fault: Fault, faults: Schedule): number {
  const { everyMs = 0, times = 1 } = ('repeat' in fault ? fault.repeat : undefined) ?? {};
  const hasEnd = 'forMs' in fault && fault.forMs !== undefined;
  return Math.min(
    hasEnd ? endMsOf(fault) + everyMs * (times - 1) : Infinity,
    ...faults.filter((other) => repairs(other, fault)).map(endMsOf),
  );
}

/** The faults that have no end, or are as long as a run and begin within it. */
function lastingFaults(faults: Schedule, runMs: number): Schedule {
  return faults.filter((fault) => {
    if (isRepair(fault)) return false;
    const { atMs = 0 } = fault;
    const endMs = lastMsOf(fault, faults);
    return endMs === Infinity || (atMs < runMs && endMs - atMs >= runMs);
  });
}

export function repairs(repair: Fault, fault: Fault): boolean {
  if ((repair.atMs ?? 0) < (fault.atMs ?? 0)) return false;
  if (repair.fault === 'restart') return fault.fault === 'crash' && fault.node === repair.node;
  return (
    repair.fault === 'heal' && (!('node' in fault) || (repair.nodes?.includes(fault.node) ?? true))
  );
}
