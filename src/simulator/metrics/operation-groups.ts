/**
 * Groups the operations that fail together. They are then a larger sample,
 * and healthy endpoints do not hide them.
 */
import { type Segment, steadySegments } from './change-points.ts';
import { type ImpairedCount, logLikelihoodRatio, shareOf } from './recovery.ts';
import { type Entry, isImpaired } from './request-entries.ts';

export type Series = readonly (readonly [operation: string, entries: readonly Entry[]])[];

interface OperationGroup {
  readonly operations: readonly string[];
  /** In the order of time. */
  readonly entries: readonly Entry[];
}

interface Request {
  readonly entry: Entry;
  /** The index of its operation. */
  readonly owner: number;
}

/** Divides the operations in two, again and again, while some do significantly worse in a period. */
export function groupOperations(series: Series): readonly OperationGroup[] {
  const worse = series.length > 1 ? worseOperations(series) : [];
  if (worse.length > 0)
    return [true, false].flatMap((isWorse) =>
      groupOperations(series.filter((_, owner) => worse.includes(owner) === isWorse)),
    );
  const entries = series.flatMap(([, own]) => own).sort((a, b) => a - b);
  return [{ operations: series.map(([name]) => name).sort(), entries }];
}

function worseOperations(series: Series): readonly number[] {
  const requests = series
    .flatMap(([, own], owner) => own.map((entry) => ({ entry, owner })))
    .sort((a, b) => a.entry - b.entry);
  const entryAt = (at: number) => (requests[at] as Request).entry;
  const all = [...requests.keys()];
  const byOwner = series.map((): number[] => []);
  for (const [at, { owner }] of requests.entries()) byOwner[owner]?.push(at);
  const periods = [all, ...byOwner].flatMap((indices) =>
    steadySegments(indices.map((at) => isImpaired(entryAt(at)))).map(({ from, to }) => ({
      from: indices[from] as number,
      to: (indices[to - 1] as number) + 1,
    })),
  );
  const divide = (period: Segment) => bestDivision(countsIn(period, requests, series.length));
  const { worse, score } = periods
    .map((period) => {
      // A load that stops at the end of an overload has not done worse than one that goes on.
      const own = divide(period).worse.map((owner) => byOwner[owner] as number[]);
      const from = Math.min(...own.map((indices) => indices[0] as number));
      const to = Math.max(...own.map((indices) => indices.at(-1) as number)) + 1;
      return divide({ from: Math.max(from, period.from), to: Math.min(to, period.to) });
    })
    .reduce((best, one) => (one.score > best.score ? one : best));
  // A division costs the same penalty as a change point.
  return score > Math.log(requests.length) ? worse : [];
}

function countsIn({ from, to }: Segment, requests: readonly Request[], operations: number) {
  const counts = Array.from({ length: operations }, (_, owner) => ({
    owner,
    impaired: 0,
    requests: 0,
  }));
  for (const { entry, owner } of requests.slice(from, to)) {
    const count = counts[owner] as (typeof counts)[number];
    count.requests++;
    if (isImpaired(entry)) count.impaired++;
  }
  return counts.filter((count) => count.requests > 0);
}

const plus = (a: ImpairedCount, b: ImpairedCount, sign: 1 | -1): ImpairedCount => ({
  impaired: a.impaired + sign * b.impaired,
  requests: a.requests + sign * b.requests,
});

/** The score is a log-likelihood ratio, with a Bonferroni correction for the ways to choose so many operations. */
function bestDivision(counts: ReturnType<typeof countsIn>) {
  const worstFirst = counts.toSorted((a, b) => shareOf(b) - shareOf(a));
  let worse: ImpairedCount = { impaired: 0, requests: 0 };
  const total = counts.reduce((sum, count) => plus(sum, count, 1), worse);
  const logRatio = (count: ImpairedCount) => logLikelihoodRatio(count, shareOf(total));
  let [best, logWays] = [{ size: 0, score: 0 }, 0];
  for (const [at, count] of worstFirst.slice(0, -1).entries()) {
    worse = plus(worse, count, 1);
    logWays += Math.log((counts.length - at) / (at + 1));
    const score = logRatio(worse) + logRatio(plus(total, worse, -1)) - logWays;
    if (score > best.score) best = { size: at + 1, score };
  }
  return { worse: worstFirst.slice(0, best.size).map(({ owner }) => owner), score: best.score };
}
