/** Runs reach distant deadlines by skipping idle time, and no verdict rests on a jump. */
import { describe, expect, test } from 'vitest';
import { describeLimits } from '../../src/cli/output/activity-text.ts';
import { attempt } from '../../src/fuzzing/attempt.ts';
import { type AnySystem, type Fault, type Run, type RunFile, run } from '../../src/index.ts';
import { instantiate } from '../../src/model/system/instance.ts';
import { hasTool } from '../prerequisites.ts';
import { deep } from '../sizes.ts';
import { isDone, office } from './search/office.ts';
import { explore } from './search/outcomes.ts';

const point = { moment: 'before', nth: 1, message: 'HTTP 200' } as const;
const lostResponse: Fault[] = [{ fault: 'reset', node: 'app', point }];

/** One run as `fuzz` makes it. */
const fuzzOnce = (system: AnySystem, faults: Fault[] = []) =>
  attempt(system, instantiate(system, {}), { seed: 1, faults }).done as Run;

const limitsOf = (system: AnySystem) => {
  const { verdict, audit } = fuzzOnce(system);
  return `${verdict}: ${describeLimits(system.execution, audit?.activity)}`;
};

const slowly = { pollMs: 20_000 };

describe.runIf(hasTool('postgres'))('a lease', () => {
  test('runs out in fuzz, beside a heartbeat, unless lookAheadMs ends the run first', () => {
    const variation = { ...slowly, hasHeartbeat: true };
    const { verdict, virtualMs } = fuzzOnce(office('lease', variation), lostResponse);
    expect([verdict, Math.floor(virtualMs / 1000)]).toEqual(['violated', 320]);
    const short = office('lease', variation, { lookAheadMs: 200_000 });
    expect(fuzzOnce(short, lostResponse).verdict).toBe('holds');
  });

  deep.test('runs out in check, which names the write that undoes an end condition', () => {
    const once = ({ services }: { services: { bank: { payments: number } } }) =>
      services.bank.payments <= 1;
    const { properties } = explore(
      office('lease', slowly, { invariants: {}, endConditions: { once } }),
    );
    const file = properties[0]?.counterexample as RunFile;
    expect(file.footer.result?.reason).toMatch(
      /"once" held until a change after about \d minutes \(bank: pay\).*lookAheadMs/,
    );
  });

  test('of hours delays an end condition at little cost, unless settleWithinMs forbids it', () => {
    const runWith = (options: object) =>
      run(
        office(
          'lease',
          { fixed: true, deadlineSeconds: 36_000 },
          { endConditions: isDone, ...options },
        ),
        { seed: 1, faults: lostResponse },
      );
    const { verdict, continuation } = runWith({});
    expect(verdict).toBe('holds');
    expect(continuation?.steps).toBeLessThan(2000);
    expect(runWith({ settleWithinMs: 5000 })).toMatchObject({
      verdict: 'violated',
      reason: expect.stringContaining('settleWithinMs'),
    });
  });

  test('that only a jump lets lapse is no recovery', () => {
    const system = office('zombie', { deadlineSeconds: 10 });
    expect(run(system, { seed: 1, faults: lostResponse }).outcome).toBe('stuck');
  });

  test('that only a jump lets lapse is no violation, and the verdict says how far it looked', () => {
    expect(limitsOf(office('heartbeat', { ...slowly, deadlineSeconds: 100 }))).toMatch(
      /^holds.*25 hours.*"credited at most once" was judged for only .* minutes, since skipping/,
    );
  });
});

describe.runIf(hasTool('postgres'))('a clean-up', () => {
  const sql = `select state from jobs where state <> 'gone'`;
  const kept = { sql, holds: (rows: unknown[]) => rows.length > 0 };

  test.each([
    ['purge', 'endConditions', 'delete from jobs'],
    ['purge', 'invariants', 'delete from jobs'],
    ['archive', 'endConditions', 'update jobs'],
  ] as const)('by %s violates no %s, and is named', (service, kind, statement) => {
    expect(limitsOf(office(service, slowly, { [kind]: { kept } }))).toMatch(
      new RegExp(`^holds.*"kept" was judged for only.*db: ${statement}`),
    );
  });

  test('can also be rows that expire by the clock', () => {
    const fresh = { ...kept, sql: `${sql} and created > now() - interval '200 s'` };
    expect(limitsOf(office('purge', slowly, { endConditions: { fresh } }))).toMatch(
      /^holds.*"fresh" was judged for only 200 s.*by the clock/,
    );
  });

  test('is no excuse for an update in the same transaction', () => {
    expect(fuzzOnce(office('dequeue', slowly)).verdict).toBe('violated');
  });

  test('of unfinished work is no recovery, unless settleWithinMs allows for it', () => {
    const runWith = (options: object) =>
      fuzzOnce(office('abandon', slowly, { endConditions: isDone, ...options }), lostResponse);
    expect(runWith({})).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringMatching(/delete from jobs.*settleWithinMs/),
    });
    expect(runWith({ settleWithinMs: 400_000 }).verdict).toBe('holds');
  });

  test('is no excuse within the time to settle', () => {
    const system = office('purge', { deadlineSeconds: 20 }, { endConditions: { kept } });
    expect(explore(system).verdict).toBe('violated');
  });

  test('that makes a query fail leaves the run unknown', () => {
    const share = 'select from jobs having 1 / count(*) > 1';
    expect(fuzzOnce(office('purge', slowly, { invariants: { share } }))).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining('division by zero'),
    });
  });

  test('that makes a predicate throw leaves the run unknown', () => {
    const first = { sql, holds: ([row]: [{ state: string }]) => row.state === 'new' };
    expect(fuzzOnce(office('purge', slowly, { invariants: { first } }))).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining('lookAheadMs'),
    });
  });
});
