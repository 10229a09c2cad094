/** A retry storm ends its run, and is named. */
import { expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit, enqueueActions } from 'xstate';
import { send, write } from '../../src/index.ts';
import { placeClients } from '../../src/studies/benchmark/place-clients.ts';
import { stormGuard } from '../../src/studies/benchmark/retry-storm.ts';
import { timeRequests } from '../../src/studies/benchmark/time-requests.ts';
import { deep } from '../sizes.ts';
import { cluster } from './cluster.ts';
import { numberOf, rowOf, said, testbedOf } from './comparisons.ts';

test('a retry storm ends with its name in place of a figure', () => {
  const server = createMachine({
    types: {} as { events: AnyEventObject },
    on: {
      ASK: {
        actions: [
          emit(write('x', 'forced')),
          emit(({ event: { from, count } }) => send(from, { type: 'OK', count })),
        ],
      },
    },
  });
  const { load } = rowOf('a', cluster({ server, retryMs: 20 }));
  expect(load.at(-1)?.p50Ms).toEqual({ reason: expect.stringMatching(/^retry storm/) });
  expect(numberOf(load[0]?.p50Ms)).toBe(2);
  const faults = [{ fault: 'slow-disk', node: 's1', factor: 10 }] as const;
  const testbed = testbedOf(cluster({ server, retryMs: 25 }), { perSecond: 100 });
  const [placed = testbed] = placeClients(testbed, 20);
  expect(() => timeRequests(placed, 50, 1, faults)).toThrow(/^retry storm/);
});

deep.test('a retry storm that only the long run reaches costs the rank', () => {
  // The 400th write stalls the disk for two seconds, and the retries of 20 clients then exceed its capacity.
  const server = createMachine({
    types: {} as { context: { writes: number }; events: AnyEventObject },
    context: { writes: 0 },
    on: {
      ASK: {
        actions: enqueueActions(({ context: { writes }, event: { from, count }, enqueue }) => {
          for (let at = 0; at < (writes === 400 ? 300 : 1); at++)
            enqueue.emit(write('x', 'forced'));
          enqueue.emit(send(from, { type: 'OK', count }));
          enqueue.assign({ writes: writes + 1 });
        }),
      },
    },
  });
  const row = rowOf('a', cluster({ server, retryMs: 25 }), { perSecond: 15, fsyncMs: 6 });
  expect(said('Ranking', row)).toMatch(/not ranked.*retry storm/);
});

test('keepalives of a waiting client are no retry storm', () => {
  const request = { isWarmUp: false };
  const count = stormGuard(1, 1);
  const sendMany = (type: string) => () => Array.from({ length: 100 }, () => count(request, type));
  count(request, 'ACQUIRE');
  expect(sendMany('KEEPALIVE')).not.toThrow();
  expect(sendMany('ACQUIRE')).toThrow(/retry storm/);
});
