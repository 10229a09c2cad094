/**
 * Groups operations for the search for incidents. Together they are a larger sample,
 * but healthy endpoints must not hide one that fails alone.
 */
import { steadySegments } from './change-points.ts';
import { logLikelihoodRatio, shareOf } from './recovery.ts';
import { countImpaired, type Entry, isImpaired } from './request-entries.ts';

export interface OperationGroup {
  readonly operations: readonly string[];
  /** In the order of time. */
  readonly entries: readonly Entry[];
}

/** An operation is alone if only its load stalls, or if it does significantly worse than all in some period. The others share a group. */
export function groupOperations(
  series: ReadonlyMap<string, readonly Entry[]>,
  stallsOf: (entries: readonly Entry[]) => ReadonlySet<Entry>,
): readonly OperationGroup[] {
  const groupOf = (operations: readonly string[]) => ({
    operations,
    entries: operations.flatMap((name) => series.get(name) ?? []).sort((a, b) => a - b),
  });
  const all = groupOf([...series.keys()]);
  if (series.size === 1) return [all];
  const commonStalls = stallsOf(all.entries);
  const beforeGoodOnes = new Set(
    all.entries.filter(
      (entry, at) => isImpaired(entry) && !isImpaired(all.entries[at + 1] ?? entry),
    ),
  );
  const stallsAlone = (entry: Entry) => !commonStalls.has(entry) && beforeGoodOnes.has(entry);
  const alone = all.operations.filter((name) => {
    const { entries } = groupOf([name]);
    return [...stallsOf(entries)].some(stallsAlone) || doesWorse(entries, all.entries);
  });
  const others = all.operations.filter((name) => !alone.includes(name));
  return [...alone.map((name) => [name]), others].map(groupOf);
}

/** A difference costs the same penalty as a change point. */
function doesWorse(own: readonly Entry[], all: readonly Entry[]): boolean {
  let first = 0;
  return steadySegments(own.map(isImpaired)).some(({ from, to }) => {
    first = all.indexOf(own[from] as Entry, first);
    let last = all.indexOf(own[to - 1] as Entry, first);
    while (all[last + 1] === all[last]) last++;
    const count = countImpaired(own.slice(from, to));
    const total = countImpaired(all.slice(first, last + 1));
    const rest = {
      impaired: total.impaired - count.impaired,
      requests: total.requests - count.requests,
    };
    const share = shareOf(total);
    const logRatio = logLikelihoodRatio(count, share) + logLikelihoodRatio(rest, share);
    return shareOf(count) > share && logRatio > Math.log(all.length);
  });
}
