/** The options of a run with the loss of its deployment and the faults of `--faults`. */
import { UserError } from '../../model/data/errors.ts';
import type { NodeId } from '../../model/machine/effects.ts';
import type { Fault, Schedule } from '../../model/situation/faults.ts';
import { resolvePreset } from '../../simulator/aiming/resolve-preset.ts';
import { failingNodes } from '../../simulator/faults/failing-nodes.ts';
import { validateSchedule } from '../../simulator/faults/schedule.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import type { RunOptions } from '../../simulator/options.ts';
import { lossOf } from '../protocols/sample-requests.ts';
import { betweenMachines } from './between-machines.ts';
import { hostsOf, optionsOf, readyMsOf, type Testbed } from './testbed.ts';

/** A preset, or a schedule whose times count from the end of the warm-up. */
export type AddedFaults = string | Schedule;

export const hasFaults = (faults: AddedFaults): boolean => faults.length > 0 && faults !== 'none';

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
  const faults = inTurn(testbed, faultsOfServers(testbed, name, options), options.seed);
  const startMs = Math.min(...faults.filter(isTimed).map(({ atMs = 0 }) => atMs));
  const firstMs = readyMsOf(testbed);
  return testbed.isOnce || startMs >= firstMs ? faults : delayed(faults, firstMs - startMs);
}

/** Ends the search in a system whose servers may not fail. */
const maxDraws = 50;

const targetsOf = (fault: Fault): readonly NodeId[] | undefined =>
  'node' in fault ? [fault.node] : 'groups' in fault ? fault.groups?.[0] : undefined;

/** A few runs that each draw their victim can all miss the leader. So the sites are rotated until the victim is the run's own. */
function inTurn({ instance, sites, seeds }: Testbed, faults: Schedule, seed: Seed = ''): Schedule {
  const siteOf = (node = '') => sites.findIndex((site) => site.includes(node));
  const drawn = siteOf(faults.flatMap((fault) => targetsOf(fault) ?? [])[0]);
  if (drawn < 0 || !seeds.includes(seed)) return faults;
  const shift = (seeds.indexOf(seed) + sites.length - drawn) % sites.length;
  const moved = (node: NodeId): NodeId => {
    const next =
      shift > 0 && siteOf(node) >= 0 && sites[(siteOf(node) + shift) % sites.length]?.at(-1);
    return next && failingNodes(instance).includes(next) ? next : node;
  };
  return faults.map((fault) => {
    if ('node' in fault) return { ...fault, node: moved(fault.node) };
    const groups = 'groups' in fault ? fault.groups : undefined;
    return groups
      ? { ...fault, groups: groups.map((group) => [...new Set(group.map(moved))]) }
      : fault;
  });
}

/** Clients never fail and are not cut off alone, so a preset that strikes no other node is drawn again. */
function faultsOfServers(
  { system, clients }: Testbed,
  name: string,
  options: RunOptions,
): Schedule {
  // A preset prefers a declared leader, but all systems must meet the same faults.
  const { primaries: _, ...leaderless } = system;
  const aimed = name === 'primaries' ? system : leaderless;
  for (let draw = 0; ; draw++) {
    const seed = draw === 0 ? options.seed : `${options.seed}/${draw}`;
    const { faults } = resolvePreset(aimed, name, { ...options, seed });
    const isClient = (node: NodeId): boolean => clients.includes(node);
    const kept = faults.filter((fault) => !targetsOf(fault)?.every(isClient));
    const strikesServer = kept.some((fault) => targetsOf(fault) !== undefined);
    if (strikesServer || kept.length === faults.length || draw === maxDraws) return kept;
  }
}
