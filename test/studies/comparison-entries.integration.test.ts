/** If servers take the requests, neither a name nor `primaries` picks the winner. */
import { describe, expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit } from 'xstate';
import { type AnySystem, defineProcess, defineSystem, mark, send, write } from '../../src/index.ts';
import { deep } from '../sizes.ts';
import { numberOf, reading, rowOf, said, west } from './comparisons.ts';
import { quorums } from './quorums.ts';

const ids = ['s1', 's2', 's3'];
const types = {} as { events: AnyEventObject };
const fixed = { p50Ms: 10, p99Ms: 10 };

const okTo = ({ event }: { event: AnyEventObject }) => send(event.from, { type: 'OK' });
const reply = emit(okTo);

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
      actions: [...work(type), reply],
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

function spellingsOf(others: Parameters<typeof owned>[1]): readonly AnySystem[] {
  const system = owned({ PUT: 's3', GET: undefined }, others);
  return [system, { ...system, primaries: () => ['s3'] }];
}

/** The medians of reads and writes, and the share of aborts. */
function mixedOf(system: AnySystem, perSecond: number): readonly number[] {
  const { mix, figures } = rowOf('a', system, { ...fixed, perSecond }, { mix: reading(80) });
  return [...mix.map(({ p50Ms }) => p50Ms), figures.abortRate].map(numberOf);
}

describe.each(['forward', 'refuse', 'ignore'] as const)('if the backups %s writes', (others) => {
  // Backups that forward share a load, unless their primary is declared.
  const loads = others === 'forward' ? [0] : [0, 20];

  deep.test.each(loads)('a write takes one fsync at %d requests per second', (perSecond) => {
    for (const system of spellingsOf(others)) {
      const { operation, figures } = rowOf('a', system, { ...fixed, perSecond });
      const values = [figures.p50Ms, figures.fsyncs, figures.abortRate].map(numberOf);
      expect([operation, ...values]).toEqual(['PUT', 2, 1, 0]);
    }
  });

  deep.test.each(loads)(
    'so it does in a mix at %d per second, and a read takes none',
    (perSecond) => {
      for (const system of spellingsOf(others))
        expect(mixedOf(system, perSecond)).toEqual([0, 2, 0]);
    },
  );

  test('the primary is in the first region', () => {
    for (const system of spellingsOf(others)) {
      const { operation, sites } = rowOf('a', system, { regions: west });
      expect([operation, sites[0]]).toEqual(['PUT', { nodes: ['s3'], region: west[0] }]);
    }
  });
});

test.each([0, 20])('each operation goes to the server that takes it, at %d per second', (rate) => {
  const system = owned({ PUT: 's2', GET: 's3' }, 'ignore');
  for (const one of [system, { ...system, primaries: () => ['s2'] }])
    expect(mixedOf(one, rate)).toEqual([0, 2, 0]);
  expect(numberOf(rowOf('a', system, fixed).otherOperations[0]?.p50Ms)).toBe(0);
});

test.each([
  { GET: 's2', perSecond: 20, reason: /not ranked.*bare would be faster at one server/ },
  { GET: 's3', perSecond: 0, reason: /not ranked.*of led go to a leader/ },
])('primaries picks no winner with reads at $GET', ({ GET, perSecond, reason }) => {
  const system = owned({ PUT: 's2', GET }, 'forward');
  const rows = Object.entries({ bare: system, led: { ...system, primaries: () => ['s2'] } }).map(
    ([name, one]) => rowOf(name, one, { ...fixed, perSecond }, { mix: reading(80) }),
  );
  expect(said('Latency', ...rows)).toMatch(reason);
  expect(rows[1]?.caveats.map(({ kind }) => kind)).toContain('oneServer');
});

test('reads that are sent to a leader lose to no system with clients', () => {
  const led = { ...owned({ PUT: 's1', GET: 's3' }, 'forward'), primaries: () => ['s1'] };
  const rows = [led, quorums({ GET: 1, PUT: 3 })].map((one, at) =>
    rowOf(`a${at}`, one, fixed, { mix: reading(95) }),
  );
  expect(said('Latency', ...rows)).toMatch(/not ranked.*of a0 go to a leader/);
});

test('equal peers share a load, and tie with their copy', () => {
  const row = rowOf('a', owned({ PUT: undefined, GET: undefined }, 'forward'), { perSecond: 400 });
  expect(numberOf(row.underLoad?.diskUtilisation)).toBeCloseTo((400 * 0.002) / 3, 1);
  expect(said('Latency', row, { ...row, system: 'b' })).toMatch(/^No clear difference/);
});

const peersOf = (configOf: (self: string) => object, operations: readonly string[]): AnySystem =>
  defineSystem({
    name: 'peers',
    nodes: () =>
      Object.fromEntries(
        ids.map((id) => [
          id,
          defineProcess({
            machine: createMachine({ types, initial: 'idle', ...configOf(id) }),
            operations: operations.map((type) => ({ type })),
          }),
        ]),
      ),
    benchmark: { sites: () => ids.map((id) => [id]) },
  });

const othersOf = (self: string) => ids.filter((id) => id !== self);
const returned = emit(mark('returned'));

/** The sender broadcasts the data, and the sequencer its order. That takes four messages from any server, but no hop from the sequencer. */
const sequenced = (sequencer: string) =>
  peersOf(
    (self) => {
      const data = emit(send(othersOf(self), { type: 'DATA' }));
      const order = (to: string) => send(othersOf(self), { type: 'ORDER', to });
      const ordered = { guard: ({ event }: { event: AnyEventObject }) => event.to === self };
      return self === sequencer
        ? {
            states: { idle: {} },
            on: {
              PUT: { actions: [data, emit(order(self)), emit(write('x', 'forced')), returned] },
              DATA: { actions: emit(({ event }: { event: AnyEventObject }) => order(event.from)) },
            },
          }
        : {
            states: {
              idle: { on: { PUT: { target: 'waiting', actions: data } } },
              waiting: { on: { ORDER: { ...ordered, target: 'idle', actions: returned } } },
            },
          };
    },
    ['PUT'],
  );

test('without load, the server that saves a hop is asked, even if it saves no message', () => {
  const rows = ['s1', 's3'].map((id) => rowOf(id, sequenced(id), fixed));
  expect(rows.map(({ figures }) => numberOf(figures.p50Ms))).toEqual([2, 2]);
});

/** `s1` takes the writes. A read at a backup that a write has invalidated asks `s1`; without a cache, each does. */
const cached = (hasCache: boolean, { failsFirst = false } = {}) =>
  peersOf(
    (self) => {
      const PUT = { target: 'written', actions: [emit(write('x', 'forced')), returned] };
      const invalidate = emit(send(othersOf(self), { type: 'INVALIDATE' }));
      const ask = { target: 'waiting', actions: emit(send('s1', { type: 'ASK' })) };
      const [refuse, local] = [{ actions: emit(mark('failed')) }, { actions: returned }];
      const no = emit(({ event }: { event: AnyEventObject }) => send(event.from, { type: 'NO' }));
      return self === 's1'
        ? {
            states: {
              idle: { on: failsFirst ? { PUT, GET: refuse, ASK: { actions: no } } : { PUT } },
              written: { entry: invalidate, on: { PUT: { ...PUT, reenter: true } } },
            },
            on: { GET: local, ASK: { actions: reply } },
          }
        : {
            states: {
              idle: { on: { PUT: refuse, GET: hasCache ? local : ask, INVALIDATE: 'stale' } },
              stale: { on: { PUT: refuse, GET: ask } },
              waiting: {
                on: { OK: { target: 'idle', ...local }, NO: { target: 'idle', ...refuse } },
              },
            },
          };
    },
    ['PUT', 'GET'],
  );

deep.test.each([0, 20])('a cache at the backups loses no rank at %d per second', (perSecond) => {
  const rows = [false, true].map((hasCache) =>
    rowOf(`${hasCache}`, cached(hasCache), { ...fixed, perSecond }, { mix: reading(60) }),
  );
  expect(said('Latency', ...rows)).toMatch(perSecond > 0 ? /not ranked/ : /^No clear difference/);
});

deep.test(
  'servers that ask a sequencer, and then write themselves, share the load of their disks',
  () => {
    const work = [emit(write('x', 'forced')), returned];
    const system = peersOf(
      (self) => ({
        on: { ASK: { actions: reply } },
        states: {
          idle: { on: { PUT: self === 's1' ? { actions: work } : 'waiting' } },
          waiting: {
            entry: emit(send('s1', { type: 'ASK' })),
            on: { OK: { target: 'idle', actions: work } },
          },
        },
      }),
      ['PUT'],
    );
    const { underLoad } = rowOf('a', system, { perSecond: 600 });
    expect(numberOf(underLoad?.diskUtilisation)).toBeCloseTo((600 * 0.002) / 3, 1);
  },
);

test('without load, a mix goes to the server with the lowest median, even if its mean is higher', () => {
  const waitsMs: Record<string, readonly number[]> = { s1: [10, 10], s2: [1, 100], s3: [10, 10] };
  const system = peersOf(
    (self) => {
      const [readMs = 0, writeMs = 0] = waitsMs[self] ?? [];
      const busy = (ms: number) => ({ after: { [ms]: { target: 'idle', actions: returned } } });
      const idle = { on: { GET: 'reading', PUT: 'writing' } };
      return { states: { idle, reading: busy(readMs), writing: busy(writeMs) } };
    },
    ['PUT', 'GET'],
  );
  expect(numberOf(rowOf('a', system, fixed, { mix: reading(80) }).figures.p50Ms)).toBe(1);
});

deep.test('a read that fails before the first write goes to the declared leader', () => {
  const system = { ...cached(false, { failsFirst: true }), primaries: () => ['s1'] };
  const { mix } = rowOf('a', system, { ...fixed, perSecond: 20 }, { mix: reading(95) });
  expect(numberOf(mix[0]?.p50Ms)).toBe(0);
});

test('a single request under load has group commit only if it writes', () => {
  const notes = [[], [emit(write('x', 'forced'))]].map((work) => {
    const system = peersOf(
      () => ({
        states: {
          idle: { on: { PUT: 'busy' } },
          busy: { after: { 5: { target: 'idle', actions: [...work, returned] } } },
        },
      }),
      ['PUT'],
    );
    const once = { ...system, benchmark: { ...system.benchmark, once: true } };
    return rowOf('a', once, { perSecond: 20 }).figures.p50Ms.note;
  });
  expect(notes).toEqual([undefined, 'with group commit']);
});
