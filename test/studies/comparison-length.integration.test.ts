/** The length of the runs is printed, and `--requests` raises it. */
import { expect, test } from 'vitest';
import { assign, emit, setup } from 'xstate';
import { defineProcess, defineSystem, mark, replicate, write } from '../../src/index.ts';
import { hasValue } from '../../src/studies/benchmark/figure.ts';
import { summaryOf } from '../../src/studies/benchmark/summary.ts';
import { numberOf, reading, rowOf, west } from './comparisons.ts';
import { store } from './key-store.ts';

/** Each server has one fsync per request, and two once it has served so many. No timer announces that. */
function ageing(requests: number) {
  const machine = setup({ types: { context: {} as { served: number } } }).createMachine({
    context: { served: 0 },
    on: {
      PUT: [
        {
          guard: ({ context }) => context.served < requests,
          actions: [
            emit(write('x', 'forced')),
            assign(({ context }) => ({ served: context.served + 1 })),
            emit(mark('returned')),
          ],
        },
        {
          actions: [emit(write('x', 'forced')), emit(write('y', 'forced')), emit(mark('returned'))],
        },
      ],
    },
  });
  const nodes = () =>
    replicate('s', 3, () => defineProcess({ machine, operations: [{ type: 'PUT' }] }));
  return defineSystem({ name: 'ageing', nodes });
}

test.each([0, 30])(
  'at %d a second, longer runs meet what follows a count of requests',
  (perSecond) => {
    const [brief, long] = [undefined, 3000].map((requests) =>
      rowOf('a', ageing(200), { perSecond }, { requests }),
    );
    expect(brief?.latencyRuns.requests).toBeLessThan(200);
    expect([brief, long].map((row) => numberOf(row?.figures.p50Ms))).toEqual([2, 4]);
  },
);

test('the work under load comes from a run that is as long', () => {
  const fsyncsWith = (requests?: number) =>
    numberOf(rowOf('a', ageing(400), { perSecond: 30 }, { requests }).underLoad?.fsyncs);
  expect([fsyncsWith(), fsyncsWith(4000)]).toEqual([1, 2]);
});

test('the table has the runs, their requests and their time', () => {
  const loaded = rowOf('a', ageing(Infinity), { perSecond: 50 }, { requests: 1500 });
  const single = rowOf('b', store(['INSERT'], { quorum: 2 }), {}, { requests: 200 });
  const line = summaryOf([loaded, single]).find(([label]) => label?.includes('--requests'));
  expect(line?.slice(1).join('; ').replaceAll('\u00a0', ' ')).toBe(
    '5 × 1,500 requests, 30 s; 200 × 1 request',
  );
});

test.each([
  ['no load', ['PUT'], {}, {}],
  ['load', ['PUT'], { perSecond: 250 }, {}],
  ['single requests', ['INSERT'], { perSecond: 100 }, {}],
  ['a mix in regions', ['PUT', 'GET'], { regions: west, perSecond: 20 }, { mix: reading(80) }],
])('with %s, ten times the requests give the same median', (_, types, set, more) => {
  const system = store(types, { quorum: 2, disks: 3 });
  const brief = rowOf('a', system, set, more);
  const { count, requests } = brief.latencyRuns;
  const long = rowOf('a', system, set, {
    ...more,
    requests: 10 * (brief.isOnce ? count : requests),
  });
  expect(long.requests).toBeGreaterThan(9 * brief.requests);
  const [{ p50Ms }, expected] = [brief.figures, numberOf(long.figures.p50Ms)];
  expect(hasValue(p50Ms) && p50Ms.low <= expected && expected <= p50Ms.high).toBe(true);
});
