/** The options of a run with the loss of its deployment and the faults of `--faults`. */
import { UserError } from '../../model/data/errors.ts';
import type { Fault, Schedule } from '../../model/situation/faults.ts';
import { validateSchedule } from '../../simulator/faults/schedule.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import type { RunOptions } from '../../simulator/options.ts';
import { lossOf } from '../protocols/sample-requests.ts';
import { betweenMachines } from './between-machines.ts';
import { presetFaults } from './preset-faults.ts';
import { hostsOf, optionsOf, readyMsOf, responsesTo, type Testbed } from './testbed.ts';

/** A preset, or a schedule whose times count from the end of the warm-up. */
export type AddedFaults = string | Schedule;

export const hasFaults = (faults: AddedFaults): boolean => faults.length > 0 && faults !== 'none';

/** Other faults cause retries without any backlog. */
export const onlySlowNodes = (faults: AddedFaults): boolean =>
  typeof faults === 'string'
    ? !hasFaults(faults)
    : faults.every(({ fault }) => fault === 'slow' || fault === 'slow-disk');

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
  const added = validateSchedule(
    testbed.instance,
    typeof faults === 'string'
      ? presetAt(testbed, faults, seed, arrivalsMs[0] ?? readyMs)
      : delayed(faults, readyMs),
  );
  if (added.some(({ fault }) => fault === 'heal') && (loss.length > 0 || testbed.clockRate !== 1))
    throw new UserError(
      'the fault heal would also end the loss and the scaled timers of the deployment; end each fault with forMs or restart instead',
      'invalid-option',
    );
  const placed = betweenMachines(testbed, added, seed);
  return optionsOf(testbed, seed, arrivalsMs, [...loss, ...placed]);
}

/** A fault at the arrival of a run's only request would always precede it, so there it begins at any moment of the request. */
function presetAt(testbed: Testbed, name: string, seed: Seed, firstMs: number): Schedule {
  const [only] = (testbed.isOnce && hasFaults(name) && responsesTo(testbed, seed, [firstMs])) || [];
  return delayed(presetFaults(testbed, name, seed, only?.ms), firstMs);
}

const isTimed = (fault: Fault): boolean => !('point' in fault || 'mark' in fault);

const delayed = (faults: Schedule, byMs: number): Schedule =>
  faults.map((fault) => (isTimed(fault) ? { ...fault, atMs: byMs + (fault.atMs ?? 0) } : fault));
