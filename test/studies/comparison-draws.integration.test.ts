/** Presets and shapes draw their nodes in each run. Neither names nor clients may bias the draws, and luck may not pick a winner. */
import { expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { type AnySystem, defineProcess } from '../../src/index.ts';
import type { HoldFault, PartitionFault, Schedule } from '../../src/model/situation/faults.ts';
import { presets } from '../../src/simulator/faults/presets.ts';
import { optionsWith } from '../../src/studies/benchmark/added-faults.ts';
import { auditFaults } from '../../src/studies/benchmark/audit.ts';
import { benchmarkSizes } from '../../src/studies/benchmark/budget.ts';
import { figuresOf, measureRequests } from '../../src/studies/benchmark/measure-requests.ts';
import { areDrawn } from '../../src/studies/benchmark/preset-faults.ts';
import type { Testbed } from '../../src/studies/benchmark/testbed.ts';
import { timeRequests } from '../../src/studies/benchmark/time-requests.ts';
import { measureUsage } from '../../src/studies/benchmark/usage.ts';
import { majority, rowOf, said, testbedOf } from './comparisons.ts';
import { quorums } from './quorums.ts';

const fixed = { p50Ms: 1, p99Ms: 1 };
const delay = { fault: 'delay', by: { kind: 'constant', ms: 10 } } as const;
const faultsOfRuns = (testbed: Testbed, faults: Schedule | string) =>
  testbed.seeds.map((seed) => optionsWith(testbed, seed, [10_000], faults).faults ?? []);

test('a shape isolates each machine in turn', () => {
  const testbed = testbedOf(quorums(majority));
  const isolated = testbed.seeds.map((seed) => {
    const faults: Schedule = [{ fault: 'partition', shape: 'isolate-one' }];
    const [{ links = [] } = {}] = optionsWith(testbed, seed, [10_000], faults)
      .faults as PartitionFault[];
    const isCut = (a: string, b: string) => links.some((link) => link.join() === `${a},${b}`);
    const servers = ['s1', 's2', 's3'];
    return servers.find((one) => servers.every((other) => one === other || isCut(one, other)));
  });
  expect(isolated).toEqual(['s1', 's2', 's3', 's1', 's2', 's3']);
});

test.each(['pause', 'crash', 'chaos'])(
  'the preset %s is the same with and without primaries',
  (preset) => {
    const system = quorums(majority);
    const [bare, led] = [system, { ...system, primaries: () => ['s1'] }].map((one) => {
      const testbed = testbedOf(one);
      return Array.from(
        { length: 20 },
        (_, seed) => optionsWith(testbed, seed, [10_000], preset).faults,
      );
    });
    expect(led).toEqual(bare);
  },
);

test.each(['crash-for-ever', 'pause', 'partition'])(
  'the preset %s strikes each machine in turn',
  (preset) => {
    const testbed = testbedOf(quorums(majority));
    const struck = testbed.seeds.map((seed) => {
      const [fault] = optionsWith(testbed, seed, [10_000], preset).faults ?? [];
      const { node, groups } = fault as { node?: string; groups?: string[][] };
      return node ?? groups?.[0]?.[0];
    });
    expect(struck).toEqual(['s1', 's2', 's3', 's1', 's2', 's3']);
  },
);

test('each repetition of a shape isolates the next machine', () => {
  const repeat = { everyMs: 500, times: 4 };
  const faults: Schedule = [delay, { fault: 'hold', shape: 'isolate-one', forMs: 100, repeat }];
  const holds = optionsWith(testbedOf(quorums(majority)), 1, [10_000], faults).faults?.slice(1);
  const [first, ...others] = holds as HoldFault[];
  const starts = (holds as HoldFault[]).flatMap(({ atMs = 0, repeat }) =>
    Array.from(
      { length: repeat?.times ?? 1 },
      (_, at) => atMs - (first?.atMs ?? 0) + at * (repeat?.everyMs ?? 0),
    ),
  );
  expect(starts.toSorted((a, b) => a - b)).toEqual([0, 500, 1000, 1500]);
  expect(new Set([first, ...others].map((one) => String(one?.links))).size).toBe(3);
});

test('the preset halves puts each machine into the minority in turn', () => {
  const testbed = testbedOf(quorums(majority));
  const servers = ['s1', 's2', 's3'];
  const minorities = testbed.seeds.map((seed) => {
    const [fault] = optionsWith(testbed, seed, [10_000], 'halves').faults as PartitionFault[];
    const cuts = fault?.links?.filter((link) => link.every((node) => servers.includes(node)));
    return servers.find((one) => cuts?.every((link) => link.includes(one)));
  });
  expect(minorities).toEqual([...servers, ...servers]);
});

test('a ring cuts each direction of each link in some run', () => {
  const seeds = Array.from({ length: 20 }, (_, at) => at);
  const cuts = faultsOfRuns({ ...testbedOf(quorums(majority)), seeds }, [
    { fault: 'partition', shape: 'majorities-ring' },
  ]).flatMap(([fault]) => (fault as PartitionFault).links?.map(String) ?? []);
  expect(cuts).toEqual(
    expect.arrayContaining(['s1,s2', 's2,s1', 's1,s3', 's3,s1', 's2,s3', 's3,s2']),
  );
});

test.each([0, 1])('a preset strikes a whole machine, with the disk at place %d', (place) => {
  const system = quorums(majority);
  const proxy = defineProcess({ machine: createMachine({ id: 'proxy' }) });
  const sites = [1, 2, 3].map((at) => [`p${at}`].toSpliced(place, 0, `s${at}`));
  const withProxies: AnySystem = {
    ...system,
    nodes: (parameters) => ({ ...system.nodes(parameters), p1: proxy, p2: proxy, p3: proxy }),
    benchmark: { sites: () => sites },
  };
  expect(faultsOfRuns(testbedOf(withProxies), 'slow-disk')).toMatchObject(
    [...sites, ...sites].map((site) => site.map((node) => ({ node }))),
  );
});

test('all systems meet the same faults of a preset, from the first measured request on', () => {
  const [one, other] = [
    { GET: 1, PUT: 1, isVolatile: true },
    { GET: 3, PUT: 3 },
  ].map((sizes) => testbedOf({ ...quorums(sizes), primaries: () => ['s1'] })) as [Testbed, Testbed];
  for (const preset of Object.keys(presets)) {
    const runs = faultsOfRuns(one, preset);
    expect(faultsOfRuns(other, preset)).toEqual(runs);
    for (const faults of runs.filter(({ length }) => length > 0)) {
      const startsMs = faults.map(({ atMs = 0 }) => atMs);
      expect(Math.min(...startsMs)).toBe(10_000);
      expect(Math.max(...startsMs)).toBeLessThan(11_000);
    }
  }
});

test.each(['swizzle-clog', 'clocks', 'chaos', 'swarm'])(
  'the preset %s strikes no client, and is no longer with many of them',
  (preset) => {
    const clients = Array.from({ length: 100 }, () => ['PUT' as const]);
    const runs = faultsOfRuns(testbedOf(quorums({ ...majority, clients })), preset);
    for (const fault of runs.flat()) {
      expect('node' in fault ? fault.node : '').not.toMatch(/Client/);
      expect('forMs' in fault ? fault.forMs : 0).toBeLessThanOrEqual(1000);
    }
    if (preset === 'clocks') expect(runs.map(({ length }) => length)).toEqual(Array(6).fill(4));
  },
);

test('a crash begins at any moment of a single request, and a delay covers all of it', () => {
  const testbed = testbedOf({ ...quorums(majority), benchmark: { once: true } }, fixed);
  const startsOf = (preset: string) =>
    Array.from({ length: 200 }, (_, seed) => {
      const [fault] = optionsWith(testbed, seed, [10_000], preset).faults ?? [];
      return Math.floor((fault?.atMs ?? 0) - 10_000);
    });
  // The request takes a round trip of 2 ms and an fsync of 2 ms.
  expect(new Set(startsOf('crash'))).toEqual(new Set([0, 1, 2, 3]));
  expect(new Set(startsOf('delay'))).toEqual(new Set([0]));
});

test('a median that differs between the draws says so', () => {
  const testbed = testbedOf(quorums({ GET: 1, PUT: 1 }), { ...fixed, perSecond: 100 });
  const replications = [1, 100, 1, 1, 100].map((ms, at) =>
    timeRequests(testbed, 100, at, []).map((one) => ({ ...one, ms: ms * one.ms })),
  );
  const sample = { replications, perRun: 100, clients: 1, isQueued: true, hasBursts: true };
  expect(figuresOf(testbed, sample, 'slow-disk').percentile(0.5)).toEqual({
    reason: 'depends on the faults that each run draws',
  });
});

test('a swarm does not end the loss of the deployment', () => {
  const runs = faultsOfRuns(testbedOf(quorums(majority), { lossPercent: 1 }), 'swarm');
  expect(runs.flat().map(({ fault }) => fault)).not.toContain('heal');
});

test('the audit treats a preset like the faults that it draws', () => {
  const single = { ...testbedOf(quorums(majority), { perSecond: 100 }), isOnce: true };
  expect(auditFaults(single, [], 'slow')).toMatch(/handlingMs/);
  expect(auditFaults(single, [], 'pause')).toBeUndefined();
});

test('only presets and shapes that choose their victims are drawn', () => {
  const testbed = testbedOf(quorums(majority));
  const fixedPresets = Object.keys(presets).filter((name) => !areDrawn(testbed, name));
  expect(fixedPresets).toEqual([
    'none',
    'loss',
    'duplication',
    'loss-and-duplication',
    'delay',
    'packet-loss',
  ]);
  const halves = { fault: 'hold', shape: 'halves' } as const;
  expect(areDrawn(testbed, [delay, halves])).toBe(true);
  expect(areDrawn(testbed, [{ ...halves, nodes: ['s1', 's2', 's3'] }])).toBe(false);
});

test('drawn faults give no winner', () => {
  const rows = [1, 3].map((PUT) =>
    rowOf(`put${PUT}`, quorums({ GET: 3, PUT }), fixed, { faults: 'pause' }),
  );
  expect(said('Latency', ...rows)).toMatch(/not ranked, because each run draws its own faults/);
});

test('the run for the work under load says that it has one draw', () => {
  const repeat = { everyMs: 500, times: 1000 };
  const faults: Schedule = [{ fault: 'hold', shape: 'isolate-one', forMs: 10, repeat }];
  const latency = measureRequests(
    testbedOf(quorums(majority), { ...fixed, perSecond: 10 }),
    benchmarkSizes.quick.point,
    faults,
  );
  const { usage } = measureUsage(latency, faults);
  expect(usage?.messages.note).toMatch(/one draw of the lasting faults/);
});

test('figures that are far apart do not tie because an interval is wide', () => {
  const row = rowOf('a', quorums(majority), fixed);
  const withMedian = (value: number) => ({
    ...row,
    system: 'b',
    figures: { ...row.figures, p50Ms: { value, low: 1, high: 4 * value } },
  });
  expect(said('Latency', row, withMedian(6))).toMatch(/No clear difference/);
  expect(said('Latency', row, withMedian(200))).toMatch(/figure of b is too uncertain/);
  expect(said('Latency', row, withMedian(1.2))).toMatch(/figure of b is too uncertain/);
});
