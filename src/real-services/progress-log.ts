/** The commits of a run, from which the stored data is sampled if work seems stuck. */
import { advancingField, type Snapshot, snapshotOf } from './data-progress.ts';
import { isStore, type RealNode } from './node/machine.ts';
import type { Input, Output } from './node/protocol.ts';

interface Commit {
  readonly at: number;
  readonly history: string;
  readonly writes: readonly string[];
}

/** In the time of the nodes' clocks, which begins at `epochMs`. */
interface Period {
  readonly from: number;
  readonly until: number;
  readonly epochMs: number;
}

/** Consecutive commits show each phase of a retry, and spaced ones the slower cycles. */
const samples = { consecutive: 8, spaced: 8 };

export class ProgressLog {
  readonly #commits = new Map<RealNode, Commit[]>();

  record(node: RealNode, history: string, { now }: Input, { writes = [] }: Output): void {
    if (!isStore(node)) return;
    const [commits, commit] = [this.#commits.get(node), { at: now, history, writes }];
    if (commits === undefined) this.#commits.set(node, [commit]);
    else if (writes.length > 0) commits.push(commit);
  }

  /** Compares the end of the period with its third quarter, and names a column or key that has advanced. */
  advancingData(
    { from, until, epochMs }: Period,
    counts: (node: RealNode, name: string) => boolean,
  ): string | undefined {
    const quarter = (until - from) / 4;
    for (const [node, all] of this.#commits) {
      const late = all.filter(({ at }) => at > until - quarter && at <= until);
      const names = new Set(
        late.flatMap(({ writes }) => writes).filter((name) => counts(node, name)),
      );
      if (names.size === 0) continue;
      const commits = all.filter(
        ({ writes }, index) => index === 0 || writes.some((name) => names.has(name)),
      );
      const sampled = sampleOf(commits, until, quarter);
      const snapshots: Snapshot[] = [];
      for (const contents of node.executor.contentsAfter(
        sampled.map(({ history }) => history),
        [...names],
      )) {
        const [unread] = contents.find(([, value]) => value === null) ?? [];
        if (unread !== undefined)
          return `${node.name}: ${unread}, which is locked or too large to compare`;
        snapshots.push(snapshotOf(contents, epochMs + (sampled[snapshots.length] as Commit).at));
      }
      const field = advancingField(snapshots.slice(0, -1), snapshots.at(-1) as Snapshot);
      if (field !== undefined) return `${node.name}: ${field}`;
    }
    return undefined;
  }
}

function sampleOf(commits: readonly Commit[], until: number, quarter: number): Commit[] {
  const indexAt = (time: number) =>
    Math.max(
      0,
      commits.findLastIndex(({ at }) => at <= time),
    );
  const [first, last] = [indexAt(until - 2 * quarter), indexAt(until - quarter)];
  const [stride, end] = [Math.ceil((last - first + 1) / samples.spaced), indexAt(until)];
  const earlier = commits
    .slice(first, last + 1)
    .filter(
      (_, index, { length }) => index % stride === 0 || index >= length - samples.consecutive,
    );
  return [...earlier, commits[end] as Commit];
}
