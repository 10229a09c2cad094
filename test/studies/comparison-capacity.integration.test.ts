/** The capacity for a mix is that of its busiest disk, by the utilisation law, however few of the requests reach that disk. */
import { expect, test } from 'vitest';
import { type AnyEventObject, assign, createMachine, emit } from 'xstate';
import {
  defineProcess,
  defineSystem,
  integer,
  mark,
  replicate,
  send,
  write,
} from '../../src/index.ts';
import { hasValue } from '../../src/studies/benchmark/figure.ts';
import { numberOf, reading, rowOf } from './comparisons.ts';

const types = {} as { context: { count: number }; events: AnyEventObject };
const acknowledge = ({ event }: { event: AnyEventObject }) =>
  send(event.from, { type: 'ACK', id: event.id ?? null });
const server = createMachine({
  types,
  context: { count: 0 },
  on: {
    STORE: { actions: [emit(write('x', 'forced')), emit(acknowledge)] },
    READ: { actions: emit(acknowledge) },
  },
});
const servers = replicate('s', 3, () => defineProcess({ machine: server }));

/** One caller with concurrent requests. It answers the reads itself, and sends the writes to these shards in turn. */
function gateway(shards: readonly string[]) {
  const machine = createMachine({
    types,
    context: { count: 0 },
    on: {
      GET: { actions: emit(({ event: { call } }) => mark('returned', { call })) },
      PUT: {
        actions: [
          assign(({ context }) => ({ count: context.count + 1 })),
          emit(({ context: { count }, event }) =>
            send(shards[count % shards.length] ?? '', { type: 'STORE', id: event.call }),
          ),
        ],
      },
      ACK: { actions: emit(({ event }) => mark('returned', { call: event.id })) },
    },
  });
  const operations = ['PUT', 'GET'].map((type) => ({ type, call: type }));
  return defineSystem({
    name: 'gateway',
    nodes: () => ({ ...servers, c: defineProcess({ machine, operations }) }),
  });
}

const client = createMachine({
  initial: 'idle',
  states: {
    idle: {
      on: {
        PUT: { target: 'waiting', actions: emit(send('s1', { type: 'STORE' })) },
        GET: { target: 'waiting', actions: emit(send('s2', { type: 'READ' })) },
      },
    },
    waiting: { on: { ACK: { target: 'idle', actions: emit(mark('returned')) } } },
  },
});
const withReplica = defineSystem({
  name: 'replica',
  parameters: { clients: integer(1, { min: 1, max: 100 }) },
  nodes: ({ clients }) => ({
    ...servers,
    ...replicate('c', clients, () =>
      defineProcess({ machine: client, operations: [{ type: 'PUT' }, { type: 'GET' }] }),
    ),
  }),
});

const systems = { gateway: gateway(['s1']), clients: withReplica };
const fields = { call: { kind: 'serial' } as const };

function measured(name: keyof typeof systems, reads: number, utilisation: number) {
  const capacity = 10_000 / (100 - reads);
  const mix = { ...reading(reads), ...(name === 'gateway' && { fields }) };
  const set = { perSecond: utilisation * capacity, fsyncMs: 10 };
  return { capacity, ...rowOf('a', systems[name], set, { mix }) };
}

const cases = (['gateway', 'clients'] as const).flatMap((name) =>
  [50, 95, 99].map((reads) => [name, reads] as const),
);

test.each(cases)(
  'with %s and %d percent of reads, 1.5 times the capacity is too much',
  (name, reads) => {
    const { figures, load, capacity, isOverloaded } = measured(name, reads, 1.5);
    expect(figures.p50Ms).toMatchObject({ reason: expect.stringContaining('overloaded') });
    for (const { perSecond, p50Ms } of load)
      if (perSecond > 1.25 * capacity) expect(hasValue(p50Ms)).toBe(false);
    const served = load.find(({ servedPerSecond }) => servedPerSecond)?.servedPerSecond;
    if (isOverloaded) expect((served ?? 0) / capacity).toBeCloseTo(1, 0.5);
    else expect(name).toBe('clients');
  },
);

test.each(cases)(
  'with %s and %d percent of reads, half of the capacity gives figures',
  (name, reads) => {
    const { figures, load, capacity } = measured(name, reads, 0.5);
    expect(numberOf(figures.p50Ms)).toBeLessThan(20);
    for (const { perSecond, p50Ms } of load)
      if (perSecond > 1.25 * capacity) expect(hasValue(p50Ms)).toBe(false);
  },
);

test('a hot shard limits the rate that is served, although the others keep up', () => {
  const { load } = rowOf('a', gateway(['s1', 's1', 's1', 's2', 's3']), { perSecond: 1600 });
  expect((load.at(-1)?.servedPerSecond ?? 0) / (500 / 0.6)).toBeCloseTo(1, 1);
});
