import { expect, test } from 'vitest';
import { Journal } from '../../src/real-services/journal/journal.ts';

const epochMs = Date.UTC(2030, 0, 1);
const iso = (seconds: number) => new Date(epochMs + 1000 * seconds).toISOString();

/** The step of a server in the second `s`. */
type Step = (s: number) => { kind: string; events: object[]; output: object };

const http = (target: string, request = {}, response = {}, status = 200, method = 'POST') => ({
  kind: 'program',
  events: [
    { type: 'incoming', socket: 'a' },
    {
      type: 'data',
      socket: 'a',
      data: `${method} ${target} HTTP/1.1\r\n\r\n${JSON.stringify(request)}`,
    },
  ],
  output: {
    actions: [
      {
        type: 'write',
        socket: 'a',
        label: '',
        data: `HTTP/1.1 ${status} \r\n\r\n${JSON.stringify(response)}`,
      },
    ],
  },
});

const sql = (statement: string, mark = {}, transactionMs = 0) => ({
  kind: 'postgres',
  events: [],
  output: { actions: [{ type: 'mark', name: 'sql', data: { statement, ...mark } }], transactionMs },
});

const redis = (command: string, ...words: string[]) => ({
  kind: 'redis',
  events: [],
  output: { actions: [{ type: 'mark', name: 'redis', data: { command, arguments: words } }] },
});

function progressOf(stepAt: Step) {
  const [log, node] = [new Journal(), { name: 'server', kind: stepAt(0).kind }];
  for (let s = 0; s < 600; s++) {
    const { events, output } = stepAt(s);
    log.record(node as never, String(s), { now: 1000 * s, events } as never, output as never);
  }
  return log.progress;
}

const advancing = (stepAt: Step, background = {}) =>
  progressOf(stepAt).advancingData({ from: 0, until: 600_000, epochMs }, background, () => false);

test.each<[string, Step]>([
  ['POST /query', (s) => http(`/query?page=${s}`)],
  ['POST /pages/:id', (s) => http(`/pages/${s}`)],
  ['POST /days', (s) => http('/days', { day: iso(86_400 * s) })],
  ['POST /status', (s) => http('/status', {}, { percent: Math.floor(s / 100) })],
  ['select from t offset ?', (s) => sql(`select from t offset ${s}`)],
  ['select from t where id > ?', (s) => sql('select from t where id > $1', { parameters: [s] })],
  ['requests', (s) => sql(`select from part_${s}`)],
  ['update t set n = n + ?', (s) => sql('update t set n = n + 1', {}, 1000 * s)],
  ['select step()', (s) => sql('select step()', {}, 1000 * s)],
  ['select id from t', (s) => sql('select id from t', { result: `(${s})` }, 1000 * s)],
  ['POST /large', (s) => http('/large', {}, { text: 'a'.repeat(9000), page: s })],
  ['delete from t where id < ?', (s) => sql(`delete from t where id < ${s}`, { isEmpty: true })],
  [
    'fetch ? from held',
    (s) => sql(s ? 'fetch 1 from held' : 'declare held cursor with hold for table t'),
  ],
  ['insert into t values (?)', (s) => sql(`insert into t values ('x${s}')`, { isEmpty: true })],
  [
    'update t set at = now() where id = ?',
    (s) => sql(`update t set at = now() where id = ${s}`, {}, 1000 * s),
  ],
  ['failed POST /items', (s) => http('/items', { id: s }, {}, 409)],
  ['failed update t set slug = ?', (s) => sql(`update t set slug = 'a${s}'`, { isError: true })],
  ['LINDEX', (s) => redis('LINDEX', 'items', `${s}`)],
])('progress is shown by %s', (name, stepAt) => {
  expect(advancing(stepAt)).toBe(`server: ${name}`);
});

test.each<[string, Step]>([
  ['a retry', (s) => http('/pay', { order: 1, attempt: s, at: iso(s) })],
  ['the id of a message', (s) => http('/rpc', { jsonrpc: '2.0', id: s }, { requestId: s })],
  ['a health check', (s) => http('/api/health', {}, { load: s }, 200, 'GET')],
  ['an empty claim', (s) => sql(`update t set owner = 'x${s}'`, { isEmpty: true })],
  ['a ping in a leaked transaction', (s) => sql('select now()', { result: s }, 1000 * s)],
  ['a signed poll', (s) => http('/status', { at: iso(s), signature: `f${s}` })],
  [
    'a heartbeat in a leaked transaction',
    (s) => sql('update t set at = now() where id in (1) returning id', {}, 1000 * s),
  ],
  [
    'a row that stays locked',
    (s) => sql(`insert into job_locks (name, lock_token) values ('a', 'x${s}')`, { isEmpty: true }),
  ],
  ['a new cursor in each poll', (s) => sql('fetch 1 from c', { result: `(${s})` }, 5)],
  ['a failure', (s) => http('/pay', { nonce: s }, { incident: s }, 503)],
  ['items that take turns', (s) => http(`/orders/${s % 100}`)],
  ['the first run of a rare job', (s) => http(s === 590 ? '/report' : '/health')],
  ['a poll for old rows', (s) => sql(`select from t where at < '${iso(s - 3600)}'`)],
  ['a write that is rolled back', (s) => sql(`insert into t values (${s})`, {}, 5)],
  ['a poll in a leaked transaction', (s) => sql('select count(*) from t', {}, 1000 * s)],
  ['an attempt to lock', (s) => redis('SETNX', 'mutex', `token${s}`)],
])('no progress is shown by %s', (_, stepAt) => {
  expect(advancing(stepAt)).toBeUndefined();
});

test('a background job hides only its own requests to a shared route', () => {
  const job = (action: string) => (s: number) => http('/rpc', { action, n: s });
  const background = progressOf(job('tick')).changesSince(60_000, epochMs);
  expect(advancing(job('tick'), background)).toBeUndefined();
  expect(advancing(job('page'), background)).toBe('server: POST /rpc');
});
