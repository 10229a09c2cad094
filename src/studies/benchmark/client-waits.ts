/** The part of a request's latency before a client was free. */
import { type Testbed, turnSizeOf } from './testbed.ts';

/**
 * Takes the time from the arrival of a caller's next request to its start, and gives its wait for a free client. An operation of
 * a cycle could not begin before the last has ended, so it waits no longer than the first of its round.
 */
export function clientWaits(testbed: Testbed): (caller: string, delayMs: number) => number {
  if (testbed.cycle === undefined) return (_, delayMs) => delayMs;
  const rounds = new Map<string, { left: number; readonly waitMs: number }>();
  return (caller, delayMs) => {
    const open = rounds.get(caller);
    const round = open?.left ? open : { left: turnSizeOf(testbed, caller), waitMs: delayMs };
    rounds.set(caller, round);
    round.left--;
    return Math.min(delayMs, round.waitMs);
  };
}
