import { expect, test } from 'vitest';
import { applicationRows } from '../../src/reports/explanation/application-rows.ts';

test('a row keeps the whole of a statement that is too long for the terminal', () => {
  const long = `update orders set ${'abcdefghij'
    .split('')
    .map((name) => `${name}_column = 1`)
    .join(', ')}`;
  const statements = [long, 'delete from orders'].map((statement) => ({
    client: 'shop',
    session: 1,
    statement,
    result: '1 row',
    commitMs: 0,
  }));
  const [cut, whole] = applicationRows([
    { decision: { type: 'durable', node: 'db' }, effects: [], statements },
  ]);
  expect(cut?.sentence).toMatch(/^.{77}… → 1 row$/);
  expect(cut?.fullSentence).toBe(`shop #1: ${long} → 1 row`);
  expect(whole).toEqual({ steps: [0], sentence: 'shop #1: delete from orders → 1 row' });
});

test('a step that logs many lines leaves room for earlier steps, and colours are removed', () => {
  const logging = (lines: readonly string[]) => ({
    decision: { type: 'durable', node: 'shop' } as const,
    effects: lines.map((data) => ({ type: 'mark', process: 'shop', name: 'log', data }) as const),
  });
  const dump = Array.from({ length: 100 }, (_, index) => `line ${index}`);
  expect(
    applicationRows([logging(['\u001b[32mearlier\u001b[39m']), logging(dump)]).slice(0, 2),
  ).toMatchObject([{ sentence: 'shop logs: earlier' }, { sentence: 'shop logs: line 0' }]);
});

test.each([
  ['begin', false],
  ['rollback', false],
  ['begin; delete from orders', true],
  ['rollback to a; delete from orders', true],
])('whether "%s" gets a row: %s', (statement, isShown) => {
  const statements = [{ client: 'shop', session: 1, statement, result: '1 row', commitMs: 0 }];
  const entry = { decision: { type: 'durable', node: 'db' }, effects: [], statements } as const;
  expect(applicationRows([entry], ['orders'])).toHaveLength(Number(isShown));
});
