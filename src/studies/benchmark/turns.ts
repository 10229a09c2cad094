/** The order in which the callers get the requests. Independent clients keep step neither with each other nor with the system. */
import { Digest } from '../../model/data/digest.ts';
import { type Random, shuffled } from '../../model/data/random-choice.ts';
import type { Address } from '../../model/machine/effects.ts';
import { createStreams, type Seed } from '../../simulator/kernel/random.ts';

export function randomOf(seed: Seed, purpose: string): Random {
  const streams = createStreams(`${seed}/${purpose}`, new Digest());
  return () => streams.draw('turn', 'load');
}

/**
 * The callers of `count` turns, of which each caller or else each site gets an equal share. A caller that is drawn at random can be busy while others
 * are free, so only its site is, and the callers of a site take turns in a random order. A single site counts as two.
 */
export function turnsOf(
  callers: readonly Address[],
  siteOf: (caller: Address) => number,
  count: number,
  random: Random,
  areSitesEqual = false,
): readonly Address[] {
  const sites = callers.map(siteOf);
  const hasSites = new Set(sites).size > 1;
  const keys = hasSites
    ? areSitesEqual
      ? [...new Set(sites)]
      : sites
    : callers.map((_, at) => at % 2);
  const groups = new Map<number, Address[]>(keys.map((key) => [key, []]));
  for (const [at, caller] of shuffled(callers, random).entries())
    groups.get(hasSites ? siteOf(caller) : at % 2)?.push(caller);
  // A rare operation would mostly come from the first site if each run began there.
  const first = Math.floor(callers.length * random());
  const inOrder = Array.from({ length: count }, (_, turn) => keys[(first + turn) % keys.length]);
  return shuffled(inOrder, random).map((key = 0) => {
    const group = groups.get(key) as Address[];
    group.push(group.shift() as Address);
    return group.at(-1) as Address;
  });
}
