/** The reference solution of lab 1. */
import type { CoordinatorRecord, ParticipantRecord } from '../../../labs/1-recovery/rules.ts';

/** The last record determines the state. A participant without records has not voted yes, and may abort. */
export function restartParticipant(records: readonly ParticipantRecord[]) {
  const last = records.at(-1);
  if (last === 'commit') return 'committed';
  return last === 'prepared' ? 'in doubt' : 'aborted';
}

/** Without a logged decision, COMMIT was never sent, so abort is safe. */
export function restartCoordinator(records: readonly CoordinatorRecord[]) {
  for (const one of records)
    if (one.record !== 'end') return { decision: one.record, notify: one.notify };
  return { decision: 'abort', notify: [] };
}

/** Presumed abort: a commit is forgotten only after every participant has logged it. */
export function answerUnknown() {
  return 'ABORT';
}
