/** The commits and requests of a run, which are searched for progress if work seems stuck. */

import { ownField } from '../model/data/own-field.ts';
import type { BackgroundChanges } from '../model/system/opaque-execution.ts';
import {
  addChange,
  type Changes,
  changesAmong,
  changesBetween,
  isBackground,
  kindOf,
} from './background.ts';
import { advancingFields, isWithin, type Snapshot, snapshotOf, textsOf } from './data-progress.ts';
import { type StoreMark, shapeOf, shortened } from './journal/change-log.ts';
import { isStore, type RealNode } from './node/machine.ts';
import type { Contents, Input, Output } from './node/protocol.ts';
import { RequestLog } from './request-log.ts';

interface Commit {
  readonly at: number;
  readonly writes: readonly string[];
  /** Its statements or commands, without their values. */
  readonly shapes: readonly string[];
  /** The history of a store, or the state of a modelled service. */
  readonly version: unknown;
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
  readonly #requests = new Map<string, RequestLog>();
  /** The modelled services that have taken a step since their states were recorded. */
  readonly #called = new Set<RealNode>();

  record(
    node: RealNode,
    history: string,
    { now }: Input,
    output: Output,
    committed: readonly StoreMark[] = [],
  ): void {
    if (node.kind === 'gateway') this.#called.add(node);
    if (!isStore(node)) return;
    const shapes = committed.map(
      ({ script, command, statement = '' }) => script ?? command ?? shapeOf(statement),
    );
    this.#add(node, { at: now, version: history, writes: output.writes ?? [], shapes });
    this.requestsTo(node.name).recordStore(now, output, committed);
  }

  recordModels(at: number, states: () => Readonly<Record<string, unknown>>): void {
    for (const node of this.#called) {
      const version = states()[node.name];
      if (version !== this.#commits.get(node)?.at(-1)?.version)
        this.#add(node, { at, version, writes: ['state'], shapes: [] });
    }
    this.#called.clear();
  }

  requestsTo(node: string): RequestLog {
    if (!this.#requests.has(node)) this.#requests.set(node, new RequestLog());
    return this.#requests.get(node) as RequestLog;
  }

  changesSince(from: number, epochMs: number): BackgroundChanges {
    const all: Changes = new Map();
    const add = (node: string, changes: Changes) => {
      for (const [kind, some] of changes)
        for (const change of some) addChange(all, `${node} ${kind}`, change);
    };
    for (const [node, commits] of this.#commits) {
      const names = namesWritten(commits, from, Infinity);
      if (names.size === 0) continue;
      const sampled = sampleOf(commits.slice(indexAt(commits, from)));
      add(node.name, changesAmong(contentsAfter(node, sampled, names)));
      all.set(node.name, new Set(commits.flatMap(({ at, shapes }) => (at > from ? shapes : []))));
    }
    for (const [node, log] of this.#requests)
      add(
        node,
        log.newValues(from, Infinity, epochMs, () => true),
      );
    return Object.fromEntries([...all].map(([kind, changes]) => [kind, [...changes]]));
  }

  /** Names a column, key or request that has advanced in the last quarter of the period. */
  advancingData(
    period: Period,
    background: BackgroundChanges,
    isRead: (node: RealNode, name: string) => boolean,
  ): string | undefined {
    const stored = new Map<string, ReadonlySet<string>>();
    for (const [node, commits] of this.#commits) {
      const { advancing, halfway } = compare(node, commits, period, background, (name) =>
        isRead(node, name),
      );
      if (advancing !== undefined) return `${node.name}: ${advancing}`;
      if (halfway && node.kind === 'redis') stored.set(node.name, new Set(textsOf(halfway)));
    }
    const { until, epochMs } = period;
    for (const [node, log] of this.#requests) {
      const wasStored = (text: string) => stored.get(node)?.has(text) === true;
      for (const [name, changes] of log.newValues(timeAt(period, 3 / 4), until, epochMs, wasStored))
        if (!isBackground(background, node, name, changes)) return `${node}: ${shortened(name)}`;
    }
    return undefined;
  }

  #add(node: RealNode, commit: Commit): void {
    const commits = this.#commits.get(node);
    if (commits === undefined) this.#commits.set(node, [commit]);
    else if (commit.writes.length > 0) commits.push(commit);
  }
}

const timeAt = ({ from, until }: Period, share: number): number => from + share * (until - from);

const indexAt = (commits: readonly Commit[], time: number): number =>
  Math.max(
    0,
    commits.findLastIndex(({ at }) => at <= time),
  );

const namesWritten = (commits: readonly Commit[], from: number, until: number) =>
  new Set(commits.flatMap(({ at, writes }) => (at > from && at <= until ? writes : [])));

function contentsAfter(
  node: RealNode,
  commits: readonly Commit[],
  names: ReadonlySet<string>,
): Iterable<Contents> {
  const versions = commits.map(({ version }) => version);
  return isStore(node)
    ? node.executor.contentsAfter(versions as string[], [...names])
    : versions.map((state) => [['state', [state]]]);
}

/** Compares the last quarter of the period with the third. */
function compare(
  node: RealNode,
  all: readonly Commit[],
  period: Period,
  background: BackgroundChanges,
  isRead: (name: string) => boolean,
): { readonly advancing?: string; readonly halfway?: Snapshot | undefined } {
  const names = namesWritten(all, timeAt(period, 3 / 4), period.until);
  if (names.size === 0) return {};
  const commits = all.filter(
    ({ writes }, index) => index === 0 || writes.some((name) => names.has(name)),
  );
  const at = (share: number) => indexAt(commits, timeAt(period, share));
  const earlier = [
    commits[at(1 / 8)] as Commit,
    ...sampleOf(commits.slice(at(1 / 2), at(3 / 4) + 1)),
  ];
  const sampled = [...earlier, ...sampleOf(commits.slice(at(3 / 4) + 1, at(1) + 1))];
  const known = new Set(ownField(background, node.name));
  const unusual = commits.filter(({ shapes }) => shapes.some((shape) => !known.has(shape)));
  const foreground = [
    ...namesWritten(unusual, timeAt(period, 3 / 4), period.until),
    ...(isStore(node) ? [...names].filter(isRead) : []),
  ];
  const spanMs = (period.until - period.from) / 4;
  const snapshots: Snapshot[] = [];
  let origin: Snapshot | undefined;
  let index = 0;
  for (const contents of contentsAfter(node, sampled, names)) {
    const [unread] = contents.find(([, value]) => value === null) ?? [];
    if (unread !== undefined)
      return { advancing: `${unread}, which is locked, temporary or too large to compare` };
    const snapshot = snapshotOf(contents, period.epochMs + (sampled[index++] as Commit).at);
    if (origin === undefined) origin = snapshot;
    else if (index <= earlier.length) snapshots.push(snapshot);
    else {
      // A word that is added only once may be a random id.
      const changes = changesBetween(snapshots[0] as Snapshot, snapshot, 2);
      const field = advancingFields({ origin, snapshots, spanMs }, snapshot).find(
        (each) =>
          isWithin(each, foreground) ||
          (!isStore(node) && isRead(each)) ||
          !isBackground(background, node.name, kindOf(each), changes.get(kindOf(each)) ?? []),
      );
      if (field !== undefined) return { advancing: field };
    }
  }
  return { halfway: snapshots[0] };
}

const sampleOf = (commits: readonly Commit[]): Commit[] =>
  commits.filter(
    (_, index, { length }) =>
      index % Math.ceil(length / samples.spaced) === 0 || index >= length - samples.consecutive,
  );
