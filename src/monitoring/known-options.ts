/** The options of scraping, evaluation and rules. They share one list, because callers pass one object to all. */
import { validateOptions } from '../model/data/fields.ts';

// test/model/unknown-fields.test-d.ts compares these lists with the types; importing the types would be circular.
export const ruleOptions = {
  externalLabels: true,
  externalUrl: true,
  lookbackMs: true,
  stepMs: true,
  version: true,
} as const;
export const watchOptions = {
  ...ruleOptions,
  everyMs: true,
  evaluateEveryMs: true,
  buckets: true,
  evaluationOffsetMs: true,
} as const;

/** Rejects an option that no function of the monitor has. `owner` is the function that was called. */
export function validateWatchOptions(owner: string, options: object): void {
  validateOptions(owner, options, watchOptions);
}
