/** Reliable broadcast differs from best-effort broadcast only if the sender crashes between two messages (Cachin, Guerraoui and Rodrigues, chapter 3). */
import { expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit } from 'xstate';
import { defineProcess, defineSystem, mark, send, write } from '../../src/index.ts';
import { numberOf, rowOf, said, west } from './comparisons.ts';

const ids = ['p1', 'p2', 'p3', 'p4'];

/** A lazy receiver relays the message only if the sender has not confirmed within a timeout that all have it. */
function broadcast(kind: 'best-effort' | 'eager' | 'lazy', senders = ['p1']) {
  const processOf = (self: string) => {
    const others = ids.filter((id) => id !== self);
    const relay = emit(send(others, { type: 'DATA' }));
    const confirm = kind === 'lazy' ? [emit(send(others, { type: 'STABLE' }))] : [];
    const machine = createMachine({
      types: {} as { events: AnyEventObject },
      initial: 'idle',
      states: {
        idle: {
          on: {
            SEND: { target: 'delivered', actions: [relay, ...confirm, emit(mark('returned'))] },
            DATA: {
              target: kind === 'lazy' ? 'watching' : 'delivered',
              actions: kind === 'eager' ? [relay] : [],
            },
          },
        },
        watching: {
          on: { STABLE: 'delivered' },
          after: { 1000: { target: 'delivered', actions: relay } },
        },
        delivered: {},
      },
    } as object);
    return defineProcess({ machine, operations: senders.includes(self) ? [{ type: 'SEND' }] : [] });
  };
  return defineSystem({
    name: 'broadcast',
    nodes: () => Object.fromEntries(ids.map((id) => [id, processOf(id)])),
    settled: ({ all }) => new Set(all.filter(({ up }) => up).map((one) => one.in('idle'))).size < 2,
    benchmark: { sites: () => ids.map((id) => [id]), timeoutMs: 1000 },
  });
}

const figuresOf = (kind: 'best-effort' | 'eager') =>
  rowOf('a', broadcast(kind), { nodes: 4 }).figures;

test('best-effort broadcast survives no crash', () => {
  expect(figuresOf('best-effort')).toMatchObject({
    survivedCrashes: { value: 0 },
    crashSettledMs: { note: expect.stringContaining('p1 crashed after a send') },
  });
});

test('eager broadcast survives all crashes but the last', () => {
  expect(figuresOf('eager').survivedCrashes).toMatchObject({ value: 3, note: 'if together' });
});

test('no majority decides on a message that it never gets', () => {
  expect(figuresOf('best-effort').partitionSettledMs).toMatchObject({
    reason: expect.stringMatching(/^blocks/),
  });
});

const regions = [...west, 'ap-northeast-1'];
const fromRegions = (name: string, senders: string[]) =>
  rowOf(name, broadcast('eager', senders), { nodes: 4, regions });

test('the only sender is in the first site, whatever its name', () => {
  const [first, third] = ['p1', 'p3'].map((sender) => {
    const { benchmark: _, ...system } = broadcast('eager', [sender]);
    return rowOf(sender, system, { nodes: 4, regions }).figures;
  });
  expect(numberOf(third?.crashSettledMs)).toBeCloseTo(numberOf(first?.crashSettledMs), -1);
  expect(third?.partitionSettledMs).toHaveProperty(
    'reason',
    Object(first?.partitionSettledMs).reason,
  );
});

test.each([
  [['p1'], ids],
  [['p1', 'p2'], ids],
  [
    ['p1', 'p2'],
    ['p3', 'p4'],
  ],
])('a protocol with the senders %j does not beat itself with %j', (some, others) => {
  const [a, b] = [fromRegions('a', some), fromRegions('b', others)];
  expect(numberOf(b.figures.crashSettledMs)).toBeGreaterThan(
    1.1 * numberOf(a.figures.crashSettledMs),
  );
  expect(said('Outage', a, b)).toMatch(/is not ranked/);
});

test('lazy broadcast needs a timeout after a crash within its broadcast, and ties no eager one', () => {
  const lazy = rowOf('lazy', broadcast('lazy'), { nodes: 4 });
  const eager = rowOf('eager', broadcast('eager'), { nodes: 4 });
  expect(lazy.longestSettledMs).toBeCloseTo(1000, -1);
  expect(eager.longestSettledMs).toBeLessThan(10);
  expect(said('Outage', lazy, eager)).toMatch(/not ranked, because lazy takes up to 1,00\d\sms/);
});

/** The sender greets, logs a record, and sends to all; nobody relays. */
function logging(record: string) {
  const others = ids.slice(1, 3);
  const sender = createMachine({
    entry: emit(send(others, { type: 'HELLO' })),
    on: {
      SEND: {
        actions: [
          emit(write(record, 'forced')),
          emit(send(others, { type: 'DATA' })),
          emit(mark('returned')),
        ],
      },
    },
  } as object);
  const receiver = createMachine({
    initial: 'idle',
    states: { idle: { on: { DATA: 'delivered' } }, delivered: {} },
  });
  return defineSystem({
    name: 'logging',
    nodes: () => ({
      p1: defineProcess({ machine: sender, operations: [{ type: 'SEND' }] }),
      ...Object.fromEntries(others.map((id) => [id, defineProcess({ machine: receiver })])),
    }),
    settled: ({ all }) =>
      new Set(all.filter(({ up, node }) => up && node !== 'p1').map((one) => one.in('idle'))).size <
      2,
    benchmark: { once: true, sites: () => ids.slice(0, 3).map((id) => [id]) },
  });
}

test.each(['DATA', 'ENTRY'])('a sender that logs %s first survives no crash either', (record) => {
  expect(numberOf(rowOf('a', logging(record)).figures.survivedCrashes)).toBe(0);
});
