/** Sizes of long tests by tier. The name of such a file also lists the tier that uses its full size. */
const tier = process.env.COUNTERPOINT_TIER;

/** False in `npm test`, true in the integration and deep tiers. */
export const isFull = tier === 'integration' || tier === 'deep';

/** `full` in the integration and deep tiers, `reduced` in `npm test`. */
export const sized = (full: number, reduced: number): number => (isFull ? full : reduced);

/** The whole table in the integration and deep tiers; in `npm test`, every `stride`-th row from the first. */
export const sampled = <T>(table: readonly T[], stride: number): readonly T[] =>
  isFull ? table : table.filter((_, index) => index % stride === 0);

/** `full` in `npm run test:deep` and `reduced` elsewhere, for sizes that take too long for CI. */
export const deepSized = (full: number, reduced: number): number =>
  tier === 'deep' ? full : reduced;

/** The whole table in `npm run test:deep` and with UPDATE_GOLDEN=1; elsewhere, every `stride`-th row from the first. */
export const deepSampled = <T>(table: readonly T[], stride: number): readonly T[] =>
  process.env.UPDATE_GOLDEN === '1'
    ? table
    : table.filter((_, index) => index % deepSized(1, stride) === 0);
