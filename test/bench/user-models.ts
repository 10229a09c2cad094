/**
 * Models written the way users write them: records, arrays and growing logs, as transition systems and as XState
 * machines. They use only what every release exports, so `regressions.ts` can run them against any commit.
 */
import {
  check,
  defineProcess,
  defineSystem,
  defineTransitionSystem,
  run,
  send,
} from 'counterpoint';
import { assign, createMachine, emit } from 'xstate';

const names = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);

function votesInRecord(count: number) {
  const voters = names('v', count);
  return defineTransitionSystem({
    name: 'votes-in-a-record',
    initial: () => [{ votes: {} as Record<string, true> }],
    next: ({ votes }) =>
      voters
        .filter((voter) => !votes[voter])
        .map((voter) => ({ label: voter, state: { votes: { ...votes, [voter]: true as const } } })),
    properties: ({ invariant }) => [
      invariant('no extra vote', ({ votes }) => Object.keys(votes).length <= count),
    ],
  });
}

interface Vote {
  readonly ballot: number;
  readonly value: string;
}

interface PaxosState {
  readonly promised: Readonly<Record<string, number>>;
  readonly accepted: Readonly<Record<string, Vote>>;
  /** By proposer and acceptor: the last vote that the acceptor reported. */
  readonly promises: Readonly<Record<string, Readonly<Record<string, Vote | null>>>>;
  readonly proposals: Readonly<Record<string, string>>;
  /** By value and ballot: the acceptors that voted for it. */
  readonly votes: Readonly<Record<string, Readonly<Record<string, true>>>>;
}

/** Single-decree Paxos with three acceptors and one ballot for each proposer. Every collection is a record. */
function paxosInRecords(count: number) {
  const isQuorum = (record: object): boolean => Object.keys(record).length >= 2;
  function* steps(state: PaxosState, proposer: string, ballot: number) {
    const promises = state.promises[proposer] ?? {};
    const value = state.proposals[proposer];
    if (value === undefined && isQuorum(promises)) {
      const [last] = Object.values(promises)
        .filter((vote) => vote !== null)
        .sort((a, b) => b.ballot - a.ballot);
      const proposals = { ...state.proposals, [proposer]: last?.value ?? proposer };
      yield { label: `${proposer} proposes`, state: { ...state, proposals } };
    }
    for (const acceptor of names('a', 3)) {
      const promise = state.promised[acceptor] ?? 0;
      const promised = { ...state.promised, [acceptor]: ballot };
      if (ballot > promise) {
        const reported = { ...promises, [acceptor]: state.accepted[acceptor] ?? null };
        const next = { ...state, promised, promises: { ...state.promises, [proposer]: reported } };
        yield { label: `${acceptor} promises`, state: next };
      }
      if (value === undefined || ballot < promise) continue;
      const key = `${value} ${ballot}`;
      const votes = { ...state.votes, [key]: { ...state.votes[key], [acceptor]: true as const } };
      const accepted = { ...state.accepted, [acceptor]: { ballot, value } };
      yield { label: `${acceptor} accepts`, state: { ...state, promised, accepted, votes } };
    }
  }
  return defineTransitionSystem({
    name: 'paxos-in-records',
    initial: (): PaxosState[] => [
      { promised: {}, accepted: {}, promises: {}, proposals: {}, votes: {} },
    ],
    next: (state) =>
      names('p', count).flatMap((proposer, index) => [...steps(state, proposer, index + 1)]),
    properties: ({ invariant }) => [
      invariant('agreement', ({ votes }) => {
        const chosen = Object.entries(votes).filter(([, voters]) => isQuorum(voters));
        return new Set(chosen.map(([key]) => key.split(' ')[0])).size <= 1;
      }),
    ],
  });
}

/**
 * All array entries start as the same object, so states with equal contents can differ in which entries are aliased.
 */
const workersInArray = defineTransitionSystem({
  name: 'workers-in-an-array',
  initial: () => [Array.from<{ readonly phase: number }>({ length: 7 }).fill({ phase: 0 })],
  next: (workers) =>
    workers.map(({ phase }, index) => ({
      label: `worker ${index}`,
      state: workers.with(index, { phase: (phase + 1) % 4 }),
    })),
  properties: ({ invariant }) => [
    invariant('phases', (workers) => workers.every(({ phase }) => phase < 4)),
  ],
});

const growingLog = defineTransitionSystem({
  name: 'growing-log',
  initial: () => [{ log: [] as { term: number; command: string }[], committed: 0 }],
  next: ({ log, committed }) => [
    ...names('c', log.length < 7 ? 3 : 0).map((command) => ({
      label: command,
      state: { log: [...log, { term: 1, command }], committed },
    })),
    ...(committed < log.length
      ? [{ label: 'commit', state: { log, committed: committed + 1 } }]
      : []),
  ],
  properties: ({ invariant, transition }) => [
    invariant('commits entries', ({ log, committed }) => committed <= log.length),
    transition('only appends', (before, after) => after.log.length >= before.log.length),
  ],
});

/** Every sender sends one message to a collector, which keeps the senders in its context. */
function collectorSystem<T extends object>(
  count: number,
  initial: T,
  add: (senders: T, from: string) => T,
) {
  const sender = createMachine({ entry: emit(send('collector', { type: 'VOTE' })) });
  const collector = createMachine({
    context: { all: initial },
    initial: 'open',
    states: {
      open: {
        on: {
          VOTE: { actions: assign({ all: ({ context, event }) => add(context.all, event.from) }) },
        },
        always: {
          guard: ({ context }) => Object.keys(context.all).length === count,
          target: 'full',
        },
      },
      full: {},
    },
  });
  return defineSystem({
    name: 'collecting',
    nodes: () => ({
      collector: defineProcess({ machine: collector }),
      ...Object.fromEntries(
        names('s', count).map((id) => [id, defineProcess({ machine: sender })]),
      ),
    }),
    properties: ({ invariant }) => [
      invariant('no extra vote', ({ processes }) => {
        const { collector: state } = processes;
        return !state.up || Object.values(state.context.all).length <= count;
      }),
    ],
  });
}

/** Replicas that each send their value to all the others, and keep what they receive in a record. */
function gossip(count: number) {
  const ids = names('r', count);
  const replica = (self: string) =>
    createMachine({
      context: { seen: {} as Record<string, number> },
      entry: emit(
        send(
          ids.filter((id) => id !== self),
          { type: 'VALUE', value: ids.indexOf(self) },
        ),
      ),
      on: {
        VALUE: {
          actions: assign({
            seen: ({ context, event }) => ({ ...context.seen, [event.from]: event.value }),
          }),
        },
      },
    });
  return defineSystem({
    name: 'gossip',
    network: { order: 'unordered', loss: false },
    nodes: () => Object.fromEntries(ids.map((id) => [id, defineProcess({ machine: replica(id) })])),
    properties: ({ invariant }) => [
      invariant('values are genuine', ({ all }) =>
        all.every(
          (process) =>
            !process.up ||
            Object.entries((process.context as { seen: object }).seen).every(
              ([id, n]) => ids[n] === id,
            ),
        ),
      ),
    ],
  });
}

/** A client that sends `count` requests, one after the other, to a server that logs each. */
function loggingServer(count: number) {
  const request = send('server', { type: 'REQUEST' });
  const client = createMachine({
    context: { sent: 1 },
    entry: emit(request),
    on: {
      RESPONSE: {
        guard: ({ context }) => context.sent < count,
        actions: [assign({ sent: ({ context }) => context.sent + 1 }), emit(request)],
      },
    },
  });
  const server = createMachine({
    context: { log: [] as { index: number }[] },
    on: {
      REQUEST: {
        actions: [
          assign({ log: ({ context }) => [...context.log, { index: context.log.length }] }),
          emit(send('client', { type: 'RESPONSE' })),
        ],
      },
    },
  });
  return defineSystem({
    name: 'logging-server',
    nodes: () => ({
      client: defineProcess({ machine: client }),
      server: defineProcess({ machine: server }),
    }),
    properties: ({ invariant }) => [
      invariant(
        'logs once',
        ({ processes: { server: process } }) => !process.up || process.context.log.length <= count,
      ),
    ],
  });
}

const inRecord = (senders: Record<string, boolean>, from: string) => ({ ...senders, [from]: true });
const inSortedArray = (senders: string[], from: string) => [...senders, from].sort();

function checkSummary(system: Parameters<typeof check>[0]): string {
  const { verdict, distinct } = check(system);
  return `${verdict}, ${distinct} states`;
}

/** Each function does the work and returns a summary, which must be the same in every release. */
export const userModels: Readonly<Record<string, () => string>> = {
  'abstract: 9 votes in a record': () => checkSummary(votesInRecord(9)),
  'abstract: 14 votes in a record': () => checkSummary(votesInRecord(14)),
  'abstract: Paxos in nested records': () => checkSummary(paxosInRecords(2)),
  'abstract: workers in an array': () => checkSummary(workersInArray),
  'abstract: growing log': () => checkSummary(growingLog),
  'XState: 11 votes in a record': () => checkSummary(collectorSystem(11, {}, inRecord)),
  'XState: 11 votes in a sorted array': () => checkSummary(collectorSystem(11, [], inSortedArray)),
  'XState: gossip between 4 replicas': () => checkSummary(gossip(4)),
  'XState: growing log': () => checkSummary(loggingServer(400)),
  'XState: growing log, simulated': () => {
    const { verdict, metrics } = run(loggingServer(3000), { seed: 1, horizonMs: 1_000_000 });
    return `${verdict}, ${metrics.messages.sent} messages`;
  },
};
