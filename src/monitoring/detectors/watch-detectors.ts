/** Puts the values of an expression before each detector. */

import { UserMistake } from '../../model/data/errors.ts';
import { validateWatchOptions } from '../known-options.ts';
import { type EvaluationOptions, evaluate } from '../promql/evaluate.ts';
import { parseExpression } from '../promql/parse.ts';
import type { SeriesSource } from '../series.ts';
import { type DetectorName, detectorNamed, detectors } from './detectors.ts';

/** A time during which a detector found the values unusual. */
export interface AnomalyPeriod {
  readonly detector: DetectorName;
  readonly fromMs: number;
  /** Undefined: until the end. */
  readonly endMs: number | undefined;
}

/** Evaluates the expression, which must have one value, from time 0 to the end. A time without a value is skipped. */
export function watchDetectors(
  source: SeriesSource,
  expression: string,
  everyMs: number,
  endMs: number,
  options: EvaluationOptions = {},
): readonly AnomalyPeriod[] {
  validateWatchOptions('watchDetectors', options);
  const parsed = parseExpression(expression);
  const values: (readonly [atMs: number, value: number])[] = [];
  for (let atMs = 0; atMs <= endMs; atMs += everyMs) {
    const result = evaluate(parsed, source, atMs, options);
    const samples =
      result.type === 'vector' ? result.samples : [result as { readonly value: number }];
    if (samples.length > 1)
      throw new UserMistake(
        `"${expression}" has ${samples.length} values at once; aggregate them, as in sum(...)`,
      );
    const value = samples[0]?.value;
    if (value !== undefined && Number.isFinite(value)) values.push([atMs, value]);
  }
  return (Object.keys(detectors) as DetectorName[]).flatMap((name) => {
    const detector = detectorNamed(name);
    const periods: { detector: DetectorName; fromMs: number; endMs: number | undefined }[] = [];
    let wasAlarm = false;
    for (const [atMs, value] of values) {
      const isAlarm = detector(value) === 'alarm';
      if (isAlarm && !wasAlarm) periods.push({ detector: name, fromMs: atMs, endMs: undefined });
      const last = periods.at(-1);
      if (!isAlarm && wasAlarm && last !== undefined) last.endMs = atMs;
      wasAlarm = isAlarm;
    }
    return periods;
  });
}
