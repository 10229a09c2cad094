/** The holder of a lock can often acquire it again. Only other clients then show that it needs a release. */
import { maxClients, withClients } from './callers.ts';
import { countWork } from './count-work.ts';
import type { Testbed } from './testbed.ts';

/** The share of failures that chance does not add to those of a single client. */
const leastExcess = 0.05;

/** Whether a request fails far more often among the most clients, one at a time, than for a single one. */
export function excludesOthers(alone: Testbed): boolean {
  const many = withClients(alone, maxClients);
  if (many.callers.length < 2) return false;
  const [seed = 1] = alone.seeds;
  const count = maxClients * (alone.cycle?.length ?? 1);
  const own = countWork(alone, count, seed);
  const spacingMs = alone.spacingMs ?? 2 * Math.max(0, ...own.waitsMs.filter(Number.isFinite));
  const { successShare } = countWork({ ...many, spacingMs }, count, seed);
  return 1 - successShare >= leastExcess + 2 * (1 - own.successShare);
}
