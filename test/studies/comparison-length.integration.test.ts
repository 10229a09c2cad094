/** The length of the runs is printed, and a drift or `--requests` raises it. */
import { expect, test } from 'vitest';
import { type AnyEventObject, assign, emit, setup } from 'xstate';
import { defineProcess, defineSystem, mark, replicate, write } from '../../src/index.ts';
import type { MeasuredRow } from '../../src/studies/benchmark/columns.ts';
import { hasValue } from '../../src/studies/benchmark/figure.ts';
import { summaryOf } from '../../src/studies/benchmark/summary.ts';
import { deep } from '../sizes.ts';
import { numberOf, reading, rowOf, said, west } from './comparisons.ts';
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

deep.test.each([0, 30])(
  'at %d a second, runs are lengthened to meet what follows a count of requests',
  (perSecond) => {
    const [steady, changing] = [Infinity, 100].map((count) =>
      rowOf('a', ageing(count), { perSecond }),
    );
    expect([steady, changing].map((row) => numberOf(row?.figures.p50Ms))).toEqual([2, 4]);
    expect(steady?.latencyRuns.requests).toBeLessThan(200);
    expect(changing?.load.slice(0, 2).map(({ p50Ms }) => Math.round(numberOf(p50Ms)))).toEqual([
      4, 4,
    ]);
  },
);

test('a median that changes late in the long runs is withheld, and --requests reaches a later change', () => {
  const set = { perSecond: 30 };
  expect(rowOf('a', ageing(220), set).figures.p50Ms).toEqual({
    reason: 'no steady state in runs of 1,000 requests',
  });
  const mediansMs = [undefined, 4000].map((requests) =>
    numberOf(rowOf('a', ageing(400), set, { requests }).figures.p50Ms),
  );
  expect(mediansMs).toEqual([2, 4]);
});

/** The first read of a key takes an fsync, and later ones none. A write takes far longer. */
function caching(isCaching: boolean) {
  const machine = setup({
    types: {} as { context: { keys: number[] }; events: AnyEventObject },
    guards: { isHit: ({ context, event }) => context.keys.includes(event.key) },
    actions: {
      save: emit(write('x', 'forced')),
      keep: assign(({ context, event }) => ({
        keys: isCaching ? [...context.keys, event.key] : [],
      })),
      answer: emit(mark('returned')),
    },
  }).createMachine({
    context: { keys: [] },
    on: {
      PUT: { actions: [...Array<'save'>(50).fill('save'), 'answer'] },
      GET: [{ guard: 'isHit', actions: 'answer' }, { actions: ['save', 'keep', 'answer'] }],
    },
  });
  const operations = ['GET', 'PUT'].map((type) => ({ type, key: 0 }));
  const nodes = () => replicate('s', 3, () => defineProcess({ machine, operations }));
  return defineSystem({ name: 'caching', nodes, benchmark: { once: false } });
}

deep.test.each([
  [40, /^Lowest.*: cached, 0.00.ms against 2/],
  [2000, /not ranked, because the latency of cached falls.*--requests/],
])('a cache of %d equally likely keys is not taken for no cache', (keys, text) => {
  const mix = { ...reading(90), fields: { key: { kind: 'uniform', keys } } } as const;
  const [cached, plain] = [true, false].map((is) =>
    rowOf(is ? 'cached' : 'plain', caching(is), {}, { mix }),
  );
  expect(said('Latency', cached as MeasuredRow, plain as MeasuredRow)).toMatch(text);
  expect(plain?.trend).toBeUndefined();
});

test('an added fault does not make a cache lose for being cold', () => {
  const mix = { ...reading(100), fields: { key: { kind: 'uniform', keys: 200 } } } as const;
  const faults = [{ fault: 'duplication', probability: 0.1 }] as const;
  const rows = [true, false].map((is) =>
    rowOf(is ? 'cached' : 'plain', caching(is), {}, { mix, faults }),
  );
  expect(rows.map(({ trend }) => trend)).toEqual(['falls', undefined]);
  expect(said('Latency', ...rows)).toMatch(/not ranked, because the latency of cached falls/);
});

deep.test('a cache that is only overloaded while it is cold is not called so', () => {
  const mix = { ...reading(100), fields: { key: { kind: 'uniform', keys: 500 } } } as const;
  const rows = [true, false].map((is) => rowOf('a', caching(is), { perSecond: 4000 }, { mix }));
  expect(
    rows.map(({ figures }) => /overloaded|serves/.test(JSON.stringify(figures.p50Ms))),
  ).toEqual([false, true]);
});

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
    '5 × 1,500, 3 clients, 30 s; 200 × 1 request',
  );
});

deep.test.each([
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
  expect(long.trend).toBeUndefined();
  expect(long.requests).toBeGreaterThan(8 * brief.requests);
  const [{ p50Ms }, expected] = [brief.figures, numberOf(long.figures.p50Ms)];
  expect(hasValue(p50Ms) && p50Ms.low <= expected && expected <= p50Ms.high).toBe(true);
});
