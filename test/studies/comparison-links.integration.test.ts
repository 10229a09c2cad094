/** Added faults of the network act between machines, so a client beside its server is not affected on the way there. */
import { expect, test } from 'vitest';
import type { LinkChoice, Schedule } from '../../src/model/situation/faults.ts';
import { chosenLinks } from '../../src/simulator/faults/partitions.ts';
import { optionsWith } from '../../src/studies/benchmark/added-faults.ts';
import { lastingSchedules } from '../../src/studies/benchmark/lasting-faults.ts';
import { timeRequests } from '../../src/studies/benchmark/time-requests.ts';
import { majority, numberOf, rowOf, testbedOf } from './comparisons.ts';
import { quorums } from './quorums.ts';
import { singleServer } from './single-server.ts';

const fixed = { p50Ms: 1, p99Ms: 1 };
const many = Array.from({ length: 100 }, () => ['PUT' as const]);
const delay = { fault: 'delay', by: { kind: 'constant', ms: 10 } } as const;
const medianOf = (PUT: number, faults: Schedule) =>
  numberOf(rowOf('a', quorums({ GET: 3, PUT }), fixed, { faults }).figures.p50Ms);

test('a delay counts only between machines', () => {
  expect(medianOf(1, [delay])).toBe(2);
  expect(medianOf(2, [delay])).toBe(2 * 11 + 2);
});

test('with a single server, a delay acts on the way to its client', () => {
  const settings = { faults: [delay], parameters: { servers: 1 } };
  expect(numberOf(rowOf('a', singleServer(), fixed, settings).figures.p50Ms)).toBe(2 * 10 + 2);
});

test('loss spares the way to the server beside the client', () => {
  expect(medianOf(1, [{ fault: 'loss', probability: 0.9 }])).toBe(2);
});

test('a shape isolates a machine, however many clients there are', () => {
  const faults: Schedule = [{ fault: 'hold', shape: 'isolate-one', atMs: 10_000, forMs: 2000 }];
  const { figures } = rowOf(
    'a',
    quorums({ GET: 1, PUT: 3, clients: many }),
    { ...fixed, perSecond: 20 },
    { faults },
  );
  // Four of a hundred requests wait for up to 2 s, so one waits for more than about 1.5 s.
  expect(numberOf(figures.p99Ms)).toBeGreaterThan(1000);
});

test.each(['halves', 'partition', 'hold'])('the preset %s separates servers', (preset) => {
  const testbed = testbedOf(quorums({ ...majority, clients: many }));
  const isServer = (node: string) => !testbed.clients.includes(node);
  for (let seed = 1; seed <= 10; seed++) {
    const [fault] = optionsWith(testbed, seed, [10_000], preset).faults ?? [];
    const { links = [], groups = [] } = fault as { links?: string[][]; groups?: string[][] };
    expect(links.some((link) => link.every(isServer)) || groups.flat().some(isServer)).toBe(true);
  }
});

const during = { atMs: 0, forMs: 600_000 };

test.each([[[['s3']]], [[['s1', 's2'], ['s3']]]])(
  'clients stay with their machine in the groups %j',
  (groups) => {
    expect(medianOf(2, [{ fault: 'hold', groups, ...during }])).toBe(4);
  },
);

test('a cut has the same links as groups, as a shape with nodes, and as links', () => {
  const testbed = testbedOf(quorums({ ...majority, clients: [['PUT'], ['PUT']] }));
  const context = { draw: () => 0, view: () => expect.unreachable() };
  const [cut, ...others] = (
    [
      { groups: [['s1'], ['s2', 's3']] },
      { shape: 'isolate-one', nodes: ['s1', 's2', 's3'] },
      {
        links: [
          ['s1', 's2'],
          ['s2', 's1'],
          ['s1', 's3'],
          ['s3', 's1'],
        ],
      },
    ] as const
  ).map((choice) => {
    const [fault] = optionsWith(testbed, 1, [10_000], [{ fault: 'hold', ...choice }]).faults ?? [];
    return chosenLinks(testbed.instance, fault as LinkChoice, context)
      .map(String)
      .sort();
  });
  expect(cut).toContain('sClient1,s2');
  expect(others).toEqual([cut, cut]);
});

const isolation = { fault: 'hold', shape: 'primaries', ...during } as const;

test.each<[string, Schedule | string, number]>([
  ['alone', [isolation], 0],
  ['after a delay', [delay, { ...isolation, atMs: 1 }], 0],
  ['repeatedly', [{ ...isolation, forMs: 900, repeat: { everyMs: 1000, times: 600 } }], 0],
  ['under loss', [isolation], 1],
  ['by the preset under loss', 'primaries', 1],
])('clients stay with a primary that is isolated %s', (_, faults, lossPercent) => {
  const system = { ...quorums({ GET: 3, PUT: 1 }), primaries: () => ['s1'] };
  const testbed = testbedOf(system, { ...fixed, lossPercent });
  const requests = testbed.seeds.flatMap((seed) => timeRequests(testbed, 50, seed, faults));
  expect(requests.map(({ ms }) => ms)).toEqual(Array(300).fill(2));
});

test('overload is judged with no two faults at once that never coincide', () => {
  const startsOf = (faults: Schedule) =>
    lastingSchedules(testbedOf(quorums(majority)), faults, 5000).map((all) =>
      all.map(({ atMs = 0 }) => atMs),
    );
  const repeat = { everyMs: 1000, times: 1000 };
  const alternating = [2000, 2500].map(
    (atMs, at) => ({ fault: 'pause', node: `s${at + 2}`, atMs, forMs: 400, repeat }) as const,
  );
  expect(startsOf(alternating)).toEqual([[0, 500]]);
  const staged: Schedule = [
    { fault: 'pause', node: 's2', forMs: 60_000 },
    { fault: 'pause', node: 's3', atMs: 60_000 },
  ];
  expect(startsOf(staged)).toEqual([[0], [0]]);
});
