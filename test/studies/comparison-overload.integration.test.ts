/** A load above the limit of a disk gets no latency, whatever blurs the growth of its backlog. */
import { expect, test } from 'vitest';
import { type AnyEventObject, createMachine, enqueueActions } from 'xstate';
import { send, write } from '../../src/index.ts';
import { hasValue } from '../../src/studies/benchmark/figure.ts';
import { deep, deepSampled } from '../sizes.ts';
import { cluster } from './cluster.ts';
import { rowOf } from './comparisons.ts';

/** s1 coordinates. s2 makes one fsync before the response and one after it, so it serves 250 requests a second. */
const twoPhases = createMachine({
  types: {} as { events: AnyEventObject },
  on: {
    '*': {
      actions: enqueueActions(({ event: { type, from, client = from, count }, enqueue }) => {
        if (type === 'ASK') enqueue.emit(send('s2', { type: 'PREPARE', client, count }));
        if (type === 'PREPARE' || type === 'COMMIT') enqueue.emit(write(type, 'forced'));
        if (type === 'PREPARE') enqueue.emit(send('s1', { type: 'YES', client, count }));
        if (type !== 'YES') return;
        enqueue.emit(write('decision', 'forced'));
        enqueue.emit(send('s2', { type: 'COMMIT' }));
        enqueue.emit(send(client, { type: 'OK', count }));
      }),
    },
  },
});

test.each(deepSampled([{}, { p50Ms: 1, p99Ms: 1 }, { lossPercent: 5 }], 2))(
  'in %j, the chart has no latency above the capacity, and the served rate covers it',
  (set) => {
    const system = cluster({ server: twoPhases, ...('lossPercent' in set && { retryMs: 500 }) });
    for (const seed of [1, 2]) {
      const { load } = rowOf('a', system, set, { seed });
      const above = load.filter(({ perSecond }) => perSecond > 280);
      expect(above.length).toBeGreaterThan(0);
      for (const { p50Ms } of above) {
        const [, rate] = /serves \D*(\d+)/.exec(hasValue(p50Ms) ? '' : p50Ms.reason) ?? [];
        expect(Number(rate)).toBeLessThan(1.1 * 250);
      }
    }
  },
);

deep.test.each([1, 2])('with the seed %d, an added fault hides no slight overload', (seed) => {
  const faults = [{ fault: 'slow', node: 's1', handlingMs: 0.1 }] as const;
  const system = cluster({ server: twoPhases, retryMs: 500 });
  const { figures } = rowOf('a', system, { lossPercent: 1, perSecond: 265 }, { faults, seed });
  expect(figures.p50Ms).not.toHaveProperty('value');
});
