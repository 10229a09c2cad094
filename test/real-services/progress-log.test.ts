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
  [true, 'INCR', 'done', 'done'],
  [false, 'update jobs set until = $1', '2030-01-01T00:00:01.5Z', '2030-01-01T00:00:05.5Z'],
  [false, 'update jobs set until = until + $1::interval', '5 s', '5 s'],
  [false, 'update jobs set attempts = attempts + 1', '', ''],
  [false, 'update jobs set attempts = attempts + $1', '1', '1'],
  [false, 'update jobs set attempts = $1', '10', '11'],
  [false, 'update jobs set "retryCount" = $1', '7', '8'],
  [false, 'update t set x = 1 where id = (select id from t limit 1) returning id', '', ''],
  [false, 'insert into locks values (1) on conflict (id) do update set at = now()', '', ''],
  [false, 'SET', 'seen 1893456000000', 'seen 1893456005000'],
])('a repetition is progress (%s): %s', (isProgress, text, first, second) => {
  const log = new ProgressLog();
  log.add(text, [first].flat(), ['done'], 1);
  log.add(text, [second].flat(), ['done'], 2);
  expect(log.since(1, ['done'])).toBe(isProgress ? text : undefined);
  expect(log.since(1, ['other'])).toBeUndefined();
});
