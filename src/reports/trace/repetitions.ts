/** Finds the rounds of a design's trace that repeat the one before them, such as the deliveries of one message. */
import type { CallTrace } from '../../model/calls/call-trace.ts';

/** The steps from `from` up to, but not including, `to` repeat the `period` steps before them. */
export interface Repetition {
  readonly from: number;
  readonly to: number;
  readonly period: number;
}

const maxPeriod = 16;

/** Faults, the cycle of a lasso and the last step are never part of one. */
export function repetitionsOf({ steps, lanes, loopsFrom }: CallTrace): readonly Repetition[] {
  if (lanes.some(({ kind }) => kind === 'program')) return [];
  const keys = steps
    .slice(0, loopsFrom ?? -1)
    .map(({ kind, lane, text, repeats, isMinor, source }, at) =>
      isMinor || kind === 'fault' ? at : JSON.stringify([lane, text, repeats, source]),
    );
  const found: Repetition[] = [];
  for (let start = 0; start < keys.length; start++)
    for (let period = 2; period <= maxPeriod; period++) {
      const from = start + period;
      let end = from;
      while (end < keys.length && keys[end] === keys[end - period]) end++;
      const rounds = Math.floor((end - from) / period);
      if (rounds < 2) continue;
      found.push({ from, to: from + rounds * period, period });
      start = from + rounds * period - 1;
      break;
    }
  return found;
}
