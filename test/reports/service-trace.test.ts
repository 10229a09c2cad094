import { expect, test } from 'vitest';
import type { ApplicationEntry, SqlMark } from '../../src/reports/story/application-trace.ts';
import { serviceTrace } from '../../src/reports/trace/service-trace.ts';
import { stepText, waitText } from '../../src/reports/trace/text.ts';

const traceOf = (trace: readonly ApplicationEntry[], context = {}) =>
  serviceTrace(trace, {
    ...{ writes: [], lockWaits: [], initial: {}, roles: { db: 'store' }, tables: ['orders'] },
    preparedAt: -1,
    lastChange: undefined,
    ...{ stores: [], hasLatency: true, isWhole: false, isAboutProgress: false, ...context },
  });

const sql = (statement: string, mark: Partial<SqlMark> = {}, atMs = 0): ApplicationEntry => ({
  atUs: atMs * 1000,
  decision: { type: 'durable', node: 'db' },
  effects: [],
  statements: [{ client: 'shop', session: 1, statement, result: '1 row', commitMs: 0, ...mark }],
});

test('a step keeps the whole of a statement that is too long for the terminal', () => {
  const long = `update orders set ${Array.from('abcdefghij', (name) => `${name}_column = 1`).join(', ')}`;
  const { calls, rows } = traceOf([sql(long), sql('delete from orders')]);
  expect(calls.steps[0]).toMatchObject({ call: long, text: expect.stringMatching(/… → 1 row$/) });
  expect(rows[0]?.fullSentence).toBe(`shop #1: ${long} → 1 row`);
  expect(rows[1]).toEqual({
    steps: [1],
    sentence: 'shop #1: delete from orders → 1 row',
    changes: [],
  });
});

test('a step that logs many lines leaves room for earlier steps, and colours are removed', () => {
  const logging = (lines: readonly string[]) => ({
    decision: { type: 'durable', node: 'shop' } as const,
    effects: lines.map((data) => ({ type: 'mark', process: 'shop', name: 'log', data }) as const),
  });
  const dump = Array.from({ length: 100 }, (_, index) => `line ${index}`);
  const { rows } = traceOf([logging(['\u001b[32mearlier\u001b[39m']), logging(dump)]);
  expect(rows.slice(0, 2)).toMatchObject([
    { sentence: 'shop logs: earlier' },
    { sentence: 'shop logs: line 0' },
  ]);
});

test.each([
  ['begin', false],
  ['rollback', false],
  ['begin; delete from orders', true],
  ['rollback to a; delete from orders', true],
])('whether a short rendering has "%s": %s', (statement, isShown) => {
  expect(traceOf([sql(statement)]).rows).toHaveLength(Number(isShown));
});

const empty = { result: '0 rows', isEmpty: true };

test('idle polling appears once, at its last time', () => {
  const { steps } = traceOf(
    [100, 200, 300].map((atMs) => sql('select from orders', empty, atMs)),
  ).calls;
  expect(steps.map(stepText)).toEqual(['shop #1: select from orders → 0 rows (3 times)']);
  expect(steps[0]?.atMs).toBe(300);
});

test('the equal reads of racing requests are no polling', () => {
  const reads = [1, 2, 3].map((session) =>
    sql('select from orders', { ...empty, session }, session),
  );
  expect(traceOf(reads).calls.steps.map(({ lane }) => lane)).toEqual([
    'shop #1',
    'shop #2',
    'shop #3',
  ]);
});

test('a run that is stuck lists the connections that wait for each other', () => {
  const waiting = { result: 'waits for a lock', isWaiting: true };
  const lockWaits = [
    { node: 'db', session: 1, holders: [2] },
    { node: 'db', session: 2, holders: [1] },
  ];
  const trace = [
    sql('lock a'),
    sql('lock b', { session: 2 }),
    sql('lock b', waiting),
    sql('lock a', { ...waiting, session: 2 }),
  ];
  expect(traceOf(trace, { lockWaits, isAboutProgress: true }).calls.waits.map(waitText)).toEqual([
    'shop #1 waits in lock b, for shop #2',
    'shop #2 waits in lock a, for shop #1',
  ]);
});

test('Redis and PostgreSQL number their sessions alike, and get a lane each', () => {
  const get = {
    client: 'shop',
    session: 1,
    command: 'GET',
    arguments: ['k'],
    keys: ['k'],
    changed: [],
    result: 'nil',
  };
  const redis = {
    decision: { type: 'durable', node: 'cache' },
    effects: [],
    commands: [get],
  } as const;
  expect(traceOf([sql('select 1'), redis]).calls.steps).toMatchObject([
    { lane: 'shop #1', target: 'db' },
    { lane: 'shop #1 to cache', target: 'cache', call: 'GET k', result: 'nil' },
  ]);
});

test('what the accepting end of a connection sends is a response', () => {
  const late = (from: string, to: string, connection: string): ApplicationEntry => ({
    decision: { type: 'deliver', from, to, message: { type: 'nil' } },
    effects: [],
    transit: { protocol: 'redis', ms: 100, connection, data: '' },
  });
  expect(
    traceOf([late('shop', 'db', 'shop 5:out1'), late('db', 'shop', 'db 1:in1')]).calls.steps,
  ).toMatchObject([
    { kind: 'request', lane: 'shop', target: 'db', remark: '100 ms late' },
    { kind: 'response', lane: 'shop', target: 'db', result: 'nil' },
  ]);
});

const http = (from: string, to: string, connection: string, type: string): ApplicationEntry => ({
  decision: { type: 'deliver', from, to, message: { type } },
  effects: [],
  transit: { protocol: 'http', ms: 1, connection: `${from} ${connection}`, data: type },
});

test('each of three slow requests keeps the read on which its write rests', () => {
  const sessions = [1, 2, 3];
  const { rows } = traceOf([
    ...sessions.map((at) => http('user', 'shop', `1:out${at}`, 'POST /orders')),
    ...sessions.map((session) => sql('select from orders', { ...empty, session }, 50 * session)),
    ...sessions.map((session) => sql('insert into orders', { session }, 200)),
  ]);
  expect(rows.map(({ sentence }) => sentence).filter((text) => text.includes('select'))).toEqual(
    sessions.map((session) => `shop #${session}: select from orders → 0 rows`),
  );
});

test('of the equal reads between writes, a short rendering has the last', () => {
  const { steps } = traceOf(
    [100, 200, 300, 400].flatMap((atMs) => [
      sql('select from orders', empty, atMs),
      sql('insert into log', {}, atMs),
    ]),
  ).calls;
  const reads = steps.filter(({ call, isMinor }) => call?.startsWith('select') && !isMinor);
  expect(reads.map(({ atMs }) => atMs)).toEqual([300, 400]);
});

test('equal messages that overtake each other keep their source lines', () => {
  const writes = [1, 2].map((line) => ({
    ...{ node: 'user', socket: `out${line}`, data: 'GET /' },
    source: { file: 'user.ts', line },
  }));
  const trace = [2, 1].map((at) => http('user', 'shop', `1:out${at}`, 'GET /'));
  expect(traceOf(trace, { writes }).calls.steps.map(({ source }) => source?.line)).toEqual([2, 1]);
});

test('parameters become literals, except in quoted text', () => {
  const insert = sql("insert into orders values ($1, 'from $1')", { parameters: ["O'Brien"] });
  expect(traceOf([insert]).calls.steps[0]?.call).toBe(
    "insert into orders values ('O''Brien', 'from $1')",
  );
});

test.each([
  [
    `SELECT "W"."a" AS "W_a", "W"."b" AS "W_b", "W"."c" AS "W_c", "W"."d" AS "W_d" FROM "orders" "W" WHERE "W"."a" = '"W"."a"'`,
    `SELECT … FROM orders WHERE a = '"W"."a"'`,
  ],
  [
    'SELECT "public"."orders"."id" FROM "public"."orders" WHERE "public"."orders"."id" = 1',
    'SELECT id FROM orders WHERE id = 1',
  ],
  [
    'SELECT "a"."id", "b"."my name" FROM "orders" "a" JOIN "users" "b" ON "a"."id" = "b"."id"',
    'SELECT a.id, b."my name" FROM orders a JOIN users b ON a.id = b.id',
  ],
])('the statement of a mapper is folded: %s', (call, short) => {
  expect(traceOf([sql(call)]).calls.steps[0]).toMatchObject({ call, text: `${short} → 1 row` });
});

test('a delay of a check is shown however short it is, and logs give way to reads', () => {
  const log = {
    decision: { type: 'durable', node: 'shop' },
    effects: [{ type: 'mark', process: 'shop', name: 'log', data: 'detail' }],
  } as const;
  const first = (trace: readonly ApplicationEntry[]) =>
    traceOf(trace, { hasLatency: false }).rows[0]?.sentence;
  expect(
    first([
      sql('commit', { commitMs: 2, result: 'COMMIT' }),
      ...Array(30).fill(sql('delete from orders')),
    ]),
  ).toBe('shop #1: commit (2 ms late)');
  expect(first([sql('select 1'), ...Array(30).fill(log)])).toBe('shop #1: select 1 → 1 row');
});

test('a short rendering has neither the set-up of a mapper nor its log of statements', () => {
  const data = 'Executing (default): select 1';
  const effects = [{ type: 'mark', process: 'shop', name: 'log', data }] as const;
  const { rows } = traceOf([sql('SELECT version()'), { ...sql('select 1'), effects }]);
  expect(rows.map(({ sentence }) => sentence)).toEqual(['shop #1: select 1 → 1 row']);
});

const sentencesOf = (...given: Parameters<typeof traceOf>) =>
  traceOf(...given).rows.map(({ sentence }) => sentence);

/** What the store has observed at some of the entries. */
const observed = (
  trace: readonly ApplicationEntry[],
  details: Readonly<Record<number, object>>,
) => ({
  stores: [
    { node: 'db', isWhole: true, values: [['orders', []]] },
    ...trace.map(({ statements }, at) => ({ node: 'db', mark: statements?.[0], ...details[at] })),
  ],
});
const written = { values: [['orders', [{ id: 1 }]]], outdates: ['query'] };
const other = { session: 2 };

test.each([
  ['begin isolation level repeatable read', 'select 1', true],
  ['begin isolation level repeatable read', 'set lock_timeout = 1', false],
  ['begin', 'select 1', false],
])('whether a read after "%s; %s" has an old snapshot: %s', (begin, first, isOld) => {
  const trace = [sql(begin), sql(first), sql('commit', other), sql('select from orders')];
  expect(traceOf(trace, observed(trace, { 2: written })).calls.steps[3]?.remark).toBe(
    isOld ? 'its snapshot is older than step 3' : undefined,
  );
});

test('a read before the commit of a finished write is marked, although the reader then does nothing', () => {
  const trace = [
    sql('insert into orders', other),
    sql('select from orders', empty),
    sql('commit', other),
  ];
  const { steps } = traceOf(trace, observed(trace, { 1: { reads: ['query'] }, 2: written })).calls;
  expect(steps[1]?.remark).toBe('too early: misses step 3');
});

test.each([
  ['select "VAT_rate" from orders', '{ VAT_rate: 20 }'],
  ['select "VAT"."rate" as "VAT_rate" from orders "VAT"', '{ rate: 20 }'],
])('%s gives %s', (statement, result) => {
  const trace = [sql(statement)];
  const { steps } = traceOf(trace, observed(trace, { 0: { rows: [[['VAT_rate', '20']]] } })).calls;
  expect(steps[0]?.result).toBe(result);
});

test('a comment does not swallow the next line of its statement', () => {
  expect(traceOf([sql("delete from orders -- old\nwhere id = '--'")]).calls.steps[0]?.call).toBe(
    "delete from orders /* old */ where id = '--'",
  );
});

test('a transaction that is rolled back has its start, which sets it off from a statement outside it', () => {
  expect(sentencesOf([sql('begin'), sql('delete from orders'), sql('rollback')])[0]).toContain(
    'begin',
  );
});

const command = (line: string, mark: object = {}): ApplicationEntry => {
  const [command = '', ...words] = line.split(' ');
  const keys = words.slice(0, 1);
  const changed = command.includes('GET') ? [] : keys;
  return {
    decision: { type: 'durable', node: 'db' },
    effects: [],
    commands: [
      {
        client: 'shop',
        session: 1,
        command,
        arguments: words,
        keys,
        changed,
        result: '1',
        ...mark,
      },
    ],
  };
};

test.each([
  ['HGET h a', 'HSET h a 1', 1],
  ['HGET h a', 'DEL h', 1],
  ['HGETALL h', 'HSET h b 1', 1],
  ['HGET h a', 'HSET h b 1', undefined],
  ['GET h', 'EXPIRE h 60', undefined],
])('%s, before %s, misses step %s', (read, write, missed) => {
  const trace = [command(read), command(write, other), command('SET k 1')];
  expect(traceOf(trace).calls.steps[0]?.misses).toBe(missed);
});

test('the script of a library is told by its first clause, and left out if it has found nothing', () => {
  const script = { script: 'Move a job, and lock it.', keys: [...'abcd'], changed: ['a'] };
  const trace = [{}, { result: '[]', isEmpty: true }].map((mark) =>
    command('EVAL 4 a b c d', { ...script, ...mark }),
  );
  expect(sentencesOf(trace)).toEqual(['shop #1: EVAL "Move a job" … → 1']);
});

test('the files of a program that only reads them get no rows', () => {
  const call = (isWrite: boolean): ApplicationEntry => ({
    decision: { type: 'durable', node: 'shop' },
    effects: [],
    file: { node: 'shop', name: 'open', isWrite, ms: 1 },
  });
  expect(sentencesOf([call(false)])).toEqual([]);
  expect(sentencesOf([call(false), call(true)])).toHaveLength(2);
});
