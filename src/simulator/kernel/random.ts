/**
 * Named random streams, created on first use and derived from one seed. Adding a fault therefore changes no other
 * draw, and two protocols see the same latencies and faults under one seed (common random numbers).
 */
import type { Digest } from '../../model/data/digest.ts';
import type { Distribution } from '../../model/data/distribution.ts';
import { UserError } from '../../model/data/errors.ts';
import { Alea } from './alea.ts';
import { sample, toMicroseconds } from './sampling.ts';

/** The seed of a run: an integer or a string. */
export type Seed = number | string;

export interface Streams {
  /** The stream with this purpose and owner, as a function that draws its next number. */
  stream(purpose: string, owner: string): () => number;
  /** The next number in [0, 1) from the stream with this purpose and owner. */
  draw(purpose: string, owner: string): number;
  /** A duration drawn from the stream, in whole microseconds of virtual time. */
  duration(purpose: string, owner: string, distribution: Distribution): number;
}

/** The streams of a seed. Every draw is mixed into the digest. */
export function createStreams(
  seed: Seed,
  digest: Digest,
  rename?: (name: string) => string,
): Streams {
  // A two-level map, because concatenating a key would cost more than the draw.
  const streams = new Map<string, Map<string, () => number>>();
  const stream = (purpose: string, owner: string): (() => number) => {
    let byOwner = streams.get(purpose);
    if (byOwner === undefined) {
      byOwner = new Map();
      streams.set(purpose, byOwner);
    }
    let next = byOwner.get(owner);
    if (next === undefined) {
      const name = `${purpose} ${owner}`;
      next = lazyStream(`${seed}/${rename?.(name) ?? name}`, digest);
      byOwner.set(owner, next);
    }
    return next;
  };
  return {
    stream,
    draw: (purpose, owner) => stream(purpose, owner)(),
    duration: (purpose, owner, distribution) =>
      distribution.kind === 'constant'
        ? toMicroseconds(distribution.ms)
        : sample(distribution, stream(purpose, owner)),
  };
}

/** The generator is seeded at the first draw, since seeding costs as much as a hundred draws. */
function lazyStream(name: string, digest: Digest): () => number {
  let generator: Alea | undefined;
  return () => {
    generator ??= new Alea(name);
    const value = generator.next();
    digest.number(value);
    return value;
  };
}

/** Validates the seed, or throws a {@link UserError}. A string of digits is the same seed as the number. */
export function validateSeed(seed: unknown): Seed {
  if (typeof seed === 'number' && Number.isSafeInteger(seed)) return seed;
  if (typeof seed === 'string' && seed !== '') return seed;
  if (Number.isNaN(seed))
    throw new UserError(
      'the seed is NaN; it must be an integer or a string. A violation that a walk has found has no seed: repeat it with runWalk(system, violation.walk)',
      'invalid-option',
    );
  throw new UserError(
    `the seed is ${typeof seed === 'number' ? seed : JSON.stringify(seed)}; it must be an integer or a string, such as 1`,
    'invalid-option',
  );
}
