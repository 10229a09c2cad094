/** Histories of clients with several open operations, distinguished by their call ids. */
import { expect, test } from 'vitest';
import {
  type ClientHistory,
  emptyHistory,
  timedCalls,
  withMark,
} from '../../src/model/system/client-history.ts';

const historyOf = (...marks: readonly (readonly [name: string, call: string])[]): ClientHistory =>
  marks.reduce(
    (history, [name, call]) => withMark(history, { name, process: 'c', data: { call } }),
    emptyHistory,
  );

test('operations with call ids are ordered only by their responses, not by their client', () => {
  const timed = timedCalls(
    historyOf(['invoked', 'a'], ['invoked', 'b'], ['returned', 'b'], ['invoked', 'd']),
  );
  const byCall = new Map(timed.map((item) => [item.process, item]));
  expect(byCall.get('a')?.returned).toBeUndefined();
  expect(byCall.get('b')?.returned).toBeLessThan(byCall.get('d')?.invoked ?? 0);
  expect(timed).toHaveLength(3);
});

test('a retried operation is the same operation, until its first response', () => {
  const once = historyOf(['invoked', 'a'], ['invoked', 'b'], ['returned', 'b'], ['returned', 'a']);
  const repeated = historyOf(
    ['invoked', 'a'],
    ['invoked', 'b'],
    ['returned', 'b'],
    ['invoked', 'a'],
    ['returned', 'a'],
    ['invoked', 'a'],
    ['returned', 'a'],
  );
  expect(repeated).toEqual(once);
  expect(() => historyOf(['returned', 'a'])).toThrow('without a pending operation');
});
