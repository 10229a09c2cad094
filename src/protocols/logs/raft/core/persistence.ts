/**
 * The persistent state of Figure 2 and its records on disk. A new term, vote or snapshot replaces all records, so that
 * equal states have equal records. Entries are appended.
 */
import type { Address } from '../../../../model/machine/effects.ts';
import type { ServerRecord } from '../messages.ts';
import {
  entriesFrom,
  type Log,
  lastIndex,
  snapshotIndex,
  snapshotOf,
  upTo,
  withEntries,
} from './log.ts';

/** Persistent state on all servers. `term` is currentTerm. */
export interface PersistentState {
  readonly term: number;
  readonly votedFor: Address | null;
  readonly log: Log;
}

/** The records that represent exactly this state. */
export function recordsOf({ term, votedFor, log }: PersistentState): readonly ServerRecord[] {
  const snapshot = snapshotOf(log);
  const after = snapshotIndex(log);
  const entries = entriesFrom(log, after + 1);
  return [
    { record: 'term', term, votedFor },
    ...(snapshot === undefined ? [] : [{ record: 'snapshot', snapshot } as const]),
    ...(entries.length === 0 ? [] : [{ record: 'entries', after, entries } as const]),
  ];
}

/** Replays the records after a restart, starting from `initialDisk`. */
export function recoverState(
  records: readonly ServerRecord[],
  initialDisk: PersistentState,
): PersistentState {
  let { term, votedFor } = initialDisk;
  let log = [...initialDisk.log];
  for (const entry of records)
    if (entry.record === 'term') ({ term, votedFor } = entry);
    else if (entry.record === 'snapshot') log = [entry.snapshot];
    else if (entry.after === lastIndex(log)) log.push(...entry.entries);
    else log = [...withEntries(upTo(log, entry.after), entry.after, entry.entries)];
  return { term, votedFor, log };
}
