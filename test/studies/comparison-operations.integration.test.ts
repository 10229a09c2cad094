/** A read never stands in for a write, whatever the names and the order of the operations. */
import { expect, test } from 'vitest';
import { assign, emit, setup } from 'xstate';
import { type AnySystem, defineProcess, defineSystem, mark, send, write } from '../../src/index.ts';
import { numberOf, rowOf, said, west, winnerOf } from './comparisons.ts';

interface Options {
  /** The copies that a write waits for. A GET waits for one. */
  readonly quorum: number;
  readonly isDurable?: boolean;
  /** Whether the client gives up on a request, in place of waiting for ever. */
  readonly givesUp?: boolean;
}

/** Three copies of one key. An INSERT fails if the key exists. */
function store(types: readonly string[], { quorum, isDurable, givesUp }: Options): AnySystem {
  type Message = { type: string; from?: string; serial?: number };
  const reply = (type: string) =>
    emit(({ event }: { event: Message }) => send(event.from ?? '', { type, serial: event.serial }));
  const copy = setup({
    types: { events: {} as Message },
    actions: {
      accept: reply('OK') as never,
      refuse: reply('REFUSED') as never,
      save: isDurable ? emit(write('x', 'forced')) : assign({}),
    },
  }).createMachine({
    initial: 'absent',
    on: {
      GET: { actions: 'accept' },
      DELETE: { target: '.absent', actions: ['save', 'accept'] },
      '*': { actions: ['save', 'accept'] },
    },
    states: {
      absent: { on: { INSERT: { target: 'present', actions: ['save', 'accept'] } } },
      present: { on: { INSERT: { actions: 'refuse' } } },
    },
  });
  const copies = ['s1', 's2', 's3'];
  const client = setup({
    types: { context: {} as { serial: number; missing: number }, events: {} as Message },
    guards: { isCurrent: ({ context, event }) => event.serial === context.serial },
    actions: { fail: emit(mark('failed')) },
  }).createMachine({
    context: { serial: 0, missing: 0 },
    initial: 'idle',
    states: {
      idle: { on: Object.fromEntries(types.map((type) => [type, 'waiting'])) },
      waiting: {
        entry: [
          assign(({ context, event }) => ({
            serial: context.serial + 1,
            missing: event.type === 'GET' ? 1 : quorum,
          })),
          emit(({ context: { serial }, event: { type } }) => send(copies, { type, serial })),
        ],
        after: givesUp ? { 500: { target: 'idle', actions: 'fail' } } : {},
        on: {
          OK: {
            guard: 'isCurrent',
            actions: assign(({ context }) => ({ missing: context.missing - 1 })),
          },
          REFUSED: { guard: 'isCurrent', target: 'idle', actions: 'fail' },
        },
        always: {
          guard: ({ context }) => context.missing === 0,
          target: 'idle',
          actions: emit(mark('returned')),
        },
      },
    },
  });
  const operations = types.map((type) => ({ type }));
  const nodes = () =>
    Object.fromEntries([
      ...copies.map((id) => [id, defineProcess({ machine: copy })]),
      ['c1', defineProcess({ machine: client, operations })],
    ]);
  return defineSystem({ name: 'store', nodes });
}

const set = { regions: west };
const majority = store(['PUT'], { quorum: 2 });

test.each([
  [['GET', 'INSERT']],
  [['INSERT', 'GET']],
  [['INSERT', 'GET', 'DELETE']],
  [['GET', 'DELETE', 'INSERT']],
])('writing to all copies with %j is not ranked against a majority by its read', (types) => {
  const rows = [rowOf('all', store(types, { quorum: 3 }), set), rowOf('most', majority, set)];
  for (const topic of ['Latency', 'Outage'])
    expect(said(topic, ...rows)).not.toMatch(/^Lowest|^No clear/);
});

test('operations are not made in turn if one of them then always fails', () => {
  const row = rowOf('a', store(['INSERT', 'GET'], { quorum: 3 }));
  expect([row.operation, row.isOnce]).toEqual(['INSERT', true]);
});

test.each([
  [3, false, 0],
  [3, true, 0],
  [2, false, 1],
  [2, true, 1],
])(
  'in turn with reads, writes to %d copies (givesUp: %s) survive %d crashes',
  (quorum, givesUp, crashes) => {
    const system = store(['INSERT', 'GET', 'DELETE'], { quorum, givesUp, isDurable: true });
    const { cycle, figures } = rowOf('a', system);
    expect(cycle).toHaveLength(3);
    expect(numberOf(figures.survivedCrashes)).toBe(crashes);
    expect(Number.isFinite(numberOf(figures.crashOutageMs))).toBe(crashes > 0);
  },
);

test.each([
  [{ GET: 90, PUT: 10 }, undefined],
  [{ SET: 10, PUT: 10 }, 'most'],
])('with the weights %j, the winner of the mix is %s', (weights, winner) => {
  const mix = Object.entries(weights).map(([type, weight]) => ({ operation: { type }, weight }));
  const all = rowOf('all', store(['GET', 'SET'], { quorum: 3 }), set, { mix: { mix } });
  expect(winnerOf(all, rowOf('most', majority, set, { mix: { mix } }))).toBe(winner);
});
