/**
 * The contract of every replicated log protocol (src/protocols/logs): agreement per index, prefix, validity and
 * integrity under all faults that it tolerates. Once failures have healed, every live replica applies what any replica
 * has applied.
 *
 * To add a protocol, add a row here with a planted bug for each guarantee, which the contract must find. Its observer
 * must record the same state as {@link replicatedLogObserver}. The first row is a minimal log: a sequencer that numbers
 * commands, and followers that apply them in that order.
 */
import { describe, expect, test } from 'vitest';
import { assign, emit, setup } from 'xstate';
import {
  type Address,
  type AnySystem,
  check,
  defineProcess,
  defineSystem,
  type Effect,
  mark,
  type Observer,
  type Received,
  type Run,
  replicate,
  run,
  send,
  swarm,
  variant,
} from '../../src/index.ts';
import {
  kvMultiPaxos,
  kvRaft,
  logAgreement,
  logIntegrity,
  logPrefix,
  logValidity,
  multiPaxos,
  type ObservedLog,
  raft,
  replicatedLogObserver,
} from '../../src/protocols/index.ts';
import { soakSeeds } from '../seeds.ts';
import { multiPaxosBugs, type PlantedBug, raftBugs } from './replicated-log-bugs.ts';

type Message = { readonly type: 'APPEND'; readonly index: number; readonly command: string };
type Appended = Received<Message>;

const sequencer = setup({
  types: {
    context: {} as { readonly followers: readonly Address[]; readonly index: number },
    input: {} as { readonly followers: readonly Address[] },
    events: {} as { readonly type: 'PROPOSE'; readonly command: string },
    emitted: {} as Effect<Message>,
  },
  actions: {
    number: assign({ index: ({ context }) => context.index + 1 }),
    markProposed: emit(({ event }) => mark('proposed', { command: event.command })),
    append: emit(({ context, event }) =>
      send(context.followers, { type: 'APPEND', index: context.index, command: event.command }),
    ),
  },
}).createMachine({
  id: 'sequencer',
  context: ({ input }) => ({ ...input, index: 0 }),
  on: { PROPOSE: { actions: ['number', 'markProposed', 'append'] } },
});

/** Buffers commands that arrive out of order, and applies them by index. */
const follower = setup({
  types: {
    context: {} as { readonly applied: number; readonly waiting: Readonly<Record<number, string>> },
    events: {} as Appended,
    emitted: {} as Effect<Message>,
  },
  guards: { isNext: ({ context }) => context.waiting[context.applied + 1] !== undefined },
  actions: {
    keep: assign({
      waiting: ({ context, event }) => ({ ...context.waiting, [event.index]: event.command }),
    }),
    apply: assign({ applied: ({ context }) => context.applied + 1 }),
    markApplied: emit(({ context }) =>
      mark('applied', { index: context.applied, command: context.waiting[context.applied] }),
    ),
  },
}).createMachine({
  id: 'follower',
  context: { applied: 0, waiting: {} },
  initial: 'applying',
  states: {
    applying: {
      always: { guard: 'isNext', actions: ['apply', 'markApplied'] },
      on: { APPEND: { actions: 'keep' } },
    },
  },
});

const contract = [logAgreement, logPrefix, logValidity, logIntegrity];

const commands = ['x', 'y', 'z'] as const;
const sequenced = defineSystem({
  name: 'sequenced-log',
  parameters: { followers: 2 },
  nodes: ({ followers }) => {
    const names = Array.from({ length: followers }, (_, index) => `f${index + 1}`);
    return {
      sequencer: defineProcess({
        machine: sequencer,
        input: { followers: names },
        operations: commands.map((command) => ({ type: 'PROPOSE' as const, command })),
      }),
      ...replicate('f', followers, () => defineProcess({ machine: follower })),
    };
  },
  network: { order: 'unordered', duplication: true },
  observe: replicatedLogObserver,
  properties: contract,
});

interface Implementation {
  readonly what: string;
  readonly system: AnySystem;
  readonly parameters: Readonly<Record<string, number | string | boolean>>;
  /** The processes that apply every command in a run in which all failures end. */
  readonly replicas: readonly string[];
  /** A planted bug for each guarantee. */
  readonly bugs: readonly PlantedBug[];
}

const threeServers = { servers: 3, clients: 2 };
const servers = ['s1', 's2', 's3'];
const implementations: readonly Implementation[] = [
  {
    what: 'a sequencer',
    system: sequenced as AnySystem,
    parameters: { followers: 3 },
    replicas: ['f1', 'f2', 'f3'],
    bugs: [],
  },
  ...(
    [
      ['Multi-Paxos', multiPaxos, threeServers, multiPaxosBugs],
      ['a store on Multi-Paxos', kvMultiPaxos, threeServers, multiPaxosBugs],
      ['Raft', raft, threeServers, raftBugs],
      ['Raft that compacts its logs', raft, { ...threeServers, snapshotEvery: 2 }, raftBugs],
      ['a store on Raft', kvRaft, threeServers, raftBugs],
      ['a store on Raft that compacts', kvRaft, { ...threeServers, snapshotEvery: 2 }, raftBugs],
    ] as const
  ).map(([subject, system, parameters, bugs]) => ({
    what: subject,
    system: system as AnySystem,
    parameters,
    replicas: servers,
    bugs,
  })),
];

/** The live replicas that have applied fewer commands than another one had at the end of `earlier`. */
function laggards({ end }: Run, replicas: readonly string[], earlier = end): readonly string[] {
  const { applied } = end.observed as ObservedLog;
  const logs = Object.values((earlier.observed as ObservedLog).applied);
  const longest = Math.max(0, ...logs.map((log) => log.length));
  const up = new Set(end.all.filter((item) => item.up).map(({ address }) => address));
  return replicas.filter((replica) => up.has(replica) && (applied[replica]?.length ?? 0) < longest);
}

describe.each(implementations)('$what', ({ system, parameters, replicas, bugs }) => {
  // Every system has its own swarm tests, so a few shared profiles suffice in CI.
  const seedCount = 2;

  test('declares the properties of the contract', () => {
    for (const property of contract) expect(system.properties).toContain(property);
  });

  test('without faults every replica applies every proposed command', () => {
    const { end, verdict } = run(system, { seed: 1, parameters });
    const { applied, proposed } = end.observed as ObservedLog;
    expect(verdict).toBe('holds');
    expect(proposed.length).toBeGreaterThan(1);
    for (const replica of replicas)
      expect(applied[replica]).toEqual(expect.arrayContaining([...proposed]));
  });

  test('under all faults of its fault model it is safe and never stuck', () => {
    for (const seed of soakSeeds(seedCount)) {
      const result = run(system, { seed, parameters, ...swarm(system, seed, { parameters }) });
      expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual([
        'holds',
        false,
      ]);
    }
  });

  test('once faults have healed, every live replica has applied everything that any replica has', () => {
    for (const seed of soakSeeds(seedCount)) {
      const { faults, ...settings } = swarm(system, seed, { parameters });
      // A swarm profile may leave some faults in place, so heal all of them here.
      const transient = faults.filter(({ fault }) => fault !== 'heal');
      const healed = [...transient, { fault: 'heal', atMs: 2000 } as const];
      const runUntil = (horizonMs: number) =>
        run(system, { seed, parameters, ...settings, faults: healed, horizonMs });
      const result = runUntil(20_000);
      expect([result.verdict, result.outcome], `seed ${seed}`).toEqual(['holds', 'recovered']);
      // A slow network can cause an election just before the end, whose entry is still under way.
      const later = laggards(result, replicas).length > 0 ? runUntil(22_000) : result;
      // A command may be lost with its crashed client, but not once a replica has applied it.
      expect(laggards(later, replicas, result.end), `seed ${seed}`).toEqual([]);
    }
  });

  test.each(bugs)('$promised is violated by: $mutation', (bug) => {
    const options = { seed: 1, ...bug.run, parameters: { ...parameters, ...bug.parameters } };
    // Check only the contract, since the protocol's other properties may be violated first.
    const contractOnly = { properties: contract } as object;
    const buggyRun = run(variant(system, 'broken', { ...bug.variation, ...contractOnly }), options);
    const correctRun = run(variant(system, 'right', contractOnly), options);
    const violated = buggyRun.properties.filter(({ verdict }) => verdict === 'violated');
    expect([correctRun.verdict, laggards(correctRun, replicas)]).toEqual(['holds', []]);
    if (bug.promised === 'catching up')
      expect([buggyRun.outcome, laggards(buggyRun, replicas)]).toEqual(['stuck', ['s3']]);
    else expect(violated.map(({ name }) => name)).toContain(bug.promised);
  });
});

describe('the contract suite detects a broken implementation', () => {
  type MarkTuple = readonly ['proposed' | 'applied' | 'installed', string, object];
  const violatedIn = (marks: readonly MarkTuple[]): readonly string[] => {
    const { initial, on }: Observer<ObservedLog> = replicatedLogObserver;
    const observed = marks.reduce(
      (accumulated, [name, process, data]) => on(accumulated, { name, process, data }),
      initial,
    );
    return contract.filter((item) => !item.holds({ observed })).map(({ name }) => name);
  };
  const x: MarkTuple = ['proposed', 'c', { command: 'x' }];
  const y: MarkTuple = ['proposed', 'c', { command: 'y' }];
  const applied = (process: string, index: number, command: unknown): MarkTuple => [
    'applied',
    process,
    { index, command },
  ];

  const cases: readonly (readonly [string, readonly MarkTuple[], readonly string[]])[] = [
    [
      'two commands at one index',
      [x, y, applied('a', 1, 'x'), applied('b', 1, 'y')],
      ['log agreement'],
    ],
    ['an index left out', [x, applied('a', 2, 'x')], ['log prefix']],
    ['a command of nobody', [x, applied('a', 1, 'z')], ['log validity']],
    ['a command replaced', [x, y, applied('a', 1, 'x'), applied('a', 1, 'y')], ['log integrity']],
    ['the same again after a crash', [x, applied('a', 1, 'x'), applied('a', 1, 'x')], []],
    ['a no-op', [applied('a', 1, null), applied('b', 1, null)], []],
    ['an installed state machine', [x, ['installed', 'a', { index: 4 }], applied('a', 5, 'x')], []],
    [
      'a gap after an installed one',
      [x, ['installed', 'a', { index: 4 }], applied('a', 6, 'x')],
      ['log prefix'],
    ],
    [
      'a text that looks like what is kept',
      [['proposed', 'c', { command: 'missing' }], applied('a', 1, 'missing')],
      [],
    ],
  ];
  test.each(cases)('%s', (_, marks, expected) => {
    expect(violatedIn(marks)).toEqual(expected);
  });

  test('a follower that applies in the order of arrival, in every execution and in runs', () => {
    const buggy = variant(sequenced, 'hasty', {
      provide: {
        follower: {
          guards: { isNext: () => false },
          actions: {
            keep: emit(({ event }: { event: Appended }) =>
              mark('applied', { index: event.index, command: event.command }),
            ) as never,
          },
        },
      },
    } as never);
    const { properties } = check(buggy as AnySystem, { scope: { duplication: false } });
    expect(properties.filter(({ verdict }) => verdict === 'violated')).toMatchObject([
      { name: 'log prefix' },
    ]);
    expect(check(sequenced as AnySystem, { scope: { duplication: false } }).verdict).toBe('holds');
  });
});
