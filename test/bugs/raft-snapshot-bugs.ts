/** Planted bugs in Raft's log compaction: some from the bug lists of implementations, and some of our own. */
import type { AnyStateMachine } from 'xstate';
import { write } from '../../src/index.ts';
import { conflictAt, snapshotIndex, termAt, upTo } from '../../src/protocols/logs/raft/core/log.ts';
import {
  type RuleArgs,
  type ServerInput,
  senderOf,
  serverSetup,
} from '../../src/protocols/logs/raft/core/state.ts';
import type { PlantedBug } from './planted-bug.ts';

type Rules = Parameters<AnyStateMachine['provide']>[0];
const rules = (
  guards: Readonly<Record<string, (args: RuleArgs) => boolean>>,
  actions: object = {},
) => ({ provide: { server: { guards, actions } as Rules } }) as const;

const noCrash = { crashes: 0 };
/** s3 lacks an entry that s1 and s2 have. The entry is sent to s3 twice: as a log entry, and in a snapshot. */
const laggingFollower = {
  servers: 3,
  snapshotEvery: 2,
  logs: '1 1 -',
  terms: 2,
  standing: '- s1',
  commands: 1,
};
/** One leader, which sends its snapshot to servers that it has not reached before. */
const oneLeader = { servers: 3, snapshotEvery: 1, terms: 1, standing: 's1', commands: 1 };
/** A follower that mistakes the previous entry for a conflict, and truncates its log from there. */
const deleteConflict = serverSetup.enqueueActions(({ context, event, enqueue }) => {
  if (event.type !== 'AppendEntries') return;
  const { previous, round } = event;
  const after = Math.max(snapshotIndex(context.log), previous.index - 1);
  const conflict = conflictAt(context.log, previous.index);
  enqueue.assign({ log: upTo(context.log, after) });
  enqueue.emit(write({ record: 'entries' as const, after, entries: [] }, 'forced'));
  enqueue.emit({
    type: 'send',
    to: [senderOf(event)],
    message: { type: 'Refused', term: context.term, previous: previous.index, conflict, round },
  });
});

export const bugs: readonly PlantedBug[] = [
  {
    name: 'snapshot-always-truncates',
    mutation: 'Installing a snapshot always discards the log.',
    source: 'camunda #6092, hashicorp PR 704',
    variation: rules({ hasLastOfSnapshot: () => false }),
    breaks: ['durability'],
    parameters: laggingFollower,
    scope: noCrash,
  },
  {
    name: 'purged-entry-is-conflict',
    mutation: 'A previous entry that has been compacted is mistaken for a conflict.',
    source: 'openraft #511',
    variation: rules(
      {
        hasPrevious: ({ context: { log }, event }) =>
          event.type === 'AppendEntries' &&
          termAt(log, event.previous.index) === event.previous.term,
      },
      { refuseAppend: deleteConflict },
    ),
    breaks: ['durability'],
    parameters: laggingFollower,
    scope: noCrash,
  },
  {
    name: 'stale-snapshot-installed',
    mutation: 'A late snapshot is installed over a newer state machine.',
    source: 'own: a snapshot never rolls the state back',
    variation: rules({ isStaleSnapshot: () => false }),
    breaks: ['durability'],
    parameters: { ...oneLeader, heartbeatMs: 75 },
    scope: noCrash,
  },
  {
    name: 'restart-forgets-snapshot',
    mutation: 'A restart recovers the entries, but not the snapshot before them.',
    source: 'own: what a server knows is on its disk',
    variation: {
      recover: {
        server: (records, original) => {
          const input = original(records) as ServerInput;
          const log = input.durable.log.filter(({ type }) => type !== 'snapshot');
          return { ...input, durable: { ...input.durable, log } };
        },
      },
    },
    breaks: ['log matching', 'state machine safety'],
    parameters: { ...oneLeader, servers: 2, heartbeatMs: 75 },
    scope: { crashes: 1 },
  },
];
