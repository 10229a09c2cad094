/** A server that takes the requests itself is measured like one with a client beside it, also while a fault stops it. */
import { expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit } from 'xstate';
import { type AnySystem, defineProcess, defineSystem, mark, send } from '../../src/index.ts';
import type { Schedule } from '../../src/model/situation/faults.ts';
import { benchmarkSizes } from '../../src/studies/benchmark/budget.ts';
import { measureRequests } from '../../src/studies/benchmark/measure-requests.ts';
import { numberOf, testbedOf } from './comparisons.ts';

const backup = createMachine({
  types: {} as { events: AnyEventObject },
  on: { APPEND: { actions: emit(({ event }) => send(event.from, { type: 'ACK' })) } },
});
const primary = createMachine({
  initial: 'idle',
  states: {
    idle: { on: { PUT: { target: 'waiting', actions: emit(send('s2', { type: 'APPEND' })) } } },
    waiting: { on: { ACK: { target: 'idle', actions: emit(mark('returned')) } } },
  },
});
const system: AnySystem = defineSystem({
  name: 'primary',
  nodes: () => ({
    s1: defineProcess({ machine: primary, operations: [{ type: 'PUT' }] }),
    s2: defineProcess({ machine: backup }),
    s3: defineProcess({ machine: backup }),
  }),
  primaries: () => ['s1'],
});

const latencyOf = (faults: Schedule, perSecond = 0) =>
  measureRequests(
    testbedOf(system, { p50Ms: 1, p99Ms: 1, perSecond }),
    benchmarkSizes.quick.point,
    faults,
  );

test.each([0, 1])('at %d per second, a request waits until a slow server takes it', (perSecond) => {
  const latency = latencyOf([{ fault: 'slow', node: 's1', handlingMs: 5 }], perSecond);
  // The server handles the request and the acknowledgement, with a round trip between them.
  expect(numberOf(latency.percentile(0.5))).toBe(5 + 2 + 5);
});

test.each([0, 200])(
  'a server that crashes after %d ms leaves a request in each run unanswered',
  (atMs) => {
    const latency = latencyOf([{ fault: 'crash', node: 's1', atMs }]);
    expect(latency.unanswered).toBe(3);
    expect(latency.areFaultsInert()).toBe(false);
    expect(JSON.stringify(latency.abortRate())).toMatch(/\d requests get no response/);
  },
);
