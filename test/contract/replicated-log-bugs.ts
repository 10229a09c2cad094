/**
 * For each guarantee of a replicated log, a planted bug that violates it in the servers of Raft and of Multi-Paxos,
 * with a run that shows it. The contract must find it in every system built from these servers.
 */
import { type AnyStateMachine, assign } from 'xstate';
import { constant, type RunOptions, type Variation } from '../../src/index.ts';
import type { ServerContext as Server } from '../../src/protocols/logs/multi-paxos/server-state.ts';
import { withVotes } from '../../src/protocols/logs/multi-paxos/slots.ts';
import {
  type RuleArgs,
  type ServerInput,
  serverSetup,
} from '../../src/protocols/logs/raft/core/state.ts';

export type Guarantee =
  'log agreement' | 'log prefix' | 'log validity' | 'log integrity' | 'catching up';

export interface PlantedBug {
  readonly promised: Guarantee;
  readonly mutation: string;
  readonly variation: Variation;
  readonly parameters: Readonly<Record<string, number | string | boolean>>;
  readonly run: Omit<RunOptions, 'seed' | 'parameters'>;
}

type Rules = Parameters<AnyStateMachine['provide']>[0];
const rules = (guards: object, actions: object = {}): Variation => ({
  provide: { server: { guards, actions } as Rules },
});

const steadyTiming = {
  latency: constant(10),
  forceLatency: constant(5),
  think: constant(400),
  horizonMs: 6000,
} as const;
const runs = {
  calm: steadyTiming,
  /** Isolates the first leader with the first client, before any request. */
  cutOff: {
    ...steadyTiming,
    faults: [{ fault: 'partition', groups: [['s1', 'c1']], atMs: 390, forMs: 2000 }],
  },
  laggard: { ...steadyTiming, faults: [{ fault: 'crash', node: 's3', atMs: 350, forMs: 1500 }] },
  /** Crashes the only server between the first client's commands and the second client's. */
  restart: {
    ...steadyTiming,
    faults: [
      { fault: 'partition', groups: [['c2']], atMs: 0, forMs: 4000 },
      { fault: 'crash', node: 's1', atMs: 3000, forMs: 300 },
    ],
  },
} as const satisfies Record<string, PlantedBug['run']>;

const unproposedCommand = 'what nobody asked for';

const rotatingCandidates = { standing: 's1 s2 s3 s1 s2 s3' };

export const raftBugs: readonly PlantedBug[] = [
  {
    promised: 'log agreement',
    mutation: 'A leader commits what its own disk has.',
    variation: rules(
      { isOnMajority: ({ context }: RuleArgs) => context.saved > context.commit },
      { advanceCommit: serverSetup.assign(({ context }) => ({ commit: context.saved })) },
    ),
    parameters: { ...rotatingCandidates, clients: 2 },
    run: runs.cutOff,
  },
  {
    promised: 'log prefix',
    mutation: 'A follower applies only the last of the entries that it learns to be committed.',
    variation: rules(
      {},
      {
        learnCommit: serverSetup.assign(({ context, event }) => {
          if (event.type !== 'AppendEntries') return {};
          const verified = event.previous.index + event.entries.length;
          const commit = Math.max(context.commit, Math.min(event.commit, verified));
          return { commit, applied: Math.max(context.applied, commit - 1) };
        }),
      },
    ),
    // Concurrent commands are written, sent and committed as one batch.
    parameters: { ...rotatingCandidates, clients: 3 },
    run: runs.calm,
  },
  {
    promised: 'log validity',
    mutation: 'A leader appends something else than it was asked to.',
    variation: rules(
      {},
      {
        appendCommand: serverSetup.assign(({ context: { log, term } }) => ({
          log: [
            ...log,
            { term, type: 'command', command: unproposedCommand, client: null, serial: 0 },
          ],
        })),
      },
    ),
    parameters: rotatingCandidates,
    run: runs.calm,
  },
  {
    promised: 'log integrity',
    mutation: 'A restart finds no log.',
    variation: {
      recover: {
        server: (records, original) => {
          const input = original(records) as ServerInput;
          return { ...input, durable: { ...input.durable, log: [] } };
        },
      },
    },
    parameters: { servers: 1, clients: 2 },
    run: runs.restart,
  },
  {
    promised: 'catching up',
    mutation: 'A leader whose entries are rejected sends the same ones again.',
    variation: rules({}, { backUp: serverSetup.assign({}) }),
    parameters: rotatingCandidates,
    run: runs.laggard,
  },
];

interface Step {
  readonly context: Server;
}
const assignAction = (change: (step: Step) => object) => assign(change as never);

export const multiPaxosBugs: readonly PlantedBug[] = [
  {
    promised: 'log agreement',
    mutation: 'A leader takes its own vote for a quorum.',
    variation: rules({
      hasPhase2Quorum: ({ context: { counts, log } }: Step) => counts[log.length + 1] !== undefined,
    }),
    parameters: { firstLeader: true, clients: 2 },
    run: runs.cutOff,
  },
  {
    promised: 'log prefix',
    mutation: 'A server that is told what it has missed applies only the last of it.',
    variation: rules(
      {},
      {
        applyTold: assignAction(({ context: { log, told } }) => {
          const missed = told.commands.slice(log.length + 1 - told.first);
          return { log: [...log, ...missed] };
        }),
      },
    ),
    parameters: { firstLeader: true },
    run: runs.laggard,
  },
  {
    promised: 'log validity',
    mutation: 'A leader proposes something else than it was asked to.',
    variation: rules(
      {},
      {
        append: assignAction(({ context: { log, votes, counts, maxBal, self } }) => {
          const slot = Math.max(log.length, votes.at(-1)?.slot ?? 0) + 1;
          return {
            votes: withVotes(votes, maxBal, [{ slot, command: unproposedCommand }]),
            counts: { ...counts, [slot]: [self] },
          };
        }),
      },
    ),
    parameters: { firstLeader: true },
    run: runs.calm,
  },
  {
    promised: 'log integrity',
    mutation: 'A restart finds no votes.',
    variation: { recover: { server: (_, original) => original([]) } },
    parameters: { servers: 1, clients: 2 },
    run: runs.restart,
  },
  {
    promised: 'catching up',
    mutation: 'Nobody tells a server what it has missed.',
    variation: rules({ hasMore: () => false }),
    parameters: { firstLeader: true },
    run: runs.laggard,
  },
];
