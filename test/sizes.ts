/** Sizes of long tests by tier. vitest.config.ts runs such a file again in the tier that uses its full size. */
const tier = process.env.COUNTERPOINT_TIER;

/** False in `npm test`, true in the integration tier. */
export const isFull = tier === 'integration' || tier === 'deep';

/** `all` in the integration tier, `reduced` in `npm test`. */
export const sized = (all: number, reduced: number): number => (isFull ? all : reduced);

/** The whole table in the integration tier; the first and then each `stride`-th row in `npm test`. */
export const sampled = <T>(table: readonly T[], stride: number): readonly T[] =>
  isFull ? table : table.filter((_, index) => index % stride === 0);

/** `all` only in `npm run test:deep`: for sizes that take too long for CI. */
export const deepSized = (all: number, reduced: number): number =>
  tier === 'deep' ? all : reduced;
