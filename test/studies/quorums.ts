/** Weighted voting (Gifford 1979) on three copies, in several spellings, and the formula of its latency. */
import { assign, emit, setup } from 'xstate';
import {
  type AnySystem,
  defineProcess,
  defineSystem,
  invariant,
  mark,
  needsAllNodes,
  send,
  write,
} from '../../src/index.ts';
import { regionalDistribution, regions } from '../../src/model/situation/latency.ts';

export interface Quorums {
  readonly GET: number;
  readonly PUT: number;
  readonly prefix?: string;
  /** The operations of each client. */
  readonly clients?: readonly (readonly ('GET' | 'PUT')[])[];
  readonly hasSettled?: boolean;
  /** Whether the copies treat a write like a read, without an fsync. */
  readonly isVolatile?: boolean;
  /** A timer of the client that does nothing. */
  readonly timerMs?: number;
}

const copy = setup({
  types: { events: {} as { type: 'GET' | 'PUT'; from: string; serial: number } },
  actions: { reply: emit(({ event }) => send(event.from, { type: 'OK', serial: event.serial })) },
}).createMachine({
  id: 'copy',
  on: { GET: { actions: 'reply' }, PUT: { actions: [emit(write('x', 'forced')), 'reply'] } },
});

export function quorums(options: Quorums): AnySystem {
  const { prefix = 's', clients = [['PUT', 'GET']], hasSettled, timerMs } = options;
  const copies = [1, 2, 3].map((at) => `${prefix}${at}`);
  const client = setup({
    types: {
      context: {} as { serial: number; missing: number },
      events: {} as { type: 'GET' | 'PUT' | 'OK'; serial?: number },
    },
  }).createMachine({
    id: 'client',
    context: { serial: 0, missing: 0 },
    initial: 'idle',
    states: {
      idle: { on: { GET: 'waiting', PUT: 'waiting' } },
      waiting: {
        after: timerMs === undefined ? {} : { [timerMs]: {} },
        entry: [
          assign(({ context, event }) => ({
            serial: context.serial + 1,
            missing: event.type === 'GET' ? options.GET : options.PUT,
          })),
          emit(({ context: { serial }, event: { type } }) =>
            send(copies, { type: options.isVolatile ? 'GET' : type, serial }),
          ),
        ],
        on: {
          OK: {
            guard: ({ context, event }) => event.serial === context.serial,
            actions: assign(({ context }) => ({ missing: context.missing - 1 })),
          },
        },
        always: {
          guard: ({ context }) => context.missing === 0,
          target: 'idle',
          actions: emit(mark('returned')),
        },
      },
    },
  });
  const system: AnySystem = defineSystem({
    name: 'quorums',
    nodes: () =>
      Object.fromEntries([
        ...copies.map((id) => [id, defineProcess({ machine: copy })]),
        ...clients.map((types, at) => [
          `${prefix}Client${at}`,
          defineProcess({ machine: client, operations: types.map((type) => ({ type })) }),
        ]),
      ]),
    properties: [invariant('true', () => true)],
  });
  if (!hasSettled) return system;
  return {
    ...system,
    settled: ({ all }) => all.every((one) => !one.in('waiting')),
    blocked: needsAllNodes,
  };
}

export function roundTripMs(a: string, b: string): number {
  const latency = regions({ a, b }, { scatter: false });
  const oneWay = (from: string, to: string) =>
    (regionalDistribution(latency, from, to) as { ms: number }).ms;
  return a === b ? 0 : oneWay('a', 'b') + oneWay('b', 'a');
}

/** A request waits for the farthest copy of its quorum, and a write for an fsync of 2 ms. Each region sends as many. */
export function medianMs(sizes: Quorums, names: readonly string[], readPercent: number): number {
  const all = names.flatMap((from) => {
    const tripsMs = names.map((to) => roundTripMs(from, to)).sort((a, b) => a - b);
    return Array.from({ length: 100 }, (_, at) =>
      at < readPercent ? Number(tripsMs[sizes.GET - 1]) : 2 + Number(tripsMs[sizes.PUT - 1]),
    );
  });
  return Number(all.sort((a, b) => a - b)[all.length / 2]);
}
