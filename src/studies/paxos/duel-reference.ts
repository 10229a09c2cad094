/**
 * The expected result of a duel, without machines. With fixed latencies all acceptors act as one, and a duel is
 * a race of messages to it. For two proposers with a constant back-off there is a closed form.
 */
import { Digest } from '../../model/data/digest.ts';
import { uniform } from '../../model/data/distribution.ts';
import { createStreams, type Seed } from '../../simulator/random.ts';
import {
  type Duel,
  type DuelResult,
  duelHorizonMs,
  fixedBackOffMs,
  messageMs,
  proposalMs,
  startsWithinMs,
} from './duels.ts';

/**
 * The probability that two proposers with back-off `b` pre-empt each other without end. Let `a` be the latency
 * of a message and `v` that of a 2a. A proposer that is pre-empted by a rival that began `g` later returns in
 * time to pre-empt the rival if `2a + b < g`; and `g < a + v`, or it would not have been pre-empted. Its own
 * lead is then `3a + v + b - g`, for which the same holds, and so on without end. If the second proposer to
 * begin has the higher ballot, `g` is the difference of their starts; if it has the lower one, it is rejected at
 * once, and `g` is greater by `2a + b`.
 */
export function livelockProbability(backOffMs: number): number {
  const minMs = 2 * messageMs + backOffMs;
  const maxMs = messageMs + proposalMs;
  const higher = probabilityWithin(maxMs) - probabilityWithin(minMs);
  const lower = probabilityWithin(maxMs - minMs);
  return maxMs <= minMs ? 0 : (higher + lower) / 2;
}

/** The probability that two random start times are this close. */
function probabilityWithin(ms: number): number {
  return 1 - (1 - Math.min(1, ms / startsWithinMs)) ** 2;
}

interface Arrival {
  readonly atMs: number;
  readonly by: number;
  readonly what: '1a' | '2a';
  readonly ballot: number;
}

/** Simulates a duel in the reference model, with random start times and back-offs. */
export function referenceDuel({ proposers, backOff }: Duel, seed: Seed): DuelResult {
  const streams = createStreams(seed, new Digest());
  const drawUniform = (minMs: number, maxMs: number): number =>
    streams.duration('duel', 'reference', uniform(minMs, maxMs)) / 1000;
  const arrivals: Arrival[] = Array.from({ length: proposers }, (_, by) => {
    const atMs = drawUniform(0, startsWithinMs) + messageMs;
    return { atMs, by, what: '1a', ballot: by + 1 };
  });
  let promised = 0;
  for (let ballots = 0; ; ) {
    arrivals.sort((one, other) => one.atMs - other.atMs);
    const { atMs, by, what, ballot } = arrivals.shift() as Arrival;
    // The first learner receives the votes one message delay later.
    if (atMs + messageMs > duelHorizonMs) return { ballots };
    if (what === '1a') ballots++;
    if (what === '2a' && ballot === promised) {
      const decidedMs = atMs + messageMs;
      const started = arrivals.filter(
        (one) => one.what === '1a' && one.atMs - messageMs < decidedMs,
      );
      return { decidedMs, ballots: ballots + started.length };
    }
    if (what === '1a' && ballot > promised) {
      promised = ballot;
      arrivals.push({ atMs: atMs + messageMs + proposalMs, by, what: '2a', ballot });
      continue;
    }
    const round = Math.ceil(ballot / proposers);
    const maxBackOffMs = 25 * 2 ** Math.min(round, 6);
    const waitMs =
      backOff === 'random'
        ? drawUniform(0, maxBackOffMs)
        : backOff === 'fixed'
          ? fixedBackOffMs
          : 0;
    let next = ballot + proposers;
    while (next <= promised) next += proposers;
    arrivals.push({ atMs: atMs + 2 * messageMs + waitMs, by, what: '1a', ballot: next });
  }
}
