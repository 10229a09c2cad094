/** A single master repairs any number of crashes, but none after its own. */
import { expect, test } from 'vitest';
import { type AnyEventObject, assign, createMachine, emit } from 'xstate';
import { type AnySystem, defineProcess, defineSystem, mark, send } from '../../src/index.ts';
import { rowOf, said } from './comparisons.ts';

const servers = ['s1', 's2', 's3'];

const server = createMachine({
  types: {} as { events: AnyEventObject },
  on: {
    PING: { actions: emit(({ event }) => send(event.from, { type: 'PONG' })) },
    ASK: { actions: emit(({ event }) => send(event.from, { type: 'OK' })) },
  },
});

const client = createMachine({
  types: {} as { context: { server: string }; events: AnyEventObject },
  context: { server: 's1' },
  initial: 'idle',
  on: { USE: { actions: assign({ server: ({ event }) => event.server }) } },
  states: {
    idle: { on: { PUT: 'waiting' } },
    waiting: {
      entry: emit(({ context }) => send(context.server, { type: 'ASK' })),
      after: { 250: { target: 'waiting', reenter: true } },
      on: { OK: { target: 'idle', actions: emit(mark('returned')) } },
    },
  },
});

/** After each period, the master tells the client the first server that has responded. */
function mastered(periodMs: number, domains: readonly string[]): AnySystem {
  const master = createMachine({
    types: {} as { context: { alive: string[] }; events: AnyEventObject },
    context: { alive: [] },
    initial: 'watching',
    on: {
      PONG: { actions: assign({ alive: ({ context, event }) => [...context.alive, event.from] }) },
    },
    states: {
      watching: {
        entry: [assign({ alive: [] }), emit(send(servers, { type: 'PING' }))],
        after: { [periodMs]: 'deciding' } as object,
      },
      deciding: {
        entry: emit(({ context }) =>
          send('c', { type: 'USE', server: context.alive.toSorted()[0] ?? 's1' }),
        ),
        always: 'watching',
      },
    },
  });
  return defineSystem({
    name: 'mastered',
    nodes: () => ({
      ...Object.fromEntries(servers.map((id) => [id, defineProcess({ machine: server })])),
      master: defineProcess({ machine: master }),
      c: defineProcess({ machine: client, operations: [{ type: 'PUT' }] }),
    }),
    benchmark: { faultDomains: () => domains.map((id) => [id]) },
  });
}

test.each([0, 1, 3])('one crash is survived, if the master is listed at place %d', (at) => {
  const { figures } = rowOf('a', mastered(1000, servers.toSpliced(at, 0, 'master')));
  expect(figures.survivedCrashes).toEqual({ value: 1, low: 1, high: 1 });
});

test('a count of 0 names a failure detector that outlasts the runs', () => {
  const system = mastered(30_000, [...servers, 'master']);
  expect(rowOf('a', system).figures.survivedCrashes).toMatchObject({
    value: 0,
    note: expect.stringMatching(/30,000\sms timer.*timeoutMs/),
  });
  const scaled = { ...system, benchmark: { timeoutMs: 1000 } };
  expect(rowOf('a', scaled).figures.survivedCrashes).toEqual({ value: 0, low: 0, high: 0 });
  expect(rowOf('a', system, { timeoutMs: 30_000 }).figures.survivedCrashes).toMatchObject({
    value: 1,
  });
});

test('a lead over a system that fails over without primaries says where its leader may be', () => {
  const slow = rowOf('slow', mastered(1000, servers), { p50Ms: 5, p99Ms: 5 });
  const withMedian = (ms: number) => ({ ...slow.figures, p50Ms: { value: ms, low: ms, high: ms } });
  const fast = { ...slow, system: 'fast', figures: withMedian(2) };
  expect(said('Latency', fast, { ...slow, figures: withMedian(12) })).toMatch(
    /^Lowest.*fast.*slow may elect a distant leader/,
  );
});
