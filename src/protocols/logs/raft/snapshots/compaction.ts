/**
 * Log compaction (Raft 7; dissertation 5.1): every server replaces what it has applied by its state machine, and a
 * leader sends that to a follower which lacks what the leader has no more. A snapshot goes whole, in one message.
 */
import { mark, send } from '../../../../model/machine/effects.ts';
import { compacted, conflictAt, snapshotIndex, termAt } from '../core/log.ts';
import { base, type RuleArgs, type ServerEvent, senderOf } from '../core/state.ts';
import { votersUpTo } from '../membership/configuration.ts';
import type { Message, Snapshot } from '../messages.ts';
import { echoSentAt } from '../store/leases.ts';

export const snapshotGuards = {
  isSnapshotDue: ({ context: { applied, log, snapshotEvery } }: RuleArgs) =>
    snapshotEvery > 0 && applied - snapshotIndex(log) >= snapshotEvery,
  /** It covers nothing that is not known to be committed here: a state machine never moves back. */
  isStaleSnapshot: ({ context, event }: RuleArgs) =>
    event.type === 'InstallSnapshot' && event.snapshot.index <= context.commit,
  /** The log has the last entry that the snapshot covers, so that what follows may have been acknowledged. */
  hasLastOfSnapshot: ({ context, event }: RuleArgs) =>
    event.type === 'InstallSnapshot' &&
    termAt(context.log, event.snapshot.index) === event.snapshot.term,
};

export const snapshotActions = {
  /** Only what is applied may go, since only that is committed; the disk replaces it in one write. */
  takeSnapshot: base.assign(({ context: { log, applied, state } }) => {
    const voters = votersUpTo(log, applied);
    const snapshot: Snapshot = {
      type: 'snapshot',
      index: applied,
      term: termAt(log, applied) ?? 0,
      state,
      ...(voters && { voters }),
    };
    return { log: compacted(log, snapshot) };
  }),
  keepSuffix: base.assign(({ context: { log }, event }) => ({
    log: compacted(log, asInstallSnapshot(event).snapshot),
  })),
  dropLog: base.assign(({ event }) => ({ log: [asInstallSnapshot(event).snapshot] })),
  loadState: base.assign(({ event }) => {
    const { index, state } = asInstallSnapshot(event).snapshot;
    return { state, applied: index, commit: index };
  }),
  /** Before it is forced: a crash that loses the snapshot also loses all records after it. */
  markInstalled: base.emit(({ event }) =>
    mark('installed', { index: asInstallSnapshot(event).snapshot.index }),
  ),
  /** As after AppendEntries: the log is the leader's up to there, and durable. */
  acknowledgeSnapshot: base.emit(({ context, event }) =>
    send(senderOf(event), {
      type: 'Appended' as const,
      term: context.term,
      match: asInstallSnapshot(event).snapshot.index,
      round: asInstallSnapshot(event).round,
      ...echoSentAt(event),
    }),
  ),
  /** Only to tell the higher term. */
  refuseSnapshot: base.emit(({ context, event }) => {
    const { snapshot, round } = asInstallSnapshot(event);
    return send(senderOf(event), {
      type: 'Refused' as const,
      term: context.term,
      previous: snapshot.index,
      conflict: conflictAt(context.log, snapshot.index),
      round,
      ...echoSentAt(event),
    });
  }),
};

function asInstallSnapshot(
  event: ServerEvent,
): Extract<Message, { readonly type: 'InstallSnapshot' }> {
  if (event.type !== 'InstallSnapshot')
    throw new Error(`invariant broken: ${event.type} brings no snapshot`);
  return event;
}
