/** The options of a run with the loss of its deployment and the faults of `--faults`. */
import { UserError } from '../../model/data/errors.ts';
import type { NodeId } from '../../model/machine/effects.ts';
import type { Fault, Schedule } from '../../model/situation/faults.ts';
import { resolvePreset } from '../../simulator/aiming/resolve-preset.ts';
import { validateSchedule } from '../../simulator/faults/schedule.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import type { RunOptions } from '../../simulator/options.ts';
import { lossOf } from '../protocols/sample-requests.ts';
import { betweenMachines } from './between-machines.ts';
import { hostsOf, optionsOf, readyMsOf, type Testbed } from './testbed.ts';

/** A preset, or a schedule whose times count from the end of the warm-up. */
export type AddedFaults = string | Schedule;

export const hasFaults = (faults: AddedFaults): boolean => faults.length > 0 && faults !== 'none';

/** Whether each run draws its own faults: those of a preset, or the nodes of a shape. */
export const areDrawn = (faults: AddedFaults): boolean =>
  typeof faults === 'string'
    ? hasFaults(faults)
    : faults.some((one) => 'shape' in one && one.shape !== 'primaries' && !one.nodes);

export const ownFaultsOf = (testbed: Testbed): number =>
  optionsWith(testbed, 1, [], []).faults?.length ?? 0;

export function optionsWith(
  testbed: Testbed,
  seed: Seed,
  arrivalsMs: readonly number[],
  faults: AddedFaults,
): RunOptions {
  const readyMs = readyMsOf(testbed);
  const loss = lossOf(testbed.deployment, hostsOf(testbed), readyMs);
  const added =
    typeof faults === 'string'
      ? presetFaults(testbed, faults, optionsOf(testbed, seed, arrivalsMs, loss))
      : validateSchedule(testbed.instance, delayed(faults, readyMs));
  if (added.some(({ fault }) => fault === 'heal') && (loss.length > 0 || testbed.clockRate !== 1))
    throw new UserError(
      'the fault heal would also end the loss and the scaled timers of the deployment; end each fault with forMs or restart instead',
      'invalid-option',
    );
  const placed = betweenMachines(testbed, added, seed, typeof faults === 'string');
  return optionsOf(testbed, seed, arrivalsMs, [...loss, ...placed]);
}

const isTimed = (fault: Fault): boolean => !('point' in fault || 'mark' in fault);

const delayed = (faults: Schedule, byMs: number): Schedule =>
  faults.map((fault) => (isTimed(fault) ? { ...fault, atMs: byMs + (fault.atMs ?? 0) } : fault));

/** A preset aims at the first requests of a run. If those are of the warm-up, its faults wait for the measured ones. */
function presetFaults(testbed: Testbed, name: string, options: RunOptions): Schedule {
  // The warm-up would use up the crash points of a swarm, and its other faults end without its heal.
  const faults = inTurn(testbed, name, options).filter(
    (fault) => isTimed(fault) && fault.fault !== 'heal',
  );
  const startMs = Math.min(...faults.map(({ atMs = 0 }) => atMs));
  const firstMs = readyMsOf(testbed);
  return testbed.isOnce || startMs >= firstMs ? faults : delayed(faults, firstMs - startMs);
}

/** Ends the search for a site that the preset never strikes, as one without a disk. */
const drawsPerSite = 10;

const victimsOf = (fault: Fault): readonly NodeId[] =>
  'node' in fault ? [fault.node] : ('groups' in fault && fault.groups?.[0]) || [];

/** A few runs that each draw their victim can all miss the leader. So a run draws until the first victim is in its own site. */
function inTurn(testbed: Testbed, name: string, options: RunOptions): Schedule {
  const { system, clients, sites, seeds } = testbed;
  // A preset prefers a declared leader, but the declaration must change no figure.
  const { primaries: _, ...leaderless } = system;
  const aimed = name === 'primaries' ? system : leaderless;
  if (sites.length === 0)
    return resolvePreset(aimed, name, options).faults.filter((one) => victimsOf(one).length === 0);
  const drawWith = (seed: Seed) => resolvePreset(aimed, name, { ...options, seed }, clients).faults;
  const site = sites[seeds.indexOf(options.seed) % sites.length];
  const first = drawWith(options.seed);
  if (site === undefined || first.flatMap(victimsOf).length === 0) return first;
  for (let draw = 0; draw < drawsPerSite * sites.length; draw++) {
    const faults = draw === 0 ? first : drawWith(`${options.seed}/${draw}`);
    if (site.includes(faults.flatMap(victimsOf)[0] ?? '')) return faults;
  }
  return first;
}
