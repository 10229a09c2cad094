/** What background jobs do to data. A run without faults shows it, after its work has ended. */
import type { BackgroundChanges } from '../model/system/opaque-execution.ts';
import { type Snapshot, snapshotOf, totalOf } from './data-progress.ts';
import type { Contents } from './node/protocol.ts';

/** By kind of field: its changes. */
export type Changes = Map<string, Set<string>>;

/** A field that grows in more comparisons is a log, and not a table that has got a late row. */
const maxGrowths = 3;

/** The same for fields that differ only in their ids. `#` stands for a number, and `?` for any other id. */
export const kindOf = (field: string): string =>
  field
    .replaceAll(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi, '?')
    .replaceAll(/[a-z\d]+/gi, (word) => (/^\d+$/.test(word) ? '#' : /\d/.test(word) ? '?' : word));

export function addChange(changes: Changes, kind: string, change: string): void {
  changes.set(kind, (changes.get(kind) ?? new Set<string>()).add(change));
}

/**
 * The number of lost values tells one counter from two in the same column, and the added words tell the writers of
 * one log apart. A word counts if it was added `minRepeats` times.
 */
export function changesBetween(before: Snapshot, after: Snapshot, minRepeats: number): Changes {
  const changes: Changes = new Map();
  const [losses, words] = [new Map<string, number>(), new Map<string, number>()];
  for (const field of new Set([...before.fields.keys(), ...after.fields.keys()])) {
    const kind = kindOf(field);
    const add = (change: string) => addChange(changes, kind, change);
    const countsIn = ({ fields }: Snapshot) => fields.get(field) ?? new Map<string, number>();
    const [old, now] = [countsIn(before), countsIn(after)];
    const growth = totalOf(now) - totalOf(old);
    if (growth !== 0) add(growth > 0 ? 'grows' : 'shrinks');
    for (const [value, count] of old)
      tally(losses, kind, Math.max(0, count - (now.get(value) ?? 0)));
    for (const [value, count] of now) {
      const gain = count - (old.get(value) ?? 0);
      if (gain <= 0) continue;
      if (!old.has(value)) add('has a new value');
      if (!/\d/.test(value) && tally(words, `${kind}=${value}`, gain) >= minRepeats)
        add(`gains ${value}`);
    }
  }
  for (const [kind, count] of losses) if (count > 0) addChange(changes, kind, `loses ${count}`);
  return changes;
}

/** The changes in samples of a run without faults, which are in the order of time. */
export function changesAmong(samples: Iterable<Contents>): Changes {
  const all: Changes = new Map();
  const growths = new Map<string, number>();
  let first: Snapshot | undefined;
  let last: Snapshot | undefined;
  const add = (changes: Changes) => {
    for (const [kind, some] of changes) {
      for (const change of some) addChange(all, kind, change);
      if (some.has('grows') && tally(growths, kind, 1) > maxGrowths)
        addChange(all, kind, 'is a log');
    }
  };
  for (const contents of samples) {
    const next = snapshotOf(contents, 0);
    if (last !== undefined) add(changesBetween(last, next, 1));
    [first, last] = [first ?? next, next];
  }
  if (first && last) add(changesBetween(first, last, 1));
  return all;
}

const tally = (counts: Map<string, number>, key: string, count: number): number =>
  counts.set(key, (counts.get(key) ?? 0) + count).get(key) as number;

const lossOf = (change: string): number => Number(/^loses (\d+)/.exec(change)?.[1]);

/** Whether background jobs make all these changes to this kind of field of the node. */
export function isBackground(
  background: BackgroundChanges,
  node: string,
  kind: string,
  changes: Iterable<string>,
): boolean {
  // A random id may have no digit, so after a prefix any word can stand for a `?`.
  const parts = kind.split(/([:.])/);
  const known = parts
    .map((_, at) => background[`${node} ${(at === 0 ? parts : parts.with(at, '?')).join('')}`])
    .find((each) => each !== undefined);
  if (known === undefined) return false;
  // With polls skipped, a log may not have reached the length at which it is trimmed.
  const isLog =
    known.includes('is a log') || (known.includes('grows') && known.includes('shrinks'));
  return [...changes].every(
    (change) =>
      (isLog && /^(loses|shrinks)/.test(change)) ||
      known.some((each) => each === change || lossOf(change) <= lossOf(each)),
  );
}
