import { expect, test } from 'vitest';
import { ProgressLog } from '../../src/real-services/progress-log.ts';

test.each([
  [true, 'update jobs set done = done + 1', '', ''],
  [true, 'UPDATE "Job" SET "done" = ("public"."Job"."done" + $1)', '1', '1'],
  [true, 'update jobs set cursor = $1', '7', '8'],
  [true, 'update t set x = 1 where id in (select id from t where x = 0 limit 9)', '', ''],
  [true, 'insert into pages default values', '', ''],
  [true, 'update jobs set cursor = $1, attempts = 0', '7', '8'],
  [true, 'update jobs set done = done + 1, "retryCount" = $1', '1', '1'],
  [true, 'update jobs set done = done + 1, failures = failures + $1', '0', '0'],
  [true, 'update jobs set step = step + 1, attempts = attempts + 1', '', ''],
  [true, 'update jobs set cursor = $1, attempts = attempts + 1', '7', '8'],
  [true, 'update outbox set sent = true, attempts = attempts + 1 where "id" = $1', 'a', 'b'],
  [false, 'update jobs set attempts = attempts + 1, version = version + 1 where id = 7', '', ''],
  [false, 'update jobs set attempts = attempts + 1, error = $1', 'request a', 'request b'],
  [false, 'update jobs set attempts = attempts + 1, due = $1', '1893456000000', '1893456005000'],
  [true, 'UPDATE "outbox" SET "attempts" = "attempts" + 1 WHERE "id" IN ($1)', '7', '8'],
  [true, 'update outbox set attempts = attempts + 1 where event_id = $1 and not sent', 'a', 'b'],
  [true, 'delete from jobs where id in (select id from jobs where attempts = 3 limit 1)', '', ''],
  [true, 'HSET', ['job', 'cursor', '7', 'attempts', '0'], ['job', 'cursor', '8', 'attempts', '0']],
  [false, 'HSET', ['job', 'attempts', '7'], ['job', 'attempts', '8']],
  [false, 'HINCRBY', ['job', 'attempts', '1'], ['job', 'attempts', '1']],
  [false, 'update jobs set done = done + $1, failures = failures + 1', '0', '0'],
  [false, 'update jobs set attempts = attempts + 1, last_error = $1', 'id=a', 'id=b'],
  [true, 'update outbox set sent = true where id = $1', '1893456000000', '1893456005000'],
  [false, 'update jobs set tries = tries + 1, run_at = now() + $1::interval', '2 s', '4 s'],
  [true, 'select process_next()', '', ''],
  [false, 'select attempts from jobs where id = 1', '', ''],
  [true, 'call process_batch(10)', '', ''],
  [true, 'with m as (delete from t returning *) insert into t_old select * from m', '', ''],
  [false, 'with m as (delete from t returning *) insert into t select * from m', '', ''],
  [true, 'update t set tries = tries + 1, last_at = $1', '2029-01-01 00:00', '2029-01-01 01:00'],
  [false, 'SET', ['job:1:attempts', '7'], ['job:1:attempts', '8']],
  [false, 'HINCRBY', ['job:attempts', '7', '1'], ['job:attempts', '7', '1']],
  [true, 'HINCRBY', ['job:attempts', '7', '1'], ['job:attempts', '8', '1']],
  [true, 'SET', ['migrate:attempts:cursor', '7'], ['migrate:attempts:cursor', '8']],
  [true, 'INCR', 'done', 'done'],
  [false, 'update jobs set until = $1', '2030-01-01T00:00:01.5Z', '2030-01-01T00:00:05.5Z'],
  [false, 'update jobs set until = until + $1::interval', '5 s', '5 s'],
  [false, 'update jobs set attempts = attempts + 1', '', ''],
  [false, 'update jobs set attempts = attempts + $1', '1', '1'],
  [false, 'update jobs set attempts = $1', '10', '11'],
  [false, 'update jobs set "retryCount" = $1', '7', '8'],
  [true, 'update outbox set attempts = attempts + 1 where stream = 1 and version = $1', '7', '8'],
  [false, 'update t set tries = tries + 1, version = $1 + 1 where version = $1', '7', '8'],
  [true, 'update jobs set synced = $1', '2029-01-01T00:00:00Z', '2029-01-01T01:00:00Z'],
  [true, 'SET', ['job:retry_payments', '7'], ['job:retry_payments', '8']],
  [true, 'INCRBY', ['job:retry_payments', '5'], ['job:retry_payments', '5']],
  [true, 'with n as (select min(id) from t) update t set x = 1 from n where id = min', '', ''],
  [false, 'SET', '1893450000 1893456000', '1893450000 1893456005'],
  [false, 'insert into locks values (1) on conflict (id) do update set at = now()', '', ''],
  [false, 'SET', 'seen 1893456000000', 'seen 1893456005000'],
])('a repetition is progress (%s): %s', (isProgress, text, first, second) => {
  const log = new ProgressLog();
  log.add({ text, values: [first].flat() }, ['done'], 0);
  log.add({ text, values: [second].flat() }, ['done'], 5000);
  expect(log.since(1, ['done'])).toBe(isProgress ? text : undefined);
  expect(log.since(1, ['other'])).toBeUndefined();
});

/** Whether a write in each second still counts as progress after nine minutes. */
function keepsAdvancing(writeAt: (second: number) => Parameters<ProgressLog['add']>[0]): boolean {
  const log = new ProgressLog();
  for (let second = 0; second < 600; second++) log.add(writeAt(second), ['done'], 1000 * second);
  return log.since(540_000, ['done']) !== undefined;
}

test.each([
  ['long ids', true, (second: number) => `{${1700000000000000000n + BigInt(second)}}`],
  ['a slow cursor', true, (second: number) => new Date(1.8e12 + 10 * second).toISOString()],
  ['a lease with jitter', false, (second: number) => 1.9e12 + 1000 * (second + (second % 29))],
  ['a heartbeat in microseconds', false, (second: number) => 1.9e15 + 1e6 * second],
  ['a heartbeat beside its start', false, (second: number) => [1.9e9, 1.9e9 + second].join()],
])('writing %s is progress: %s', (_, isProgress, valueAt) => {
  const text = 'update t set x = $1';
  expect(keepsAdvancing((second) => ({ text, values: [valueAt(second)] }))).toBe(isProgress);
});

test.each([
  ['new rows', true, (second: number) => ({ id: `${second}`, attempts: '1' })],
  ['one row', false, (second: number) => ({ id: '1', attempts: `${second}` })],
  ['one row, with only its id', false, () => ({ id: '1' })],
  ['rows that it does not show', true, () => ({ campaign_id: '10' })],
])('a claim of %s is progress: %s', (_, isProgress, rowAt) => {
  const claim = (second: number) => ({
    text: 'update t set attempts = attempts + 1 where id = (select id from t limit 1) returning *',
    values: [],
    returned: [Object.entries(rowAt(second))],
  });
  expect(keepsAdvancing(claim)).toBe(isProgress);
});
