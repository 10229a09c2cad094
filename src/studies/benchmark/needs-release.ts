/** An acquire can often be repeated: its holder gets the lock again, a lease ends, or its keys seldom meet. */
import { maxClients, withClients } from './callers.ts';
import { countWork } from './count-work.ts';
import type { Testbed } from './testbed.ts';

/** The short trial finds a single lock quickly, and the long one is as long as a run for latency. */
const trialRounds = [100, 1000];

/** Chance hardly ever harms so many requests, beyond twice those of the other trial. */
const leastExcess = 10;

/**
 * Whether the `repeated` operation does much worse than in its turn, among the most clients, with the same keys and pace.
 * A request is harmed if it fails, or waits twice as long as any of a single client in turn.
 */
export function needsTurn(repeated: Testbed, inTurn: Testbed): boolean {
  const [[seed = 1], size] = [inTurn.seeds, inTurn.cycle?.length ?? 1];
  const { waitsMs } = countWork(inTurn, 20 * size, seed);
  const boundMs = 2 * Math.max(0, ...waitsMs.filter(Number.isFinite));
  const harmedOf = (testbed: Testbed, requests: number, spacingMs: number): number =>
    countWork({ ...withClients(testbed, maxClients), spacingMs }, requests, seed).lagsMs.filter(
      (ms) => ms > boundMs,
    ).length;
  const spacingMs = Math.max(boundMs, inTurn.spacingMs ?? 0);
  return trialRounds.some((rounds) => {
    const excess =
      harmedOf({ ...repeated, roundFields: inTurn.roundFields }, rounds, size * spacingMs) -
      leastExcess;
    return excess >= 0 && excess >= 2 * harmedOf(inTurn, size * rounds, spacingMs);
  });
}
