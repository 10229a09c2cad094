/** A single request can get its response long before or after the system has settled, and a protocol is the same either way. */
import type { Seed } from '../../simulator/kernel/random.ts';
import { watch } from '../protocols/watch.ts';
import { optionsOf, patienceMsOf, type Testbed } from './testbed.ts';

/**
 * The time from the request until the system is settled for good, without a fault. A pending timer can unsettle it again.
 * It is 0 if that still happens in the last third of the wait, as with heartbeats.
 */
export function usualSettlingMs(testbed: Testbed, seed: Seed, requestMs: number): number {
  const { settled } = testbed.system;
  if (!testbed.isOnce || settled === undefined) return 0;
  const patienceMs = patienceMsOf(testbed);
  const options = { ...optionsOf(testbed, seed, [requestMs]), horizonMs: requestMs + patienceMs };
  let sinceMs = 0;
  watch(
    testbed,
    options,
    () => {},
    (atMs, view) => {
      if (atMs >= requestMs - 0.001)
        sinceMs = settled(view()) ? Math.min(sinceMs, Math.max(0, atMs - requestMs)) : Infinity;
      return false;
    },
  );
  return sinceMs < (2 / 3) * patienceMs ? sinceMs : 0;
}
