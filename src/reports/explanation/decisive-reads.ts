/**
 * Finds the values that make a predicate false, among many that it reads. It evaluates the predicate again as if some
 * values were like their peers, such as every `status` being `completed`. If that makes it true, those values are causes.
 */
import type { Read, ReadHook } from './reads.ts';

type Evaluate = (onRead: ReadHook) => unknown;

/** Peers have the same key in different objects, or are in the same container. */
const peerGroups = [({ key }: Read) => key, ({ names }: Read) => names.at(-2)] as const;

/** The groups that were read last are tried, each with its most frequent values. */
const maxGroups = 4;
const maxReplacements = 3;
const maxEvaluations = 200;

/** The reads that matter most come first: the causes, and then the latest, since a predicate stops at what decides it. */
export function decisiveReads(evaluate: Evaluate): readonly Read[] {
  const reads: Read[] = [];
  const isTrue = evaluate((read) => {
    reads.push(read);
    return read.value;
  });
  if (isTrue === true) return [];
  const latest = reads.toReversed();
  const repair = repairer(evaluate, 10 * reads.length + 10_000);
  const causes = peerGroups.flatMap((groupOf) =>
    [...new Set(latest.map(groupOf))].slice(0, maxGroups).flatMap((group) => {
      const isPeer = (read: Read) => groupOf(read) === group;
      const values = byFrequency(latest.filter(isPeer)).slice(0, maxReplacements);
      return values.map((value) => causesAmong(isPeer, value, repair));
    }),
  );
  const recency = new Map(reads.map(({ names }, at) => [names.at(-1), at]));
  const lastOf = (set: readonly Read[]) =>
    set.reduce((last, { names }) => Math.max(last, recency.get(names.at(-1)) ?? 0), 0);
  // A few exceptions explain more than the many values that would have to be like them.
  const isMajority = (set: readonly Read[]) =>
    Number(set.length > reads.length / 2 && set.every(({ names }) => recency.has(names.at(-1))));
  causes.sort((a, b) => isMajority(a) - isMajority(b) || lastOf(b) - lastOf(a));
  return [...causes.flat(), ...latest];
}

/** The function returns the reads that it has replaced, if that makes the predicate true. */
function repairer(evaluate: Evaluate, maxReads: number) {
  let evaluations = 0;
  return (isReplaced: (read: Read) => boolean, value: unknown): readonly Read[] | undefined => {
    if (++evaluations > maxEvaluations) return undefined;
    const replaced: Read[] = [];
    let count = 0;
    const result = evaluate((read) => {
      // A replaced value can close a cycle that the predicate follows.
      if (++count > maxReads) throw new RangeError('the predicate does not end');
      if (read.value === value || !isReplaced(read)) return read.value;
      replaced.push(read);
      return value;
    });
    return result === true ? replaced : undefined;
  };
}

/** Replaces all peers, and then gives back, by bisection, each value that need not be replaced. */
function causesAmong(
  isPeer: (read: Read) => boolean,
  replacement: unknown,
  repair: ReturnType<typeof repairer>,
): readonly Read[] {
  let causes = repair(isPeer, replacement) ?? [];
  const harmless = new Set<unknown>();
  const restore = (values: readonly unknown[]): void => {
    const kept = new Set(values);
    const fewer = repair(
      (read) => isPeer(read) && !kept.has(read.value) && !harmless.has(read.value),
      replacement,
    );
    if (fewer !== undefined) {
      causes = fewer;
      for (const value of values) harmless.add(value);
    } else if (values.length > 1) {
      restore(values.slice(0, values.length >> 1));
      restore(values.slice(values.length >> 1));
    }
  };
  const values = byFrequency(causes);
  if (values.length > 1) restore(values);
  return causes;
}

function byFrequency(reads: readonly Read[]): readonly unknown[] {
  const counts = new Map<unknown, number>();
  for (const { value } of reads) counts.set(value, (counts.get(value) ?? 0) + 1);
  return [...counts].sort(([, a], [, b]) => b - a).map(([value]) => value);
}
