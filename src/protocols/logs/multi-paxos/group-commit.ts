/**
 * Group commit at the leader, as in the Raft model. The leader writes its own votes without blocking. Commands that
 * arrive during that write wait, and then share one 2a message and one fsync at every server.
 */
import { send, write } from '../../../model/machine/effects.ts';
import {
  type Batch,
  isSameCommand,
  lastSlot,
  otherServers,
  type RuleArgs,
  requestedCommand,
  type ServerContext,
  serverSetup,
  withVoter,
} from './server-state.ts';
import { withVotes } from './slots.ts';

/** The actions that propose all waiting commands. */
export const proposeBatch = ['appendBatch', 'send2aBatch', 'writeBatch'] as const;

export const groupCommitGuards = {
  usesGroupCommit: ({ context }: RuleArgs) => context.batch !== undefined,
  isWriting: ({ context }: RuleArgs) => (context.batch?.writing.length ?? 0) > 0,
  hasWaiting: ({ context }: RuleArgs) => batchOf(context).waiting.length > 0,
};

export const groupCommitActions = {
  /** A retry of a command that is waiting takes its place, so that the command gets only one slot. */
  waitForDisk: serverSetup.assign(({ context, event }) => {
    const { writing, waiting } = batchOf(context);
    const request = { command: requestedCommand(event), client: event.from };
    const others = waiting.filter(({ command }) => !isSameCommand(command, request.command));
    return { batch: { writing, waiting: [...others, request] } };
  }),
  /** The leader's own vote is not counted yet, because it is not durable. */
  appendBatch: serverSetup.assign(({ context }) => {
    const first = lastSlot(context) + 1;
    const [counts, clients] = [{ ...context.counts }, { ...context.clients }];
    const writing = batchOf(context).waiting.map(({ command, client }, index) => {
      const slot = first + index;
      counts[slot] = [];
      clients[slot] = client;
      return { slot, command };
    });
    const votes = withVotes(context.votes, context.maxBal, writing);
    return { votes, counts, clients, batch: { writing, waiting: [] } };
  }),
  send2aBatch: serverSetup.emit(({ context }) =>
    send(otherServers(context), {
      type: '2a',
      ballot: context.maxBal,
      entries: batchOf(context).writing,
      chosen: context.log.length,
    }),
  ),
  writeBatch: serverSetup.emit(({ context }) =>
    write(
      { record: 'votes' as const, ballot: context.maxBal, entries: batchOf(context).writing },
      'forced',
      'SAVED',
    ),
  ),
  countOwn: serverSetup.assign(({ context }) => {
    const { writing, waiting } = batchOf(context);
    const slots = writing.map(({ slot }) => slot);
    return {
      counts: withVoter(context.counts, slots, context.self),
      batch: { writing: [], waiting },
    };
  }),
};

function batchOf({ batch }: ServerContext): Batch {
  if (batch === undefined) throw new Error('invariant broken: the server has no group commit');
  return batch;
}
