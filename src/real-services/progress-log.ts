/** The commits of a run, from which the stored data is sampled if work seems stuck. */
import { advancingField, type Snapshot, snapshotOf } from './data-progress.ts';
import { isStore, type RealNode } from './node/machine.ts';
import type { Input, Output } from './node/protocol.ts';

interface Commit {
  readonly at: number;
  readonly history: string;
  readonly writes: readonly string[];
  /** Its statements or commands, without their values. */
  readonly shapes: readonly string[];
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

  record(
    node: RealNode,
    history: string,
    { now }: Input,
    { writes = [] }: Output,
    shapes: readonly string[] = [],
  ): void {
    if (!isStore(node)) return;
    const [commits, commit] = [this.#commits.get(node), { at: now, history, writes, shapes }];
    if (commits === undefined) this.#commits.set(node, [commit]);
    else if (writes.length > 0) commits.push(commit);
  }

  /** The {@link kindOf kinds} of data that were written after this time, and the shapes of those writes. */
  writtenSince(time: number): string[] {
    const kinds = [...this.#commits].flatMap(([node, commits]) =>
      commits.flatMap(({ at, writes, shapes }) =>
        at > time ? [...writes.map((name) => kindOf(node, name)), ...shapes] : [],
      ),
    );
    return [...new Set(kinds)];
  }

  /** Compares the last quarter of the period with the third, and names a column or key that has advanced. */
  advancingData(
    period: Period,
    background: readonly string[],
    isRead: (node: RealNode, name: string) => boolean,
  ): string | undefined {
    for (const [node, all] of this.#commits) {
      const late = all.filter(({ at }) => at > timeAt(period, 3 / 4) && at <= period.until);
      const names = new Set(
        late.flatMap(({ writes, shapes }) =>
          shapes.every((shape) => background.includes(shape))
            ? writes.filter((name) => !isAmong(background, node, name) || isRead(node, name))
            : writes,
        ),
      );
      const commits = all.filter(
        ({ writes }, index) => index === 0 || writes.some((name) => names.has(name)),
      );
      const data = names.size > 0 && compare(node, [...names], commits, period);
      if (data) return `${node.name}: ${data}`;
    }
    return undefined;
  }
}

/** A table, or the keys that differ only in their ids. */
const kindOf = ({ name, kind }: RealNode, written: string): string =>
  `${name} ${kind === 'redis' ? withoutIds(written) : written}`;

/** `#` stands for a number, and `?` for any other id. */
const withoutIds = (key: string): string =>
  key
    .replaceAll(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi, '?')
    .replaceAll(/[a-z\d]+/gi, (word) => (/^\d+$/.test(word) ? '#' : /\d/.test(word) ? '?' : word));

/** A random id may have no digit, so after a prefix any word can stand for a `?`. */
export function isAmong(kinds: readonly string[], node: RealNode, written: string): boolean {
  const parts = kindOf(node, written).split(':');
  const variants = parts.map((_, at) => (at === 0 ? parts : parts.with(at, '?')));
  return variants.some((variant) => kinds.includes(variant.join(':')));
}

const timeAt = ({ from, until }: Period, share: number): number => from + share * (until - from);

function compare(
  { executor }: RealNode,
  names: readonly string[],
  commits: readonly Commit[],
  period: Period,
): string | undefined {
  const indexAt = (share: number) =>
    Math.max(
      0,
      commits.findLastIndex(({ at }) => at <= timeAt(period, share)),
    );
  const earlier = [
    commits[indexAt(1 / 8)] as Commit,
    ...sampleOf(commits.slice(indexAt(1 / 2), indexAt(3 / 4) + 1)),
  ];
  const sampled = [...earlier, ...sampleOf(commits.slice(indexAt(3 / 4) + 1, indexAt(1) + 1))];
  const histories = sampled.map(({ history }) => history);
  const spanMs = (period.until - period.from) / 4;
  const snapshots: Snapshot[] = [];
  let origin: Snapshot | undefined;
  let index = 0;
  for (const contents of executor.contentsAfter(histories, names)) {
    const [unread] = contents.find(([, value]) => value === null) ?? [];
    if (unread !== undefined)
      return `${unread}, which is locked, temporary or too large to compare`;
    const snapshot = snapshotOf(contents, period.epochMs + (sampled[index++] as Commit).at);
    if (origin === undefined) origin = snapshot;
    else if (index <= earlier.length) snapshots.push(snapshot);
    else {
      const field = advancingField({ origin, snapshots, spanMs }, snapshot);
      if (field !== undefined) return field;
    }
  }
  return undefined;
}

const sampleOf = (commits: readonly Commit[]): Commit[] =>
  commits.filter(
    (_, index, { length }) =>
      index % Math.ceil(length / samples.spaced) === 0 || index >= length - samples.consecutive,
  );
