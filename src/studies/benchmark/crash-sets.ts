/** The sets of sites that can crash together. A system survives k crashes only if it survives each set of k. */
import { shuffled } from '../../model/data/random-choice.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import type { RunOptions } from '../../simulator/options.ts';
import type { Sites } from '../protocols/placement.ts';
import type { Figure } from './figure.ts';
import type { Testbed } from './testbed.ts';
import { randomOf } from './turns.ts';

/** Nine sites have at most so many sets of one size. */
const mostSets = 126;

const binomial = (n: number, k: number): number => (k === 0 ? 1 : (n * binomial(n - 1, k - 1)) / k);

const setsOf = (sites: Sites, size: number): readonly Sites[] =>
  size === 0
    ? [[]]
    : sites
        .slice(0, sites.length - size + 1)
        .flatMap((site, at) =>
          setsOf(sites.slice(at + 1), size - 1).map((rest) => [site, ...rest]),
        );

/** Some site must be left. Declared fault domains can all crash if they leave one out. */
export const mostCrashesOf = ({ sites }: Testbed, domains: Sites): number =>
  domains.length -
  Number(sites.every((site) => site.some((node) => domains.flat().includes(node))));

/** Lowers `most` until each set of so many sites is survived. Its subsets then count as survived too. */
export function survivedSize(
  sites: Sites,
  most: number,
  seed: Seed,
  survives: (down: Sites) => boolean,
): { readonly size: number; readonly isSampled: boolean } {
  const random = randomOf(seed, 'crashes');
  for (let size = most; size > 0; size--) {
    const isSampled = binomial(sites.length, size) > mostSets;
    const sets = isSampled
      ? Array.from({ length: mostSets }, () => {
          const chosen = shuffled(sites, random).slice(0, size);
          return sites.filter((site) => chosen.includes(site));
        })
      : shuffled(setsOf(sites, size), random);
    if (sets.every(survives)) return { size, isSampled };
  }
  return { size: 0, isSampled: false };
}

export interface Survived {
  /** A run for each crash that is survived. */
  readonly runs: readonly RunOptions[];
  readonly notes: readonly string[];
}

export const withNote = ({ runs, notes }: Survived, note: string | false): Survived => ({
  runs,
  notes: note ? [note, ...notes] : notes,
});

const untried = 'not tried with';

export const omissionOf = (omitted: readonly { readonly name: string }[]) =>
  omitted.length > 0 && `${untried} ${omitted.map(({ name }) => name).join(', ')}`;

export const omitsOperation = ({ note }: Figure): boolean => note?.includes(untried) === true;

/** The `runs` have the crashes in one order. Other sites can hold the copies of a key, or more votes. */
export function amongAllSets(
  { seeds, isOnce }: Testbed,
  domains: Sites,
  runs: readonly RunOptions[],
  survives: (down: Sites) => boolean,
): Survived {
  const at = (most: number) => survivedSize(domains, most, seeds[0] ?? 1, survives);
  // The last survivor of a single request agrees with itself, so fewer crashes can do more harm, and the sizes rise.
  let { size, isSampled } = at(isOnce ? 0 : runs.length);
  while (isOnce && size < runs.length) {
    const next = at(size + 1);
    if (next.size <= size) break;
    [size, isSampled] = [next.size, isSampled || next.isSampled];
  }
  const note = isSampled && `in ${mostSets} random choices of the sites`;
  return withNote({ runs: runs.slice(0, size), notes: [] }, note);
}
