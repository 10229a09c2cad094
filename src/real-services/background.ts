/** What background jobs do to data. A run without faults shows it, after its work has ended. */
import type { BackgroundChanges } from '../model/system/opaque-execution.ts';
import { type Snapshot, totalOf } from './data-progress.ts';

/** By kind of field: its changes. */
export type Changes = Map<string, Set<string>>;

/** More replaced values depend on how many polls were skipped. */
const maxCountedLosses = 8;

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
  const tallies = new Map<string, number>();
  const tally = (key: string, count: number) =>
    tallies.set(key, (tallies.get(key) ?? 0) + count).get(key) as number;
  for (const field of new Set([...before.fields.keys(), ...after.fields.keys()])) {
    const kind = kindOf(field);
    const add = (change: string) => addChange(changes, kind, change);
    const countsIn = ({ fields }: Snapshot) => fields.get(field) ?? new Map<string, number>();
    const [old, now] = [countsIn(before), countsIn(after)];
    const growth = totalOf(now) - totalOf(old);
    if (growth !== 0) add(growth > 0 ? 'grows' : 'shrinks');
    for (const [value, count] of old)
      for (let left = now.get(value) ?? 0; left < count; left++)
        add(`loses ${Math.min(tally(kind, 1), maxCountedLosses)}`);
    for (const [value, count] of now) {
      const gain = count - (old.get(value) ?? 0);
      if (gain <= 0) continue;
      if (!old.has(value)) add('has a new value');
      if (!/\d/.test(value) && tally(`${kind}=${value}`, gain) >= minRepeats) add(`gains ${value}`);
    }
  }
  return changes;
}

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
  const rotates = known.includes('grows') && known.includes('shrinks');
  return [...changes].every(
    (change) => known.includes(change) || (rotates && change.startsWith('loses')),
  );
}
