/** The benchmark of `compare A B`, against formulas, the protocol table and copies of a system. */

import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { assign, emit, setup } from 'xstate';
import { system as fastPath } from '../../docs/examples/fast-path.ts';
import { system as register } from '../../docs/examples/quorum-register.ts';
import {
  type AnySystem,
  constant,
  defineProcess,
  defineSystem,
  invariant,
  mark,
  replay,
  replicate,
  send,
  variant,
  write,
} from '../../src/index.ts';
import type { Fault, Schedule } from '../../src/model/situation/faults.ts';
import {
  kvRaft,
  multiPaxos,
  paxosCommit,
  raft,
  threePhaseCommit,
  twoPhaseCommit,
} from '../../src/protocols/index.ts';
import type { QuantileEstimate } from '../../src/statistics/order-statistics.ts';
import { adviceOf } from '../../src/studies/benchmark/advice.ts';
import { type BenchmarkSettings, benchmark } from '../../src/studies/benchmark/benchmark.ts';
import { benchmarkSizes } from '../../src/studies/benchmark/budget.ts';
import type { MeasuredRow } from '../../src/studies/benchmark/columns.ts';
import { deploy } from '../../src/studies/benchmark/deploy.ts';
import { deployedParameters } from '../../src/studies/benchmark/deployed-parameters.ts';
import type { Figure } from '../../src/studies/benchmark/figure.ts';
import { measureRequests } from '../../src/studies/benchmark/measure-requests.ts';
import { reachesSteadyState } from '../../src/studies/benchmark/queueing.ts';
import { type TimedRequest, timeRequests } from '../../src/studies/benchmark/time-requests.ts';
import { checkedParameters, reportOn } from '../../src/studies/own/user-systems-report.ts';
import { type Candidate, candidates } from '../../src/studies/protocols/candidates.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { experimentOf } from '../../src/studies/protocols/experiment.ts';
import { measureLatency } from '../../src/studies/protocols/measure-commit-latency.ts';
import { measureFailures } from '../../src/studies/protocols/measure-failures.ts';
import { seedsOf } from '../../src/studies/run-until.ts';
import { deep, deepSized } from '../sizes.ts';
import { primaryCopy } from './primary-copy.ts';
import { roundTripMs } from './quorums.ts';
import {
  hedgedServer,
  oneWriter,
  queueLatencies,
  singleServer,
  trueQuantile,
} from './single-server.ts';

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
    const { figures, runs, waits, kinds, byRegion } = measure(raft, set);
    expect(kinds).toEqual(['retry']);
    // No client is served between the crash and the shortest election timeout.
    const isStalled = waits.crash.map((stalls) =>
      stalls.some(([from, until]) => from < 800 && 800 < (until ?? 0)),
    );
    expect(isStalled).toEqual(Array(6).fill(true));
    const { p50Ms } = measureLatency(experiment('Raft', set), 100, 2).value;
    expectOverlap(byRegion[0]?.p50Ms as Figure, p50Ms);
    expectOverlap(
      figures.crashFailoverMs,
      measureFailures(experiment('Raft', set), 20, 2).failoverMs?.value,
    );
    expect([figures.messages, figures.fsyncs].map(numberOf)).toEqual([4, 3]);
    expect(Object.keys(runs)).toHaveLength(10);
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
    expect(figures.crashSettledMs).toMatchObject({ reason: expect.stringMatching(/^blocks for/) });
    expect(kinds).toEqual(['lateFsyncs', 'once', 'timers']);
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
  expect(advice(original, measure(peers('b')))).toEqual([
    tie,
    tie,
    'Each of a and b claims no property.',
  ]);
});

test('the fastest system wins, unless it is violated', () => {
  const [fast, slow] = [measure(peers('fast')), measure(peers('slow', { needsAll: true }))];
  expect(advice(slow, fast)[0]).toContain('latency: fast,');
  expect(advice(slow, { ...fast, verdict: 'violated' })).toEqual([
    'fast is violated, and not ranked: a bug.',
    'slow is left waiting after the worst crash or partition: no service within 12,000\u00a0ms.',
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

test('a client that polls without a pause is moved away from its server', () => {
  const server = setup({ delays: { work: 2 } }).createMachine({
    initial: 'idle',
    on: { ASK: { actions: emit(send('c', { type: 'LATER' })) } },
    states: {
      idle: { on: { ASK: { target: 'busy', actions: emit(send('c', { type: 'LATER' })) } } },
      busy: { after: { work: 'ready' } },
      ready: { on: { ASK: { target: 'idle', actions: emit(send('c', { type: 'DONE' })) } } },
    },
  });
  const client = setup({ actions: { ask: emit(send('s', { type: 'ASK' })) } }).createMachine({
    initial: 'idle',
    states: {
      idle: { on: { SET: { target: 'waiting', actions: 'ask' } } },
      waiting: {
        on: {
          LATER: { actions: 'ask' },
          DONE: { target: 'idle', actions: emit(mark('returned')) },
        },
      },
    },
  });
  const nodes = () => ({
    s: defineProcess({ machine: server }),
    c: defineProcess({ machine: client, operations: [{ type: 'SET' }] }),
  });
  expect(measure(defineSystem({ name: 'polling', nodes })).kinds).toContain('clientLink');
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

  test('does not win because another system has no rank', () => {
    const row = synchronous();
    expect(advice(row, { ...row, system: 'other', unanswered: 1 }).join()).not.toContain('Lowest');
  });

  test('has no rank under a load that queues at its only caller', () => {
    const at = (perSecond: number) =>
      advice(measure(primaryCopy('sync'), { ...fixed, perSecond })).join();
    expect(at(35)).toContain('not ranked: its requests wait');
    expect(at(2)).not.toContain('not ranked: its requests wait');
  });

  test('is not given the figure of a system that it ties with', () => {
    const row = synchronous();
    const figures = { ...row.figures, p50Ms: { value: 30, low: 19, high: 40 } };
    expect(advice(row, { ...row, system: 'other', figures })[0]).toMatch(/20\.0\sms to 30\.0/);
  });

  test('is named for not surviving a crash', () => {
    expect(advice(synchronous(), measure(peers('n'), fixed)).join()).toContain(
      'sync is left waiting after the worst crash or partition: no service',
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
      hasExplorer: false,
      checked: checkedParameters(primaryCopy('sync'), settings),
    });
    expect(check.verdict === 'violated').toBe(isViolated);
  });
});

/** Only the latency columns of a benchmark. */
function latencyOf(
  system: AnySystem,
  set: Record<string, unknown>,
  { seed = 1, quick = true, faults }: Partial<BenchmarkSettings> = {},
  clientMs = 0,
) {
  const deployment = deploymentFrom(set);
  const sizes = benchmarkSizes[quick ? 'quick' : 'usual'];
  const settings = { deployment, given: {}, seeds: seedsOf(seed, sizes.seeds), clientMs };
  const [{ testbed }] = deploy(system, deployedParameters(system, deployment.nodes), settings);
  return measureRequests(testbed, sizes.table, faults);
}

describe('every run counts', () => {
  test.each([true, false])(
    'a violation in the load chart is certain with declared requests: %s',
    (isCertain) => {
      const system = variant(singleServer(), 'crowded', {
        properties: [
          invariant('few wait', ({ all }) => all.filter((one) => one.in('waiting')).length < 5),
        ],
        benchmark: isCertain ? { operation: () => ({ type: 'WRITE' }) } : {},
      });
      const row = measure(system);
      expect(row.violation).toEqual({
        property: 'few wait',
        figure: expect.stringContaining('/s'),
        isCertain,
      });
      expect(row.runs.verdict?.header.property).toBe('few wait');
      expect(advice(row).join()).toContain('not ranked');
    },
  );

  test.each([12, 200])('a machine that throws at request %d fails the benchmark', (throwsAt) => {
    expect(() => measure(singleServer({ throwsAt }))).toThrow(
      /fails while it is measured.*buffer is full/s,
    );
  });
});

describe('an M/D/1 queue', () => {
  test.each([
    [250, [0.5, 0.99]],
    [450, [0.5]],
  ])('at %d/s has the quantiles %o of its recursion', (perSecond, levels) => {
    const samples = [1, 2, 3, 4, 5]
      .slice(0, deepSized(5, 2))
      .map((seed) => latencyOf(singleServer(), { perSecond }, { seed, quick: false }));
    expect(samples.some(({ lacksClients }) => lacksClients)).toBe(false);
    for (const level of levels) {
      const truth = trueQuantile(perSecond, level);
      const figures = samples.map(({ percentile }) => percentile(level) as QuantileEstimate);
      for (const figure of figures) expect(figure).toHaveProperty('value');
      expect(figures.filter(({ low, high }) => truth < low || high < truth).length).toBeLessThan(2);
    }
  });

  test('is overloaded at 110 %', () => {
    expect(latencyOf(singleServer(), { perSecond: 550 }).percentile(0.5)).toEqual({
      reason: 'overloaded: serves about 500/s',
    });
  });

  test.each([{ regions: 'us-east-1,us-west-2,eu-west-1' }, { p50Ms: 20, p99Ms: 100 }])(
    'is seen to be overloaded behind the network %o',
    (network) => {
      const distant = { ...singleServer(), benchmark: { sites: () => [['s2'], ['s1'], ['s3']] } };
      // Just above the capacity, the clients of the farthest region may be a limit too.
      const { servedPerSecond = 0 } = latencyOf(distant, { ...network, perSecond: 550 });
      expect(servedPerSecond / 500).toBeCloseTo(1, 1);
      expect(latencyOf(distant, { ...network, perSecond: 650 }).isOverloaded).toBe(true);
    },
  );

  const pause = (atMs: number) => ({ fault: 'pause', node: 's1', atMs, forMs: 500 }) as const;

  test('is not overloaded by two pauses', () => {
    const starts = [700, 1800];
    const freeAt = (ms: number) =>
      (starts.find((at) => at <= ms && ms < at + 500) ?? ms - 500) + 500;
    const all = Array.from({ length: 100 }, (_, seed) =>
      queueLatencies(400, benchmarkSizes.quick.table.long, seed, freeAt),
    ).flat();
    const value = Float64Array.from(all).sort()[all.length / 2] as number;
    const { percentile } = latencyOf(
      singleServer(),
      { perSecond: 400 },
      { faults: starts.map(pause) },
    );
    expectOverlap(percentile(0.5), { value, low: value, high: value });
  });

  test.each<[Schedule]>([
    [[pause(700)]],
    [
      [
        { fault: 'slow-disk', node: 's1', factor: 2, atMs: 1600 },
        { fault: 'heal', atMs: 1800 },
      ],
    ],
    [
      [
        { fault: 'pause', node: 's1', atMs: 700 },
        { fault: 'heal', atMs: 1200 },
      ],
    ],
    [
      [
        { fault: 'crash', node: 's1', atMs: 1400 },
        { fault: 'restart', node: 's1', atMs: 1500 },
      ],
    ],
  ])('keeps its capacity despite the transient faults %j', (faults) => {
    expect(latencyOf(singleServer(), { perSecond: 600 }, { faults }).percentile(0.5)).toEqual({
      reason: 'overloaded: serves about 500/s',
    });
  });

  test.each<Fault>([
    { fault: 'slow-disk', node: 's1', factor: 2, forMs: 60_000 },
    { fault: 'slow-disk', node: 's1', factor: 2, atMs: 1500 },
    { ...pause(0), forMs: 50, repeat: { everyMs: 100, times: 100 } },
  ])('is overloaded by a $fault that outlasts the run', (fault) => {
    expect(
      latencyOf(singleServer(), { perSecond: 400 }, { faults: [fault] }).percentile(0.5),
    ).toEqual({
      reason: expect.stringMatching(/^overloaded: serves about 2[56]0/),
      note: expect.stringContaining('added faults'),
    });
  });

  test('is overloaded by a preset only if its crash lasts', () => {
    const median = (faults: string) =>
      latencyOf(hedgedServer, { perSecond: 700 }, { faults }).percentile(0.5);
    expect(median('crash-for-ever')).toEqual({
      reason: 'overloaded: serves about 500/s',
      note: expect.stringContaining('added faults'),
    });
    expect(median('crash')).toHaveProperty('value');
  });

  test('meets a preset after the warm-up of its clients', () => {
    const system = variant(singleServer(), 'patient', { benchmark: { timeoutMs: 1000 } });
    // The pause of the preset takes at least 50 ms.
    const { sortedMs } = latencyOf(system, { perSecond: 100 }, { faults: 'pause' });
    expect(sortedMs.at(-1)).toBeGreaterThan(50);
  });

  test('meets a preset in every run, although clients never fail', () => {
    const settings = {
      deployment: deploymentFrom({ perSecond: 200 }),
      given: {},
      seeds: [1],
      clientMs: 0,
    };
    const [{ testbed }] = deploy(singleServer(), { servers: 1 }, settings);
    const undisturbed = seedsOf(1, 30).filter((seed) =>
      timeRequests(testbed, 30, seed, 'pause').every(({ ms }) => ms < 25),
    );
    expect(undisturbed).toEqual([]);
  });

  test.each([
    [350, true],
    [520, false],
  ])(
    'at %i/s, with a slow path that one region mostly takes, is steady: %s',
    (perSecond, isSteady) => {
      const runs = [1, 2, 3].map((seed) =>
        queueLatencies(perSecond, 2000, seed).map((ms, at) => {
          const isSlow = (at % 2 === 0) !== (at % 11 === 0);
          return { region: `r${at % 2}`, ms: ms + (isSlow ? 60 : 0) } as TimedRequest;
        }),
      );
      expect(reachesSteadyState(runs)).toBe(isSteady);
    },
  );

  test('is not blamed for too few clients', () => {
    const at = (maxClients: number) =>
      latencyOf(singleServer({ maxClients }), { perSecond: 600, fsyncMs: 0.1 }, {}, 20);
    expect(at(10)).toMatchObject({ lacksClients: true, isOverloaded: false });
    expect(numberOf(at(100).percentile(0.5))).toBeCloseTo(40.1);
  });

  test('counts the wait of all requests that arrive in a pause', () => {
    const faults = [{ fault: 'pause', node: 's1', atMs: 100, forMs: 900 }] as const;
    const freeAt = (ms: number) => (ms >= 100 && ms < 1000 ? 1000 : ms);
    const all = Array.from({ length: 100 }, (_, seed) =>
      queueLatencies(100, benchmarkSizes.quick.table.long, seed, freeAt),
    )
      .flat()
      .sort((a, b) => a - b);
    const value = all[0.95 * all.length] as number;
    expectOverlap(latencyOf(singleServer(), { perSecond: 100 }, { faults }).percentile(0.95), {
      value,
      low: value,
      high: value,
    });
  });

  test('takes its own operations from a mix', () => {
    const mix = Object.entries({ READ: 3, WRITE: 1, PUT: 5 }).map(([type, weight]) => ({
      operation: { type },
      weight,
    }));
    const row = measure(singleServer(), fixed, { mix: { mix } });
    expect(row.mix).toMatchObject([
      { percent: 75, p50Ms: { value: 0 } },
      { percent: 25, p50Ms: { value: 5 } },
    ]);
    expect([60, 90].map((percent) => row.distribution[percent]?.ms)).toEqual([0, 5]);
  });
});

function expectByRegion(
  system: AnySystem,
  names: readonly string[],
  formula: (region: string) => number,
) {
  const found = latencyOf(system, { regions: names.join() }).byRegion();
  expect(found.map(({ region }) => region)).toEqual(names);
  for (const { region, p50Ms } of found)
    expect(numberOf(p50Ms) / formula(region)).toBeCloseTo(1, 1);
  return found.map(({ p50Ms }) => numberOf(p50Ms));
}

test('a latency names its regions unless all have sent requests', () => {
  const median = (system: AnySystem) =>
    latencyOf(system, { regions: 'us-east-1,us-west-2,eu-west-1' }).shownPercentile(0.5);
  expect(median(oneWriter).note).toBe('only from us-east-1');
  expect(median(singleServer()).note).toBeUndefined();
});

test.each([1, 100])(
  'with at most %d clients, each region adds its way to the server',
  (maxClients) => {
    expectByRegion(
      singleServer({ maxClients }),
      ['us-east-1', 'us-west-2', 'eu-west-1'],
      (region) => 2 + roundTripMs(region, 'us-east-1'),
    );
  },
);

describe('equal terms', () => {
  test('a variant keeps its parameters, except for its size', () => {
    const own = variant(multiPaxos, 'own', { parameters: { groupCommit: false, servers: 5 } });
    expect(deployedParameters(own, 3)).toMatchObject({ groupCommit: false, servers: 3 });
    expect(measure(variant(peers('n'), 'five', { parameters: { f: 2 } })).kinds).toContain(
      'resized',
    );
  });

  test('five peers survive two crashes with majorities, and none if they need all', () => {
    const survived = [false, true].map(
      (needsAll) => measure(peers('n', { needsAll }), { nodes: 5 }).figures.survivedCrashes,
    );
    expect(survived.map(numberOf)).toEqual([2, 0]);
  });

  test('the majority of Paxos Commit decides', () => {
    expect(measure(paxosCommit).figures).toMatchObject({
      survivedCrashes: { value: 1 },
      partitionSettledMs: { reason: expect.stringContaining('majority decides') },
    });
  });

  test('peers share a load that is too much for one', () => {
    const set = { ...fixed, fsyncMs: 0, perSecond: 60 };
    expect(numberOf(latencyOf(peers('n'), set).percentile(0.5))).toBe(20);
    expect(latencyOf(peers('n'), { ...set, perSecond: 300 }).percentile(0.5)).toEqual({
      reason: 'one request at a time at 3 servers: serves about 150/s',
    });
  });

  test('a load that goes only to the leader is named', () => {
    const led = { ...peers('n'), primaries: () => ['n1'] };
    expect(measure(led, { perSecond: 5 }).kinds).toContain('oneServer');
  });

  test('latency has no winner by quick refusals, or against a system without a figure', () => {
    const row = measure(peers('n'), fixed);
    const exactly = (value: number) => ({ value, low: value, high: value });
    const refusing = (share: number, successMs: number): MeasuredRow => ({
      ...row,
      figures: { ...row.figures, p50Ms: exactly(1), abortRate: exactly(share) },
      distribution: row.distribution.map(({ percent }) => ({
        percent,
        ms: percent <= 100 * share ? 1 : successMs,
      })),
    });
    expect(advice(row, refusing(0.4, 40))[0]).toContain('not ranked');
    expect(advice(row, refusing(0.4, 10))[0]).toContain('Lowest median');
    expect(advice(row, refusing(0.6, 10))[0]).toContain('not ranked');
    const unsteady = { ...row, figures: { ...row.figures, p50Ms: { reason: 'no steady state' } } };
    expect(advice(row, unsteady).join()).not.toContain('Lowest median');
  });

  test('an outage has no winner if client timers decide it', () => {
    const row = measure(peers('n'));
    const taking = (ms: number, timerMs: number, failoverMs = ms) => ({
      ...row,
      clientTimersMs: [timerMs],
      crashTimers: { any: true, client: true },
      waits: { ...row.waits, crash: [[[0, ms] as const]] },
      figures: {
        ...row.figures,
        crashOutageMs: { value: ms, low: ms, high: ms },
        crashFailoverMs: { value: failoverMs, low: failoverMs, high: failoverMs },
      },
    });
    expect(advice(taking(1000, 500), taking(2000, 500))[1]).toContain('Lowest outage');
    expect(advice(taking(1000, 500), taking(2000, 900))[1]).toContain('different timers');
    const silent = { ...taking(2000, 900), crashTimers: { any: true, client: false } };
    expect(advice(taking(1000, 500), silent)[1]).toContain('Lowest outage');
    expect(advice(taking(1100, 2000), taking(2001, 2000, 1050))[1]).toContain('not ranked');
  });
});

describe('the commands of the manual', () => {
  const read = (file: string) =>
    readFileSync(new URL(`../../docs/${file}`, import.meta.url), 'utf8');
  const settingsOf = (command: RegExp) =>
    [...read('compare.md').matchAll(command)].map(([, set = '']) =>
      Object.fromEntries(set.split(' ').map((pair) => pair.split('='))),
    );

  deep.test('a leader serves less in a larger cluster (Hunt et al. 2010, 5.1)', () => {
    const faults = JSON.parse(read('examples/leader-cpu.json'));
    const commands = settingsOf(
      /compare deployment kv-raft --quick --faults leader-cpu.json --set (.+)/g,
    );
    expect(commands).toHaveLength(2);
    for (const set of commands) {
      const { reason } = latencyOf(kvRaft, set, { faults }).percentile(0.5) as { reason: string };
      expect(reason).toMatch(/^overloaded/);
      // The leader handles the request and N − 1 acknowledgements, in 0.1 ms each.
      expect(Math.abs((Number(reason.replace(/\D/g, '')) * set.nodes) / 10_000 - 1)).toBeLessThan(
        0.1,
      );
    }
  });

  test('distant clients are faster without a leader (Moraru et al. 2013, 7.2)', () => {
    const [set] = settingsOf(/compare fast-path.ts kv-raft --quick --set (.+)/g);
    const names: [string, ...string[]] = set.regions.split(',');
    const quorumMs = (from: string) =>
      2 + (names.map((to) => roundTripMs(from, to)).sort((a, b) => a - b)[2] as number);
    const leaderless = expectByRegion(fastPath, names, quorumMs);
    const led = expectByRegion(
      kvRaft,
      names,
      (from) => roundTripMs(from, names[0]) + quorumMs(names[0]),
    );
    for (const at of [1, 2, 3, 4]) expect(leaderless[at]).toBeLessThan(led[at] as number);
  });
});
