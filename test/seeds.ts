/** The seeds of random tests. They are pinned, except in the soak, which adds TEST_SEED_OFFSET to them. */
import { expect } from 'vitest';
import { ignored } from './sizes.ts';

const offset = Number(process.env.TEST_SEED_OFFSET ?? 0);

export const isPinned = offset === 0;

/** `pinned`, or a new seed in the soak. The seed of `fc.assert` changes without this call. */
export const soakSeed = (pinned: number): number => pinned + offset;

/** `count` consecutive seeds, which start at `first` outside the soak. */
export const soakSeeds = (count: number, first = 1): number[] =>
  Array.from({ length: count }, (_, index) => soakSeed(first + index));

/** A coverage floor or a statistical test fails on some seeds by chance, so the soak ignores this `expect`. */
export const expectIfPinned = isPinned ? expect : (ignored as typeof expect);
