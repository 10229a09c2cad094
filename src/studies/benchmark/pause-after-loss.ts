/**
 * How long a request without load waits if the one before it has lost a message. A pause lets a lock be released, but it also
 * lets a lease or a cached value expire. It is right if the requests that lose nothing then fare as they do without loss.
 */
import { slowRoundMs } from '../protocols/deployment.ts';
import { costOf, evidence, slowness, stratumOf } from './paired-requests.ts';
import { patienceMsOf, type Testbed } from './testbed.ts';
import type { TimedRequest } from './time-requests.ts';

type Requests = readonly TimedRequest[];

export interface Pause {
  readonly ms: number;
  /** Whether it ends most failures or stalls that earlier losses cause, but slows other requests. */
  readonly isMixed?: boolean;
}

/** `hasty` has the requests without a pause, and `runsWith` makes the same runs with one. */
export function pauseAfterLoss(
  testbed: Testbed,
  lossless: Requests,
  hasty: Requests,
  runsWith: (pauseMs: number) => Iterable<Requests>,
): Pause {
  const symptomsIn = symptomsAgainst(lossless, slowRoundMs(testbed.deployment));
  const outcomeOf = (ms: number, requests: Requests) => {
    const spared = requests.filter((one) => !meetsLoss(one));
    // Under heavy loss few requests are spared, so the others must show whether the pause harms.
    const isWorse = slowness(requests, hasty) >= evidence.clear;
    const isSlow = isWorse || slowness(spared, lossless) >= evidence.clear;
    return { ms, requests, isWorse, isSlow, symptoms: symptomsIn(requests) };
  };
  let best = outcomeOf(0, hasty);
  let mixed: Pause | undefined;
  const cures = ({ symptoms }: typeof best): boolean =>
    [...new Set(best.symptoms)].some((kind) => {
      const [before = 0, after = 0] = [best.symptoms, symptoms].map(
        (all) => all.filter((one) => one === kind).length,
      );
      // A few stalls can come from one election, and stay within the interval of a p99.
      return 4 * after <= before && (kind === 'fails' || before >= evidence.clear ** 2);
    });
  // A lock whose release is never sent again lasts until it expires.
  for (const factor of [1, 10, 100]) {
    // A quorum can mask a stale lock, so that a request aborts only if it loses a message too.
    const mayGain = factor < 100 && best.requests.some(({ isAborted }) => isAborted);
    if (!best.isSlow && best.symptoms.length === 0 && !mayGain) break;
    let next = outcomeOf((factor * patienceMsOf(testbed)) / 2, []);
    for (const run of runsWith(next.ms)) {
      next = outcomeOf(next.ms, [...next.requests, ...run]);
      // A long pause is costly, so its runs end once it has failed.
      if (factor > 1 && next.isSlow && !cures(next)) break;
    }
    const saved = best.symptoms.length - next.symptoms.length;
    // Once a pause is needed, a harmless longer one is safer, even if the sample is too small to show its gain.
    const isBetter =
      best.isSlow || best.ms > 0 || slowness(best.requests, next.requests) >= evidence.some;
    if (!next.isSlow && (saved > 0 || (saved === 0 && isBetter))) [best, mixed] = [next, undefined];
    else if (next.isSlow && cures(next)) mixed = { ms: next.ms, isMixed: true };
    if (next.isWorse && !next.symptoms.includes('fails')) break;
  }
  return mixed ?? { ms: best.ms };
}

const meetsLoss = ({ lossMs, ms }: TimedRequest): boolean => lossMs !== undefined && lossMs <= ms;

/** What requests suffer before they lose a message themselves, and no such request does without loss. */
function symptomsAgainst(lossless: Requests, roundMs: number) {
  const limitsMs = new Map<string, number>();
  for (const one of lossless)
    limitsMs.set(
      stratumOf(one),
      Math.max(limitsMs.get(stratumOf(one)) ?? 0, 2 * costOf(one) + roundMs),
    );
  return (requests: Requests): readonly ('fails' | 'stalls')[] =>
    requests.flatMap((one) => {
      const cost = meetsLoss(one) ? (one.lossMs ?? 0) : costOf(one);
      if (cost <= (limitsMs.get(stratumOf(one)) ?? Infinity)) return [];
      return cost === Infinity ? 'fails' : 'stalls';
    });
}
