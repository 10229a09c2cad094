import { expect, test } from 'vitest';
import { isBackground, kindOf } from '../../src/real-services/background.ts';
import { ProgressLog } from '../../src/real-services/progress-log.ts';

const epochMs = Date.UTC(2030, 0, 1);
const iso = (seconds: number) => new Date(epochMs + 1000 * seconds).toISOString();
const doublings = (seconds: number) => Math.ceil(Math.log2(seconds + 1));
const rows = (rowAt: (id: number) => object, length = 1000) =>
  Array.from({ length }, (_, id) => ({ id, ...rowAt(id) }));

/** The data of a store after its commit in the second `s`. */
type Data = (s: number) => unknown;

/** `storeAt` gives the tables or keys by name. */
function logOf(
  storeAt: (s: number) => object,
  seconds: number,
  writeAt = (_: number): object => ({ statement: 'tick' }),
) {
  const contentsAfter = (histories: string[]) =>
    histories.map((s) => Object.entries(storeAt(Number(s))));
  const node = {
    name: 'db',
    kind: 'command' in writeAt(0) ? 'redis' : 'postgres',
    executor: { contentsAfter },
  } as never;
  const log = new ProgressLog();
  for (let s = 0; s < seconds; s++) {
    const output = { actions: [], wakeAt: null, writes: Object.keys(storeAt(s)) };
    log.record(node, String(s), { now: 1000 * s, events: [] }, output, [writeAt(s)]);
  }
  return log;
}

function advancing(dataAt: Data, seconds = 600, name = 't') {
  const log = logOf((s) => ({ [name]: dataAt(s) }), seconds + 100);
  return log.advancingData({ from: 0, until: 1000 * seconds, epochMs }, {}, () => true);
}

test.each<[string, string, Data]>([
  ['a counter', 'done', (s) => ({ attempts: s, done: s })],
  ['a version', 'version', (s) => ({ attempts: s, version: s })],
  ['a count of errors', 'error', (s) => ({ error: s })],
  ['a rare step beside a heartbeat', 'page', (s) => ({ seen: iso(s), page: Math.floor(s / 130) })],
  ['a long id', 'last', (s) => ({ last: `${1893456000000000000n + BigInt(s)}` })],
  ['a long number in JSON', 'last', (s) => `{"last":${10n ** 25n + BigInt(s)}}`],
  ['a cursor in the past', 'cursor_at', (s) => ({ attempts: s, cursor_at: iso(s - 1e6) })],
  ['a cursor in the future', 'cursor_at', (s) => ({ cursor_at: iso(86_400 * s) })],
  ['a slow cursor', 'cursor_at', (s) => ({ cursor_at: iso(1e6 + s / 100) })],
  ['a date', 'day_at', (s) => ({ attempts: s, day_at: iso(86_400 * s).slice(0, 10) })],
  ['a cursor in JSON', 'page', (s) => JSON.stringify({ attempts: s, page: s })],
  ['an item that is cleared after each step', 'item', (s) => ({ item: s % 2 ? s : null })],
  ['new rows', 'id', (s) => rows(() => ({}), s)],
  ['fewer rows', 'id', (s) => rows(() => ({}), 1000 - s)],
  ['a log of times', 'at', (s) => Array.from({ length: s }, (_, at) => ({ at: iso(at) }))],
  ['flags under a common heartbeat', 'sent', (s) => rows((id) => ({ seen: iso(s), sent: id < s }))],
  ['one attempt for each row', 'attempts', (s) => rows((id) => ({ attempts: Number(id < s) }))],
  ['a refresh of each row', 'at', (s) => rows((id) => ({ at: iso(id < s ? id : 0) }))],
])('progress is shown by %s', (_, field, dataAt) => {
  expect(advancing(dataAt)).toBe(`db: t.${field}`);
});

test.each<[string, Data]>([
  ['a heartbeat', (s) => ({ started: iso(0), seen: iso(s), local: iso(s).slice(0, -1) })],
  ['a heartbeat as a number', (s) => ({ s: epochMs / 1000 + s, us: 1000 * epochMs + 1e6 * s })],
  ['a long lease with jitter', (s) => ({ until: iso(3600 + s + (s % 29)), lock_token: `t${s}` })],
  ['a retry', (s) => ({ retryCount: s, last_error: `request ${s}` })],
  ['a retry in JSON with many digits', (s) => JSON.stringify({ id: '1'.repeat(20), tries: s })],
  ['a growing backoff', (s) => ({ attempts: s, run_at: iso(1.1 * s) })],
  ['an exponential backoff', (s) => ({ attempts: doublings(s), run_at: iso(2 ** doublings(s)) })],
  ['the phases of a retry', (s) => ({ status: ['new', 'active', 'failed'][s % 3] })],
  ['a row that is put back', (s) => rows(() => ({ tries: s }), s % 2)],
  ['a few rows that take turns', (s) => rows((id) => ({ active: id === s % 20 }), 20)],
  ['one poison row among many', (s) => rows((id) => ({ attempts: id === 7 ? s : 0 }))],
  ['work that has ended long ago', (s) => ({ seen: iso(s), done: Math.min(s, 400) })],
])('no progress is shown by %s, wherever the period ends', (_, dataAt) => {
  for (let seconds = 600; seconds < 606; seconds++)
    expect(advancing(dataAt, seconds)).toBeUndefined();
});

test.each([
  ['job:1:attempts', false],
  ['attempts:7', false],
  ['job:retry_payments', true],
  ['migrate:attempts:cursor', true],
])('a counter in the key %s is progress: %s', (key, isProgress) => {
  expect(advancing(String, 600, key) !== undefined).toBe(isProgress);
});

test('a new token of a lock is no progress', () => {
  expect(advancing((s) => `token${s}`, 600, 'lock:sweeper')).toBeUndefined();
});

test('a table that cannot be read may have advanced', () => {
  expect(advancing(() => null)).toMatch(/^db: t, .*too large/);
});

test.each([
  ['audit:17', 'audit:204', true],
  ['a-1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed', 'a-9b1deb4d-3b7d-4bad-9123-2b0d7b3dcb6d', true],
  ['job:17', 'job:cursor', false],
  ['audit:x7:data', 'audit:wzq:data', true],
  ['heartbeat', 'rebuild:page', false],
  ['heartbeat-1', 'rebuild_7', false],
  ['job:1', 'job:1:cursor', false],
])('a background job that writes %s also writes %s: %s', (known, other, isSameKind) => {
  const background = logOf((s) => ({ [known]: s }), 10).changesSince(0, epochMs);
  expect(isBackground(background, 'db', kindOf(other), [])).toBe(isSameKind);
});

const letters = (s: number) =>
  String(s).replaceAll(/\d/g, (digit) => 'klmnopqrst'.charAt(Number(digit)));

test.each<[string, (s: number, page: number) => object]>([
  ['another field', (s, page) => ({ worker: { ticks: s, page } })],
  ['a field of one JSON text', (s, page) => ({ worker: JSON.stringify({ ticks: s, page }) })],
  ['another row of the column', (s, page) => ({ t: [{ value: s }, { value: -page }] })],
  ['one of many counters', (s, page) => ({ t: rows((id) => ({ value: id ? s : -page }), 30) })],
  ['a key beside a capped log', (s, page) => ({ t: rows(() => ({}), s).slice(-200), page })],
  ['a row beside a heartbeat', (s, page) => ({ t: [{ value: iso(s) }, { value: page }] })],
  ['a key with another number', (s, page) => ({ 'count:1': s, 'count:2': page })],
  ['a named key beside numbered ones', (s, page) => ({ [`job:${s}`]: s, 'job:cursor': page })],
  ['a key beside random ones', (s, page) => ({ [`log:x${s > 590 ? letters(s) : s}`]: s, page })],
  [
    'other events of a log',
    (s, page) => ({ t: rows((id) => ({ type: id < page ? 'page' : 'tick' }), s + page) }),
  ],
])('a background job does not hide a recovery in %s', (_, storeAt) => {
  const background = logOf((s) => storeAt(s, 0), 100).changesSince(60_000, epochMs);
  const advances = (pagesPerSecond: number) =>
    logOf((s) => storeAt(s, s * pagesPerSecond), 600).advancingData(
      { from: 0, until: 600_000, epochMs },
      background,
      () => false,
    ) !== undefined;
  expect([advances(0), advances(1)]).toEqual([false, true]);
});

test('a background job may finish the work if a condition reads its data', () => {
  const log = logOf((s) => ({ t: { ticks: s } }), 600);
  const period = { from: 0, until: 600_000, epochMs };
  expect(log.advancingData(period, log.changesSince(0, epochMs), () => true)).toBe('db: t.ticks');
});

test('a write that no background job makes is progress, even in its column', () => {
  const logWith = (statement: string) =>
    logOf(
      (s) => ({ t: { n: s } }),
      600,
      () => ({ statement }),
    );
  const background = logWith('tick').changesSince(0, epochMs);
  const period = { from: 0, until: 600_000, epochMs };
  expect(logWith('page').advancingData(period, background, () => false)).toBe('db: t.n');
});

const writesAdvance = (writeAt: (s: number) => object) =>
  logOf((s) => ({ t: rows((id) => ({ seen: id === 0 && iso(s) })) }), 600, writeAt).advancingData(
    { from: 0, until: 600_000, epochMs },
    {},
    () => false,
  ) !== undefined;

test.each([
  ['update t set n = 1 where id = (select id from catalog where sku = $2)', true],
  ['update t set n = $1 where id = $1', true],
  ['select from coupons where claimed_by = $2', true],
  [
    'delete from t where id = $1 and n = $2; delete from w where tries = $1 and locked_by = $2',
    true,
  ],
  ["update t set n = 0 -- it's old\n where note <> 'a' and id = $1", true],
  ["update t set n = 0 /* it's old */ where note <> 'a' and id = $1", true],
  ['insert into locks (owner) values ($2) on conflict (owner) do update set n = 0', true],
  ['update t set note = $$a -- b$$ where id = $1', true],
  ["update t set note = E'it\\'s' where note <> 'a' and id = $1", true],
  ['insert into price_locks (price, token) values (1, $2) on conflict do nothing', true],
  ['update t set locked = false where id = $2', true],
  ['insert into claims values ($2) on conflict (id) do update set n = 1', true],
  ['update t set n = case when id = $1 then 0 else n end', true],
  ["update t set data = jsonb_set(data, $2, '0') where id = 1", true],
  ['with b as (update w set seen = now()) insert into t values ($1) on conflict do nothing', true],
  ["insert into t (name, id, attempts) values ('Doe, Jo', $1, 0) on conflict do nothing", true],
  ["update t set last_error = 'No answer from API', worker = $2 where id = 1", false],
  ['update t set worker = $2, n = $1 where id = 1', false],
  ['delete from t where id = 1 and "lockToken" = $2', false],
  ['insert into t (id, attempts, locked_by) values (1, $1, $2)', false],
])('%s reaches new items: %s', (statement, isProgress) => {
  const parametersAt = (s: number) =>
    [s, `x${s}`].map((value, index) => statement.includes(`$${index + 1}`) && value);
  expect(writesAdvance((s) => ({ statement, parameters: parametersAt(s) }))).toBe(isProgress);
});

test.each(['Imported from Stripe', 'text/html; charset=utf-8'])('%s hides no key', (note) => {
  const writeAt = (s: number) => ({
    statement: `update t set note = '${note}' where id = 'c${s}'`,
  });
  expect(writesAdvance(writeAt)).toBe(true);
});

test('a Redis write reaches new items only if they were stored', () => {
  const from = (first: number) => (s: number) => ({ command: 'HSET', arguments: ['t', first + s] });
  expect([writesAdvance(from(0)), writesAdvance(from(5000))]).toEqual([true, false]);
});

test.each([
  ['items', 23505, true],
  ['price_locks (id)', 23505, true],
  ['price_locks (token)', 23505, true],
  ['job_locks (lock_token)', 23505, false],
  ['items', 23503, true],
  ['items', 22003, true],
])('inserts into %s that fail with %i reach new items: %s', (table, code, isProgress) => {
  const log = new ProgressLog();
  for (let s = 0; s < 600; s++) {
    const statement = `insert into ${table} values ('x${s}')`;
    const data = { statement, isError: true, result: `error ${code}: refused` };
    const actions = [{ type: 'mark', name: 'sql', data }] as const;
    log.requestsTo('db').recordStore(1000 * s, { actions, wakeAt: null }, []);
  }
  const period = { from: 0, until: 600_000, epochMs };
  expect(log.advancingData(period, {}, () => false) !== undefined).toBe(isProgress);
});
