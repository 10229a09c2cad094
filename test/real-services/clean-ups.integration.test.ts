/** What tells a clean-up from a recovery, and what cannot. */
import { describe, expect, test, vi } from 'vitest';
import { fuzz } from '../../src/fuzzing/index.ts';
import { type Fault, run } from '../../src/index.ts';
import { defineRealServices, postgres, program, redis } from '../../src/real-services/index.ts';
import { Journal } from '../../src/real-services/journal/journal.ts';
import { hasTool } from '../prerequisites.ts';
import { programFile } from './search/outcomes.ts';

describe.runIf(hasTool('postgres'))('in PostgreSQL', () => {
  const faults: Fault[] = [{ fault: 'kill', node: 'db', atMs: 500, forMs: 1000 }];

  /** The outage leaves job 0 pending. `steps` are those of this run and the undisturbed one. */
  function outcomeOf(sql: string, { seeds = '', POLL = 'select poll()', options = {} } = {}) {
    const db =
      postgres(`create table jobs as select 0 as id, true as pending, false as hidden, now() + interval '200 s' as due;
      create table audit (jobs int); create function poll() returns void language sql as $$ ${sql} $$; ${seeds}`);
    const WORK = `update jobs set pending = false, due = now() + interval '30 days' where id = 0`;
    const system = defineRealServices({
      name: 'jobs',
      nodes: { db, app: program(programFile('worker'), { env: { WORK, POLL, POLL_MS: 60_000 } }) },
      endConditions: { ends: 'select from jobs where id = 0 and pending and not hidden' },
      lookAheadMs: 900_000,
      ...options,
    });
    const record = vi.spyOn(Journal.prototype, 'record');
    const { verdict, reason } = run(system, { seed: 1, faults });
    const steps = record.mock.calls.map(([{ name }, , { now }, output]) => ({ name, now, output }));
    record.mockRestore();
    expect(steps.length).toBeGreaterThan(0);
    return { verdict, reason, steps };
  }

  const others = (pending: boolean) =>
    `insert into jobs select n, ${pending}, false, now() + n * interval '1 min' from generate_series(1, 15) n`;
  const relay = 'delete from jobs where pending and due < now()';

  test('a fallback relay has the journal of a purge that deletes stuck and finished jobs alike', () => {
    const purge = outcomeOf('delete from jobs where due < now()', { seeds: others(false) });
    expect(purge.verdict).toBe('unknown');
    expect(outcomeOf(relay, { seeds: others(true) })).toEqual(purge);
  });

  test.each([relay, 'select poll()'])('the relay "%s" holds with the advised option', (POLL) => {
    const variation = { seeds: others(true), POLL };
    expect(outcomeOf(relay, variation).reason).toMatch(/settleWithinMs.*or a longer one/);
    const options = { settleWithinMs: 300_000 };
    expect(outcomeOf(relay, { ...variation, options }).verdict).toBe('holds');
  });

  test('an update that archives all day has the journal of one that ends the jobs', () => {
    const sweep = outcomeOf('update jobs set pending = false');
    expect(sweep.verdict).toBe('holds');
    expect(outcomeOf('update jobs set hidden = true')).toEqual(sweep);
  });

  test.each(['values (1)', '(jobs) values (1)', 'select id from jobs'])(
    'a soft delete is a clean-up beside "insert into audit %s"',
    (rows) => {
      const POLL = `update jobs set hidden = true where not hidden; insert into audit ${rows}`;
      expect(outcomeOf('', { POLL }).reason).toMatch(/until a clean-up.*update jobs/);
    },
  );
});

test.runIf(hasTool('postgres')).each([
  ['done', 'archived'],
  ['s2', 's3'],
  ['2', '3'],
])(
  'one statement that sets the state %s, and late the state %s, is then a clean-up',
  (...states) => {
    const [WORK = '', POLL = ''] = states.map((state) => `update jobs set state = '${state}'`);
    const system = defineRealServices({
      name: 'jobs',
      nodes: {
        db: postgres(`create table jobs as select 'open' as state`),
        app: program(programFile('worker'), { env: { WORK, POLL, POLL_MS: 250_000 } }),
      },
      endConditions: { ends: `select from jobs where state = 'open'` },
      lookAheadMs: 400_000,
    });
    const faults: Fault[] = [{ fault: 'kill', node: 'db', atMs: 500, forMs: 1000 }];
    expect(run(system, { seed: 1, faults }).reason).toMatch(/until a clean-up/);
  },
);

describe.runIf(hasTool('redis')).each([
  ['lock:1', 'cache:1'],
  ['s3:1', 'v2:1'],
  ['order:1', 'order:2'],
  ['order:alice', 'order:bob'],
])('with the keys A = %s and B = %s', (A, B) => {
  const commands = (text: string) =>
    JSON.stringify(
      text.split('; ').map((line) => line.split(' ').map((word) => ({ A, B })[word] ?? word)),
    );
  const holds = (rows: readonly Record<string, unknown>[]) =>
    rows.every(({ value }) => value !== 'open');

  // A fault prevents the second commands. The third come late.
  test.each([
    ['holds', 'SET B done EX 200; SET A open EX 200', 'DEL A', '', 'A'],
    ['holds', 'SET B done EX 200; SET A open EX 200 NX', 'DEL A', '', '*'],
    ['holds', 'SET A open EX 100', 'SET B open EX 300', '', '*'],
    ['holds', 'SET B done; SET A open', 'DEL A', 'DEL A; DEL B', 'A'],
    ['holds', 'SET B done; SET A open NX', 'UNLINK A', 'DEL A; DEL B', '*'],
    ['holds', 'SET B done; SET A open', 'DEL A', 'SET A off XX; SET B off XX', 'A'],
    ['unknown', 'SET B done EX 200; SET A open EX 200', 'DEL A', '', '*'],
    ['unknown', 'SET B done EX 100; SET A open EX 200', 'DEL A', '', '*'],
    ['unknown', 'SET A open EX 100', 'DEL A; SET B done EX 300', '', '*'],
    ['unknown', 'SET B open EX 100; SET B done EX 300; SET A open EX 100', 'DEL A', '', '*'],
    ['unknown', 'SET A open EX 100', 'DEL A; SETEX A 300 done', '', 'A'],
    ['unknown', 'SET B done; SET A open', 'SET A done; DEL A', 'DEL A; DEL B', '*'],
    ['unknown', 'SET B open; DEL B; SET A open', 'SET A done', 'DEL A', '*'],
  ])('%s: "%s", "%s", "%s", if the condition reads %s', (expected, first, second, late, keys) => {
    const WORK = commands(`${first}; BLPOP nothing 2; ${second}`);
    const env = { WORK, POLL: late && commands(late), POLL_MS: 250_000 };
    const system = defineRealServices({
      name: 'keys',
      nodes: { db: redis(), app: program(programFile('worker'), { env }) },
      endConditions: { ends: { keys: keys.replace('A', A), holds } },
      lookAheadMs: 400_000,
    });
    const faults: Fault[] = [{ fault: 'reset', node: 'app', atMs: 2000 }];
    const { verdict, reason = '' } = run(system, { seed: 1, faults });
    expect([verdict, /until a clean-up/.test(reason)]).toEqual([expected, expected === 'unknown']);
  });
});

describe.runIf(hasTool('redis'))('a key that a fault creates in another way', () => {
  type Rows = readonly Record<string, unknown>[];
  const commands = (text: string) =>
    JSON.stringify(text.split('; ').map((line) => line.split(' ')));

  function fuzzWith(fallback: string, holds: (rows: Rows) => boolean, sweep = '') {
    const WORK = commands('BLPOP nothing 2; SET job:1 done EX 3600');
    const POLL = sweep && commands(sweep);
    const env = { WORK, FALLBACK: commands(fallback), POLL, POLL_MS: 250_000 };
    const system = defineRealServices({
      name: 'keys',
      nodes: { db: redis(), app: program(programFile('worker'), { env }) },
      endConditions: { ends: { keys: 'job:*', holds } },
    });
    return fuzz(system, {
      runs: 1,
      seed: 1,
      faults: [{ fault: 'reset', node: 'app', atMs: 2000 }],
    });
  }

  const noneOpen = (rows: Rows) => rows.every(({ value }) => value !== 'open');

  test('does not recover through a sweep that also deletes finished work', () => {
    const { reason = '' } = fuzzWith('SETNX job:2 open', noneOpen, 'DEL job:1; DEL job:2');
    expect(reason).toMatch(/until a clean-up.*DEL job:2/);
  });

  test('recovers through a sweep that deletes nothing else', () => {
    expect(fuzzWith('SETNX job:2 open', noneOpen, 'DEL job:2').verdict).toBe('holds');
  });

  test('does not recover by expiring', () => {
    expect(fuzzWith('SET job:2 open EX 600', noneOpen).reason).toMatch(/until a clean-up/);
  });

  test.each(['SET job:1 failed EX 600', 'SETEX job:2 3600 done'])(
    'is cleaned up after %s',
    (fallback) => {
      expect(fuzzWith(fallback, (rows) => rows.length > 0).verdict).toBe('holds');
    },
  );
});
