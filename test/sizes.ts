/** The sizes of long tests. TEST_SIZE is `reduced` in `npm test`, `full` in CI and `deep` in the deep tier. */
import { describe, test } from 'vitest';

export const isDeep = process.env.TEST_SIZE === 'deep';

export const isFull = isDeep || process.env.TEST_SIZE === 'full';

/** `reduced` in `npm test`, and `full` elsewhere. */
export const sized = (full: number, reduced: number): number => (isFull ? full : reduced);

/** In `npm test`, every `stride`-th row from the first; elsewhere the whole table. */
export const sampled = <T>(table: readonly T[], stride: number): readonly T[] =>
  isFull ? table : table.filter((_, index) => index % stride === 0);

/** `full` in `npm run test:release` and `reduced` elsewhere, for sizes that take too long for CI. */
export const deepSized = (full: number, reduced: number): number => (isDeep ? full : reduced);

/** The whole table in `npm run test:release` and with UPDATE_GOLDEN=1; elsewhere, every `stride`-th row from the first. */
export const deepSampled = <T>(table: readonly T[], stride: number): readonly T[] =>
  process.env.UPDATE_GOLDEN === '1'
    ? table
    : table.filter((_, index) => index % deepSized(1, stride) === 0);

const vitest = { describe, test };

/** Accepts any chain of calls and declares nothing, so that a skip always means a missing tool or data set. */
export const ignored: unknown = new Proxy(() => ignored, { get: () => ignored });

/** `full.test` and `full.describe` declare tests that the reduced size leaves out. */
export const full = isFull ? vitest : (ignored as typeof vitest);

/** The same for tests that only the deep tier runs. */
export const deep = isDeep ? vitest : (ignored as typeof vitest);

/** The same for slow tests of generated content, which UPDATE_GOLDEN=1 runs too. */
export const deepGolden = process.env.UPDATE_GOLDEN === '1' ? vitest : deep;
