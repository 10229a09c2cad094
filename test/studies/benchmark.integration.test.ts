/** The benchmark of `compare A B`, against formulas, the protocol table and copies of a system. */
import { describe, expect, test } from 'vitest';
import { assign, emit, setup } from 'xstate';
import { system as register } from '../../docs/examples/quorum-register.ts';
import {
  type AnySystem,
  constant,
  defineProcess,
  defineSystem,
  mark,
  replay,
  replicate,
  send,
  write,
} from '../../src/index.ts';
import { raft, threePhaseCommit, twoPhaseCommit } from '../../src/protocols/index.ts';
import type { QuantileEstimate } from '../../src/statistics/order-statistics.ts';
import { adviceOf } from '../../src/studies/benchmark/advice.ts';
import { type BenchmarkSettings, benchmark } from '../../src/studies/benchmark/benchmark.ts';
import type { MeasuredRow } from '../../src/studies/benchmark/columns.ts';
import type { Figure } from '../../src/studies/benchmark/figure.ts';
import { reportOn } from '../../src/studies/own/user-systems-report.ts';
import { type Candidate, candidates } from '../../src/studies/protocols/candidates.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { experimentOf } from '../../src/studies/protocols/experiment.ts';
import { measureLatency } from '../../src/studies/protocols/measure-commit-latency.ts';
import { measureFailures } from '../../src/studies/protocols/measure-failures.ts';
import { primaryCopy } from './primary-copy.ts';

const fixed = { p50Ms: 10, p99Ms: 10, fsyncMs: 5 };

function measure(
  system: AnySystem,
  set: Record<string, unknown> = {},
  more: Partial<BenchmarkSettings> = {},
) {
  const { measurement, runs } = benchmark(system, {
    deployment: deploymentFrom(set),
    parameters: {},
    seed: 1,
    quick: true,
    ...more,
  });
  if ('reason' in measurement) throw new Error(measurement.reason);
  const row: MeasuredRow = {
    system: system.name,
    verdict: 'holds',
    evidence: 'a bug',
    lacks: [],
    ...measurement,
  };
  return { ...row, runs, kinds: row.caveats.map(({ kind }) => kind) };
}

const numberOf = (figure: Figure | undefined) => (figure as QuantileEstimate).value;
const advice = (...rows: MeasuredRow[]) =>
  adviceOf({ deployment: deploymentFrom({}), faults: null, rows }).map(({ text }) => text);

function expectOverlap(figure: Figure, expected: QuantileEstimate | null | undefined): void {
  expect((figure as QuantileEstimate).low).toBeLessThanOrEqual(expected?.high as number);
  expect((figure as QuantileEstimate).high).toBeGreaterThanOrEqual(expected?.low as number);
}

type Peer = {
  others: string[];
  acks: number;
  serial: number;
  needed: number;
  isDeduplicated: boolean;
};
const peer = setup({
  types: {
    context: {} as Peer,
    input: {} as Peer,
    events: {} as { type: 'SET' | 'STORE' | 'ACK'; from?: string; serial?: number },
  },
}).createMachine({
  context: ({ input }) => input,
  initial: 'idle',
  on: {
    STORE: {
      actions: [
        emit(write('x', 'forced')),
        emit(({ event }) => send(event.from ?? '', { type: 'ACK', serial: event.serial })),
      ],
    },
  },
  states: {
    idle: {
      on: {
        SET: [
          {
            guard: ({ context }) => context.isDeduplicated && context.serial > 0,
            actions: emit(mark('returned')),
          },
          { target: 'storing' },
        ],
      },
    },
    storing: {
      entry: [
        assign(({ context }) => ({ acks: 0, serial: context.serial + 1 })),
        emit(({ context: { others, serial } }) => send(others, { type: 'STORE', serial })),
      ],
      on: {
        ACK: {
          guard: ({ context, event }) => event.serial === context.serial,
          actions: assign(({ context }) => ({ acks: context.acks + 1 })),
        },
      },
      always: {
        guard: ({ context }) => context.acks >= context.needed,
        target: 'idle',
        actions: emit(mark('returned')),
      },
    },
  },
});

/** 2F + 1 peers take requests themselves, and never resend. */
const peers = (prefix: string, { needsAll = false, isDeduplicated = false } = {}) =>
  defineSystem({
    name: prefix,
    parameters: { f: 1 },
    nodes: ({ f }) =>
      replicate(prefix as 'n', 2 * f + 1, (self) => {
        const others = Array.from({ length: 2 * f + 1 }, (_, at) => `${prefix}${at + 1}`).filter(
          (id) => id !== self,
        );
        const input = { others, acks: 0, serial: 0, needed: needsAll ? 2 * f : f, isDeduplicated };
        return defineProcess({ machine: peer, input, operations: [{ type: 'SET' }] });
      }),
  });

describe('without a declaration', () => {
  test('a write to client-side quorums takes two round trips, one fsync and 4(N − 1) messages', () => {
    const { operation, figures, otherOperations, runs } = measure(register, { ...fixed, nodes: 5 });
    expect(operation).toBe('WRITE');
    const { p50Ms, messages, fsyncs, crashOutageMs, partitionOutageMs } = figures;
    expect(
      [p50Ms, messages, fsyncs, crashOutageMs, partitionOutageMs, otherOperations[0]?.p50Ms].map(
        numberOf,
      ),
    ).toEqual([45, 16, 5, 45, 45, 40]);
    expect(figures.crashFailoverMs).toHaveProperty('reason');
    expect(otherOperations[0]?.fsyncs).toEqual({ reason: 'no durable write' });
    for (const file of [runs['READ p50Ms'], runs['READ messages'], runs['READ fsyncs']])
      expect(file?.header.operations?.at(-1)?.operation).toEqual({ type: 'READ' });
  });

  test('peers scale by F, and the outage is that of a survivor', () => {
    const { parameters, figures, waits } = measure(peers('n'), { ...fixed, nodes: 5 });
    expect(waits.crash.flat()).toEqual([]);
    expect(parameters).toEqual({ f: 2 });
    expect([figures.p50Ms, figures.messages, figures.crashOutageMs].map(numberOf)).toEqual([
      25, 8, 25,
    ]);
  });

  test('requests without a response give reasons, and no rank', () => {
    const row = measure(peers('n', { needsAll: true }), { lossPercent: 5 });
    expect(row.figures.p99Ms).toEqual({ reason: expect.stringContaining('no response') });
    expect(row.figures.crashOutageMs).toMatchObject({
      reason: expect.stringContaining('no service'),
    });
    expect(advice(row).join()).toContain('not ranked');
  });

  test('a request that is answered from memory is not repeated', () => {
    const { figures, isOnce } = measure(peers('n', { isDeduplicated: true }), fixed);
    expect([isOnce, numberOf(figures.p50Ms)]).toEqual([true, 25]);
  });

  test('peers beside a master are measured only with their sites', () => {
    const { nodes, ...rest } = peers('n');
    const master = defineProcess({ machine: setup({}).createMachine({ id: 'master' }) });
    const system: AnySystem = { ...rest, nodes: () => ({ master, ...nodes({ f: 1 }) }) };
    expect(() => measure(system)).toThrow('benchmark.sites');
    const placed = { ...system, benchmark: { sites: () => [['n1'], ['n2'], ['n3']] } };
    expect(numberOf(measure(placed, fixed).figures.p50Ms)).toBe(25);
  });

  test('added faults that touch nothing are named', () => {
    const late = [{ fault: 'crash', node: 'n2', atMs: 1e6 }] as const;
    expect(measure(peers('n'), fixed, { faults: late }).kinds).toContain('inertFaults');
    expect(measure(peers('n'), fixed, { faults: 'delay' }).kinds).not.toContain('inertFaults');
  });

  test('added faults apply to the measured requests', () => {
    const faults = [{ fault: 'delay', by: constant(7), forMs: 2000 }] as const;
    expect(numberOf(measure(peers('n'), fixed, { faults }).figures.p50Ms)).toBe(25 + 2 * 7);
  });
});

describe('the protocol table agrees', () => {
  const experiment = (name: string, set = {}) =>
    experimentOf(candidates.find((row) => row.name === name) as Candidate, deploymentFrom(set));

  test('with Raft in three regions, whose runs replay', () => {
    const set = { regions: 'eu-west-1,us-west-2,us-east-1' };
    const { figures, runs, waits, kinds } = measure(raft, set);
    expect(kinds).toEqual(['retry']);
    // No client is served between the crash and the shortest election timeout.
    const isStalled = waits.crash.map((stalls) =>
      stalls.some(([from, until]) => from < 800 && 800 < (until ?? 0)),
    );
    expect(isStalled).toEqual(Array(6).fill(true));
    const { p50Ms, p99Ms } = measureLatency(experiment('Raft', set), 100, 2).value;
    expectOverlap(figures.p50Ms, p50Ms);
    expectOverlap(figures.p99Ms, p99Ms);
    expectOverlap(
      figures.crashFailoverMs,
      measureFailures(experiment('Raft', set), 20, 2).failoverMs?.value,
    );
    expect([figures.messages, figures.fsyncs].map(numberOf)).toEqual([4, 3]);
    expect(Object.keys(runs)).toHaveLength(9);
    for (const file of Object.values(runs))
      expect(file && replay(raft, file)).toMatchObject({ same: true });
  });

  test('with two-phase commit that declares neither a benchmark nor a leader', () => {
    const { benchmark: _, primaries: __, ...bare } = twoPhaseCommit;
    const { figures, kinds } = measure(bare, {}, { parameters: { votes: 'yes' } });
    expectOverlap(
      figures.p50Ms,
      measureLatency(experiment('Two-phase commit'), 200, 2).value.p50Ms,
    );
    // Four messages for each remote participant; two fsyncs for each participant, and the coordinator's.
    expect([figures.messages, figures.fsyncs].map(numberOf)).toEqual([8, 7]);
    expect(figures.crashSettledMs).toMatchObject({ reason: 'blocks' });
    expect(kinds).toEqual(['once', 'timers']);
  });

  test('with three-phase commit, which survives a crash but not a partition', () => {
    const { figures, violation } = measure(threePhaseCommit);
    expect(numberOf(figures.crashSettledMs)).toBeGreaterThan(1000);
    expect(violation).toMatchObject({ figure: 'partitionSettledMs', isCertain: true });
  });
});

test('other names give no winner, and another first scenario the same figures', () => {
  const original = measure(peers('a'));
  const scenarios = { slow: { description: 'Slow.', latency: constant(90), parameters: { f: 3 } } };
  expect(measure({ ...peers('a'), scenarios })).toEqual(original);
  const tie = expect.stringContaining('No clear difference');
  expect(advice(original, measure(peers('b')))).toEqual([tie, tie]);
});

test('the fastest system wins, unless it is violated', () => {
  const [fast, slow] = [measure(peers('fast')), measure(peers('slow', { needsAll: true }))];
  expect(advice(slow, fast)[0]).toContain('latency: fast,');
  expect(advice(slow, { ...fast, verdict: 'violated' })).toEqual([
    'Do not use fast: a bug.',
    'Only slow remains to choose.',
    'After the worst crash, slow: no service within 12,000\u00a0ms.',
  ]);
});

test.each([
  [{ timeout: 5 }, 'timeoutMs'],
  [{ timeoutMs: 0 }, 'above zero'],
  [{ sites: () => [['n9']] }, '"n9", which is no node'],
  [{ operation: () => ({ type: 'GET' }) }, 'gives GET'],
])('the declaration %o is explained', (declared, message) => {
  expect(() => measure(defineSystem({ ...peers('n'), benchmark: declared as never }))).toThrow(
    message,
  );
});

test('a request that waits for the end of an epoch takes half an epoch', () => {
  const machine = setup({ delays: { epoch: 25 } }).createMachine({
    initial: 'open',
    states: {
      open: {
        initial: 'idle',
        after: { epoch: { target: 'open', reenter: true } },
        states: { idle: { on: { SET: 'asked' } }, asked: { exit: emit(mark('returned')) } },
      },
    },
  });
  const nodes = () => ({ n: defineProcess({ machine, operations: [{ type: 'SET' }] }) });
  const { figures } = measure(defineSystem({ name: 'epochs', nodes }), fixed);
  expectOverlap(figures.p50Ms, { value: 12.5, low: 12.5, high: 12.5 });
});

describe('primary copy', () => {
  const three = { parameters: { backups: 2 } };
  const synchronous = () => measure(primaryCopy('sync'), fixed, three);

  test('has one backup less than nodes', () => {
    const { parameters, figures } = measure(primaryCopy('sync'), { ...fixed, nodes: 5 });
    expect([parameters.backups, numberOf(figures.messages)]).toEqual([4, 8]);
  });

  test('is fastest if it waits for no backup', () => {
    const local = measure(primaryCopy('async', { acks: 0 }), fixed, three);
    expect(advice(synchronous(), local)[0]).toContain('latency: async,');
  });

  test('is not the only choice because another system has no rank', () => {
    const row = synchronous();
    expect(advice(row, { ...row, system: 'other', unanswered: 1 }).join()).not.toContain('Only');
  });

  test('has no rank under a load that queues at its only client', () => {
    const at = (perSecond: number) =>
      advice(measure(primaryCopy('sync'), { ...fixed, perSecond })).join();
    expect(at(35)).toContain('too few clients');
    expect(at(2)).not.toContain('too few clients');
  });

  test('is not given the figure of a system that it ties with', () => {
    const row = synchronous();
    const figures = { ...row.figures, p50Ms: { value: 30, low: 19, high: 40 } };
    expect(advice(row, { ...row, system: 'other', figures })[0]).toMatch(/20\.0\sms to 30\.0/);
  });

  test('is named for not surviving a crash', () => {
    expect(advice(synchronous(), measure(peers('n'), fixed)).join()).toContain(
      'After the worst crash, sync: no service',
    );
  });

  test.each([100, 30_000])('has no rank by a batch timer scaled from %d ms', (timeoutMs) => {
    const scaled = { ...primaryCopy('scaled', { batchMs: 5 }), benchmark: { timeoutMs } };
    const rows = [scaled, primaryCopy('own', { batchMs: 3 })].map((one) =>
      measure(one, fixed, three),
    );
    expect(advice(...rows)[0]).toContain('latency is not ranked');
  });

  test('has no failover of zero if its leader rotates', () => {
    const primaries: AnySystem['primaries'] = ({ all: [first] }) => [
      `n${1 + (first?.up ? first.context.serial % 3 : 0)}`,
    ];
    const { figures } = measure({ ...primaryCopy('ring'), primaries }, fixed, three);
    expect(figures.partitionFailoverMs).toEqual({ reason: 'its leader changes without a fault' });
  });

  test('is not measured after a heal has ended the loss of the deployment', () => {
    const faults = [{ fault: 'heal', atMs: 1 }] as const;
    expect(() => measure(primaryCopy('sync'), { lossPercent: 5 }, { faults })).toThrow('forMs');
  });

  test.each([
    [4, false],
    [5, true],
  ])('on five nodes, %d acknowledgements are too many: %s', (acks, isViolated) => {
    const deployment = deploymentFrom({ ...fixed, nodes: 5 });
    const settings = { deployment, parameters: { acks }, seed: 1, quick: true, lacks: [] };
    const { check } = reportOn(primaryCopy('sync'), {
      typed: 'sync',
      quick: true,
      explored: [],
      settings,
    });
    expect(check.verdict === 'violated').toBe(isViolated);
  });
});
