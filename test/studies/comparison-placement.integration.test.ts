/** A system with several roles has the same figures in every spelling of its size, or is not ranked. */
import { expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit } from 'xstate';
import {
  type AnySystem,
  defineProcess,
  defineSystem,
  integer,
  mark,
  send,
  write,
} from '../../src/index.ts';
import { inequalitiesOf } from '../../src/studies/benchmark/conditions.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { numberOf, rowOf, said, west } from './comparisons.ts';

const types = {} as { events: AnyEventObject };

const clientOf = (entry: string) =>
  defineProcess({
    operations: [{ type: 'PUT' }],
    machine: createMachine({
      types,
      initial: 'idle',
      states: {
        idle: { on: { PUT: 'waiting' } },
        waiting: {
          entry: emit(send(entry, { type: 'STORE' })),
          on: { OK: { target: 'idle', actions: emit(mark('returned')) } },
        },
      },
    }),
  });

/** Writes, and passes the request on. The id is its role. */
const link = (id: string, next: string) =>
  defineProcess({
    machine: createMachine({
      id,
      types,
      on: {
        STORE: {
          actions: [
            emit(write('x', 'forced')),
            emit(send(next, { type: next === 'c' ? 'OK' : 'STORE' })),
          ],
        },
      },
    }),
  });

function chain(roles: readonly string[]) {
  const servers = roles.map((role, at) => [
    `s${at + 1}`,
    link(role, at + 1 < roles.length ? `s${at + 2}` : 'c'),
  ]);
  return { ...Object.fromEntries(servers), c: clientOf('s1') };
}

const times = (count: number, role: string) => Array<string>(count).fill(role);

const sized = (value: number, rolesOf: (size: number) => readonly string[]): AnySystem =>
  defineSystem({
    name: 'chain',
    parameters: { size: integer(value, { min: 2, max: 9 }) },
    nodes: ({ size }) => chain(rolesOf(size)),
  });

const uniform = sized(3, (size) => times(size, 'link'));
const withEnds = sized(3, (size) => ['head', ...times(size - 2, 'middle'), 'tail']);
const withBackups = sized(2, (size) => ['primary', ...times(size, 'backup')]);
const constant = { p50Ms: 1, p99Ms: 1 };

test.each([3, 5])('a chain with its own head and tail has %d servers', (nodes) => {
  const { figures } = rowOf('a', withEnds, { ...constant, nodes });
  expect([figures.p50Ms, figures.fsyncs].map(numberOf)).toEqual([3 * nodes, nodes]);
});

test.each([{}, { regions: west }])(
  'in %j, a primary with a number of backups is ranked once it says how it scales',
  (set) => {
    const rival = rowOf('rival', uniform, set);
    const guessed = rowOf('a', withBackups, set);
    expect(said('Latency', guessed, rival)).toMatch(/not ranked.*more machines/);
    const data = { deployment: deploymentFrom(set), faults: null, rows: [guessed, rival] };
    expect(inequalitiesOf(data, true)).toEqual([expect.stringContaining('benchmark.parameters')]);
    const benchmark = { parameters: (nodes: number) => ({ size: nodes - 1 }) };
    const declared = rowOf('a', { ...withBackups, benchmark }, set);
    expect(said('Latency', declared, rival)).toMatch(/^No clear difference/);
  },
);

test('a master that takes no part in a request costs no rank', () => {
  const master = defineProcess({ machine: createMachine({ id: 'master' }) });
  const nodes = () => ({ master, ...chain(times(3, 'link')) });
  const row = rowOf('a', defineSystem({ name: 'managed', nodes }));
  expect(said('Latency', row, rowOf('rival', uniform))).toMatch(/^No clear difference/);
});

test('the clients are beside a separate first server, with or without primaries', () => {
  for (const system of [withBackups, { ...withBackups, primaries: () => ['s1'] }])
    expect(numberOf(rowOf('a', system, constant).figures.p50Ms)).toBe(4 * 3);
});

test('a system survives no crash if any one server is fatal', () => {
  const nodes = () => ({ s1: link('link', 'c'), s2: link('link', 'c'), s3: link('link', 'c') });
  const system = defineSystem({ name: 'last', nodes: () => ({ ...nodes(), c: clientOf('s3') }) });
  expect(numberOf(rowOf('a', system).figures.survivedCrashes)).toBe(0);
});
