/** Finds the rounds of a design's trace that repeat the one before them, such as the deliveries of one message. */
import type { CallTrace, TraceStep } from '../../model/calls/call-trace.ts';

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

/** A round with fewer steps is as short in rows of its own. */
const minIdlePeriod = 3;

/** The folded rounds of idle polling, each of which ends at `to`, with the part of a round that precedes them. */
export function idleStretchesOf({ steps, lanes, loopsFrom }: CallTrace): readonly Repetition[] {
  if (lanes.some(({ kind }) => kind === 'program')) return [];
  const found: Repetition[] = [];
  for (let to = loopsFrom ?? steps.length - 1; to > 0; to--) {
    const { lane, repeats: rounds } = steps[to - 1] as TraceStep;
    if (rounds === undefined) continue;
    const startOf = (end: number, belongs: (step: TraceStep) => boolean): number =>
      1 +
      steps
        .slice(0, end)
        .findLastIndex(
          (step) => step.lane !== lane || step.isMinor || step.changes.length > 0 || !belongs(step),
        );
    const start = startOf(to, ({ repeats }) => repeats === rounds || repeats === rounds - 1);
    const round = steps.slice(start, to).map(({ text }) => text);
    if (round.length < minIdlePeriod) continue;
    const from = startOf(start, ({ text, repeats }) => !repeats && round.includes(text));
    found.push({ from, to, period: round.length });
    to = from + 1;
  }
  return found;
}
