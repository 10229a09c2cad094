/** If servers take the requests and forward them, no figure depends on the name of their primary. */
import { describe, expect, test } from 'vitest';
import { type AnyEventObject, assign, createMachine, emit } from 'xstate';
import { defineProcess, defineSystem, mark, send, write } from '../../src/index.ts';
import { deep } from '../sizes.ts';
import { cluster } from './cluster.ts';
import { numberOf, rowOf, said, west } from './comparisons.ts';

/** A server asks the first of the primaries that it knows, and the next after each timeout. */
function peers(
  known: readonly string[],
  once: boolean,
  exceptions: Record<string, readonly string[]> = {},
) {
  const machineOf = (primaries: readonly string[]) =>
    createMachine({
      types: {} as { context: { at: number }; events: AnyEventObject },
      context: { at: 0 },
      initial: 'idle',
      on: {
        ASK: {
          actions: [
            emit(write('x', 'forced')),
            emit(({ event }) => send(event.from, { type: 'OK' })),
          ],
        },
      },
      states: {
        idle: { on: { PUT: 'waiting' } },
        waiting: {
          entry: emit(({ context }) =>
            send(primaries.slice(context.at, context.at + 1), { type: 'ASK' }),
          ),
          after: {
            1000: {
              target: 'waiting',
              reenter: true,
              actions: assign({ at: ({ context }) => (context.at + 1) % primaries.length }),
            },
          },
          on: { OK: { target: 'idle', actions: emit(mark('returned')) } },
        },
      },
    });
  return defineSystem({
    name: 'peers',
    nodes: () =>
      Object.fromEntries(
        ['s1', 's2', 's3'].map((id) => [
          id,
          defineProcess({
            machine: machineOf(exceptions[id] ?? known),
            operations: [{ type: 'PUT' }],
          }),
        ]),
      ),
    settled: ({ all }) => all.every((one) => !one.in('waiting')),
    benchmark: { once, timeoutMs: 1000, sites: () => [['s1'], ['s2'], ['s3']] },
  });
}

describe.each(['s1', 's2', 's3'])('with the primary %s', (primary) => {
  test.each([true, false])(
    'a write takes one fsync, and no crash is survived (once: %s)',
    (once) => {
      const { p50Ms, survivedCrashes } = rowOf('a', peers([primary], once)).figures;
      expect([p50Ms, survivedCrashes].map(numberOf)).toEqual([2, 0]);
    },
  );

  test('a single request waits one timeout for the successor', () => {
    const successor = primary === 's2' ? 's3' : 's2';
    const { crashSettledMs } = rowOf('a', peers([primary, successor], true)).figures;
    expect(numberOf(crashSettledMs) / 1000).toBeCloseTo(1, 1);
  });
});

describe.each([
  ['s2', 's3'],
  ['s3', 's2'],
])('with %s beside s1, and %s as the third', (second, third) => {
  test.each([true, false])('a peer that knows no successor blocks (once: %s)', (once) => {
    const { figures } = rowOf('a', peers(['s1', second], once, { [third]: ['s1'] }));
    expect(figures[once ? 'crashSettledMs' : 'crashOutageMs']).not.toHaveProperty('value');
    expect(numberOf(figures.survivedCrashes)).toBe(0);
  });

  test('either of two replicas is first, if s1 forwards', () => {
    const system = peers([second], false, { [third]: [third] });
    expect(numberOf(rowOf('a', system).figures.p50Ms)).toBe(2);
  });

  test('no majority decides without its primary', () => {
    expect(rowOf('a', peers([second], true)).figures.partitionSettledMs).toMatchObject({
      reason: expect.stringMatching(/^blocks/),
    });
  });
});

deep.test('an outage ends when one of the backups that refuse requests takes over', () => {
  const machineOf = (rank: number) =>
    createMachine({
      initial: rank === 0 ? 'primary' : 'backup',
      states: {
        backup: {
          after: { [rank * 1000]: 'primary' } as object,
          on: { BEAT: { target: 'backup', reenter: true }, PUT: { actions: emit(mark('failed')) } },
        },
        primary: {
          entry: emit(send(['s2', 's3'], { type: 'BEAT' })),
          after: { 100: { target: 'primary', reenter: true } },
          on: { PUT: { actions: [emit(write('x', 'forced')), emit(mark('returned'))] } },
        },
      },
    });
  const ids = ['s1', 's2', 's3'];
  const system = defineSystem({
    name: 'standbys',
    nodes: () =>
      Object.fromEntries(
        ids.map((id, rank) => [
          id,
          defineProcess({ machine: machineOf(rank), operations: [{ type: 'PUT' }] }),
        ]),
      ),
    benchmark: { timeoutMs: 1000, sites: () => ids.map((id) => [id]) },
  });
  expect(numberOf(rowOf('a', system).figures.crashOutageMs) / 1000).toBeCloseTo(1, 0);
});

test('the latency of another region loses no outage', () => {
  const row = rowOf('client', cluster({ route: ({ retries }) => retries % 3, retryMs: 100 }), {
    regions: west,
  });
  const masked = {
    ...row,
    waits: { crash: [[]], partition: [[]] },
    crashTimers: { any: false, client: false },
  };
  const withOutage = (ms: number) => ({
    ...row.figures,
    crashOutageMs: { value: ms, low: ms, high: ms },
  });
  const peer = {
    ...masked,
    system: 'peer',
    caller: 's1',
    askedServers: ['s1', 's2', 's3'],
    figures: withOutage(141),
  };
  expect(said('Outage', { ...masked, figures: withOutage(62) }, peer)).toMatch(
    /not ranked.* at other servers/,
  );
});
