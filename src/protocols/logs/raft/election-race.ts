/**
 * Whether servers that cannot win an election keep one that can from ever standing in time. Randomized timeouts give it
 * a fair chance in every term, unless they vary too little, or clock drift outweighs them.
 */
import type { Address } from '../../../model/machine/effects.ts';
import type { RaftView } from './observer.ts';

/** The rate of each server's clock: 1 without drift. */
export type ClockRates = (server: Address) => number;

/** With this chance per term, all the 100 rounds of a fair continuation are lost in one run of 4,000. */
const fairChance = 0.08;

/** The number of points at which the range of timeouts is evaluated. */
const points = 32;

export function isOutpaced(
  view: RaftView,
  electable: Address,
  rivals: readonly Address[],
  clockRateOf: ClockRates,
): boolean {
  const rangeOf = (server: Address): Range => ({
    minMs: Number(view.parameters.electionMinMs) / clockRateOf(server),
    maxMs: Number(view.parameters.electionMaxMs) / clockRateOf(server),
  });
  /** A request that reaches the server restarts both timers together. Otherwise the rival's is already running. */
  const outlasts = (rival: Address, ms: number): number =>
    view.isConnected(rival, electable)
      ? mean(rangeOf(rival), (timeoutMs) => Number(timeoutMs > ms))
      : mean(rangeOf(rival), (timeoutMs) => Math.max(0, timeoutMs - ms)) /
        mean(rangeOf(rival), (timeoutMs) => timeoutMs);
  const chance = mean(rangeOf(electable), (ms) =>
    rivals.reduce((product, rival) => product * outlasts(rival, ms), 1),
  );
  return chance < fairChance;
}

interface Range {
  readonly minMs: number;
  readonly maxMs: number;
}

/** The mean of a function over a uniformly distributed timeout, by the midpoint rule. */
function mean({ minMs, maxMs }: Range, valueAt: (timeoutMs: number) => number): number {
  let sum = 0;
  for (let point = 0.5; point < points; point++)
    sum += valueAt(minMs + ((maxMs - minMs) * point) / points);
  return sum / points;
}
