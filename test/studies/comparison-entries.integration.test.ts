/** If servers take the requests, their latency follows from the machines, and not from a name or from `primaries`. */
import { describe, expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit } from 'xstate';
import { type AnySystem, defineProcess, defineSystem, mark, send, write } from '../../src/index.ts';
import { numberOf, reading, rowOf, said, west } from './comparisons.ts';

const ids = ['s1', 's2', 's3'];
const types = {} as { events: AnyEventObject };
const fixed = { p50Ms: 10, p99Ms: 10 };

type Owners = Readonly<Record<'PUT' | 'GET', string | undefined>>;

/** Each operation has its server, or is served by all. The others forward it, refuse it or ignore it. A write takes one fsync. */
function owned(owners: Owners, others: 'forward' | 'refuse' | 'ignore'): AnySystem {
  const work = (type: string) => (type === 'PUT' ? [emit(write('x', 'forced'))] : []);
  const machineOf = (self: string) => {
    const take = (type: keyof Owners) => {
      const owner = owners[type] ?? self;
      if (owner === self) return { actions: [...work(type), emit(mark('returned'))] };
      if (others === 'refuse') return { actions: emit(mark('failed')) };
      const ask = emit(send(owner, { type: `ASK_${type}` }));
      return { target: 'waiting', actions: others === 'forward' ? [ask] : [] };
    };
    const serve = (type: string) => ({
      actions: [...work(type), emit(({ event }) => send(event.from, { type: 'OK' }))],
    });
    return createMachine({
      types,
      initial: 'idle',
      on: { ASK_PUT: serve('PUT'), ASK_GET: serve('GET') },
      states: {
        idle: { on: { PUT: take('PUT'), GET: take('GET') } },
        waiting: { on: { OK: { target: 'idle', actions: emit(mark('returned')) } } },
      },
    } as object);
  };
  const operations = [{ type: 'GET' }, { type: 'PUT' }];
  return defineSystem({
    name: 'owned',
    nodes: () =>
      Object.fromEntries(
        ids.map((id) => [id, defineProcess({ machine: machineOf(id), operations })]),
      ),
    benchmark: { sites: () => ids.map((id) => [id]) },
  });
}

const spellingsOf = (others: Parameters<typeof owned>[1]): readonly AnySystem[] =>
  ['s1', 's3'].flatMap((PUT) => {
    const system = owned({ PUT, GET: undefined }, others);
    return [system, { ...system, primaries: () => [PUT] }];
  });

describe.each(['forward', 'refuse', 'ignore'] as const)('if the backups %s writes', (others) => {
  test.each([0, 20])('a write takes one fsync at %d requests per second', (perSecond) => {
    for (const system of spellingsOf(others)) {
      const { operation, figures } = rowOf('a', system, { ...fixed, perSecond });
      const values = [figures.p50Ms, figures.fsyncs, figures.abortRate].map(numberOf);
      expect([operation, ...values]).toEqual(['PUT', 2, 1, 0]);
    }
  });

  test.each([0, 20])('so it does in a mix at %d per second, and a read takes none', (perSecond) => {
    for (const system of spellingsOf(others)) {
      const { mix, figures } = rowOf('a', system, { ...fixed, perSecond }, { mix: reading(80) });
      expect([...mix.map(({ p50Ms }) => p50Ms), figures.abortRate].map(numberOf)).toEqual([
        0, 2, 0,
      ]);
    }
  });

  test.each([0, 20])('each operation goes to its own server at %d per second', (perSecond) => {
    const system = owned({ PUT: 's2', GET: 's3' }, others);
    const { mix, figures } = rowOf('a', system, { ...fixed, perSecond }, { mix: reading(80) });
    expect([...mix.map(({ p50Ms }) => p50Ms), figures.abortRate].map(numberOf)).toEqual([0, 2, 0]);
    expect(numberOf(rowOf('a', system, fixed).otherOperations[0]?.p50Ms)).toBe(0);
  });

  test('the primary is in the first region', () => {
    for (const [at, system] of spellingsOf(others).entries()) {
      const { operation, sites } = rowOf('a', system, { regions: west });
      expect([operation, sites[0]]).toEqual([
        'PUT',
        { nodes: [at < 2 ? 's1' : 's3'], region: west[0] },
      ]);
    }
  });
});

test('a load that goes only to the primary is named', () => {
  const { caveats } = rowOf('a', owned({ PUT: 's2', GET: undefined }, 'forward'), { perSecond: 5 });
  expect(caveats.map(({ kind }) => kind)).toContain('oneServer');
});

test('equal peers share a load, even if one is declared to lead', () => {
  const system = owned({ PUT: undefined, GET: undefined }, 'forward');
  const bare = rowOf('bare', system, { perSecond: 400 });
  const led = rowOf('led', { ...system, primaries: () => ['s1'] }, { perSecond: 400 });
  expect(numberOf(led.underLoad?.diskUtilisation)).toBeCloseTo((400 * 0.002) / 3, 1);
  expect(said('Latency', bare, led)).toMatch(/^No clear difference/);
});
