/** Added faults of the network act between machines, so a client beside its server is not affected on the way there. */
import { expect, test } from 'vitest';
import type { Schedule } from '../../src/model/situation/faults.ts';
import { optionsWith } from '../../src/studies/benchmark/added-faults.ts';
import { deploy } from '../../src/studies/benchmark/deploy.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { majority, numberOf, rowOf } from './comparisons.ts';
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
  const settings = { deployment: deploymentFrom({}), given: {}, seeds: [1], clientMs: 0 };
  const [{ testbed }] = deploy(quorums({ ...majority, clients: many }), {}, settings as never);
  const isServer = (node: string) => !testbed.clients.includes(node);
  for (let seed = 1; seed <= 10; seed++) {
    const [fault] = optionsWith(testbed, seed, [10_000], preset).faults ?? [];
    const { links = [], groups = [] } = fault as { links?: string[][]; groups?: string[][] };
    expect(links.some((link) => link.every(isServer)) || groups.flat().some(isServer)).toBe(true);
  }
});
