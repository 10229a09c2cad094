/**
 * Finds the inert faults of a run: those that touched no message, write, timer or node. The event loop reports each
 * effect where it applies it. Overlapping faults of one kind share the credit, so a doubtful fault is never inert.
 *
 * A fault that the protocol masks has still taken effect. So has every crash of a running node, every reset and
 * SIGTERM, and a wrong clock that a process can read or whose timers could have fired within the run.
 */
import type { RoutedEnvelope } from '../../model/node/node.ts';
import type { Fault, LastingFault, LinkList, Schedule } from '../../model/situation/faults.ts';
import type { Instance } from '../../model/system/instance.ts';

type Kind = LastingFault['fault'];

export class InertFaults {
  readonly #nodes: Instance['nodes'];
  readonly #touched = new Set<Fault>();
  /** The active faults that have touched nothing yet, with their links; undefined means all links. */
  readonly #watched = new Map<LastingFault, LinkList | undefined>();
  /** For each fault of a clock, the earliest time at which it can matter. */
  readonly #dueUs = new Map<Fault, number>();
  /** For each fault of `leader`, its copies with the nodes that it has struck. */
  readonly #resolved = new Map<Fault, readonly Fault[]>();

  constructor({ nodes }: Instance) {
    this.#nodes = nodes;
  }

  /** The faults of the schedule that have touched nothing so far. */
  among(schedule: Schedule, nowUs: number): Schedule {
    const isInert = (fault: Fault): boolean =>
      fault.fault !== 'heal' &&
      !this.#touched.has(fault) &&
      (this.#dueUs.get(fault) ?? Infinity) > nowUs &&
      (this.#resolved.get(fault)?.every(isInert) ?? true);
    return schedule.filter(isInert);
  }

  /** A copy of the fault for this node, whose effects count for the original. */
  resolve<T extends Fault>(fault: T, node: string): T {
    const copy = { ...fault, node };
    this.#resolved.set(fault, [...(this.#resolved.get(fault) ?? []), copy]);
    return copy;
  }

  watch(fault: LastingFault, links: LinkList | undefined): void {
    if (!this.#touched.has(fault)) this.#watched.set(fault, links);
  }

  unwatch(fault: LastingFault): void {
    // The end of a clock's fault moves timers too.
    if (!clockKinds.includes(fault.fault)) this.#watched.delete(fault);
  }

  touch(fault: Fault): void {
    this.#touched.add(fault);
    this.#watched.delete(fault as LastingFault);
  }

  /** The active faults of this kind have affected the node with this index. */
  touchNode(kind: Kind, node: number): void {
    if (this.#watched.size === 0) return;
    for (const fault of this.#watched.keys())
      if (fault.fault === kind && 'node' in fault && fault.node === this.#nodes[node]?.id)
        this.touch(fault);
  }

  /** The faults of the node's clock matter if the run lasts until `dueUs`, when a timer is or would have been due. */
  touchClock(node: number, dueUs: number): void {
    for (const fault of this.#watched.keys())
      if (
        clockKinds.includes(fault.fault) &&
        'node' in fault &&
        fault.node === this.#nodes[node]?.id
      )
        this.#dueUs.set(fault, Math.min(dueUs, this.#dueUs.get(fault) ?? dueUs));
  }

  /** The active faults of this kind have affected the message. */
  touchMessage(kind: Kind, { source, target }: RoutedEnvelope): void {
    if (this.#watched.size === 0) return;
    const [from, to] = [this.#nodes[source]?.id, this.#nodes[target]?.id];
    for (const [fault, links] of this.#watched)
      if (fault.fault === kind && (links?.some(([a, b]) => a === from && b === to) ?? true))
        this.touch(fault);
  }
}

const clockKinds: readonly Kind[] = ['clock-offset', 'clock-drift', 'clock-jump', 'clock-strobe'];

/** Whether all faults of a run were inert, or only some. */
export type Inertness = 'some' | 'all';

/** Undefined if no fault of the run was inert. A preset that found nothing to strike is inert too. */
export function inertnessOf(
  run: Record<'faults' | 'inertFaults', Schedule>,
  preset = 'none',
): Inertness | undefined {
  if (preset !== 'none' && run.faults.length === 0) return 'all';
  const { length } = run.inertFaults;
  if (length === 0) return undefined;
  return length === run.faults.filter(({ fault }) => fault !== 'heal').length ? 'all' : 'some';
}

/** The numbers of runs in which all faults were inert, and in which only some were. */
export type InertRuns = Readonly<Record<Inertness, number>>;

export function countInertRuns(runs: readonly (Inertness | undefined)[]): InertRuns {
  const count = (inertness: Inertness) => runs.filter((run) => run === inertness).length;
  return { all: count('all'), some: count('some') };
}
