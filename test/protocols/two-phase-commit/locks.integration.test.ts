/**
 * Transactions over locked rows: how blocking affects transactions unrelated to the crashed coordinator, and
 * serializability under locking, deadlocks and crashes.
 */
import { describe, expect, test } from 'vitest';
import { type AnySystem, check, type Run, run, variant } from '../../../src/index.ts';
import {
  isFree,
  type LockTable,
  nextToGrant,
  type OpenTransaction,
  type Request,
} from '../../../src/protocols/commit/two-phase-commit/locks/locking.ts';
import { serializability } from '../../../src/protocols/commit/two-phase-commit/locks/properties.ts';
import { lockedCommit } from '../../../src/protocols/index.ts';
import { bugs } from '../../bugs/locked-commit-bugs.ts';
import { expectIfPinned } from '../../seeds.ts';
import { expectLocksExplained } from './locks-explained.ts';

const system = lockedCommit as AnySystem;

const runScenario = (scenario: string, parameters: object = {}): Run =>
  run(system, { seed: 1, scenario, parameters: { ...parameters }, trace: true });

const decidedIn = ({ end }: Run) =>
  (end.observed as { readonly decided: Readonly<Record<string, string>> }).decided;

/** Counts the transactions that ended in `decision` and whose name matches `clients`. */
const count = (result: Run, decision: string, clients = /./): number =>
  Object.entries(decidedIn(result)).filter(
    ([name, outcome]) => outcome === decision && clients.test(name),
  ).length;

describe('the price of blocking', () => {
  const faultFree = runScenario('fault-free');
  const crashed = runScenario('coordinator-crash');
  const otherClients = /^c[23]\./;

  test('without faults all transactions commit, one after the other', () => {
    expect([faultFree.verdict, faultFree.outcome]).toEqual(['holds', 'recovered']);
    expect(count(faultFree, 'commit')).toBe(15);
    expect(faultFree.metrics.marks.committed).toBe(15);
  });

  test('one coordinator that crashes while participants are in doubt blocks all other transactions', () => {
    expect([crashed.verdict, crashed.outcome]).toEqual(['holds', 'blocked']);
    expect(crashed.reason).toBe(
      'p1 holds r1 for c1.1 in doubt and c1 is down; p2 holds r1 for c1.1 in doubt and c1 is down',
    );
    expect(count(faultFree, 'commit', otherClients)).toBe(10);
    expect(count(crashed, 'commit', otherClients)).toBe(0);
    expect(count(crashed, 'abort', otherClients)).toBe(10);
    expect(crashed.metrics.spans.inDoubt?.open).toBe(2);
    // After the crash, each transaction waits for a lock until it times out, so it waits longer than any does without
    // the crash.
    const { lockWait } = crashed.metrics.spans;
    expect(lockWait?.meanMs).toBeGreaterThan(2 * (faultFree.metrics.spans.lockWait?.meanMs ?? 0));
  });

  test('its restart unblocks the remaining transactions', () => {
    const restarted = runScenario('coordinator-crash-and-return');
    expect([restarted.verdict, restarted.outcome]).toEqual(['holds', 'recovered']);
    const committed = count(restarted, 'commit', otherClients);
    expect(committed).toBeGreaterThan(0);
    expect(committed).toBeLessThan(10);
    expect(decidedIn(restarted)['c1.1']).toBe('commit');
  });

  test('transactions on other rows are unaffected', () => {
    const disjointRows = runScenario('coordinator-crash-apart', { transactions: 1 });
    expect(count(disjointRows, 'commit', otherClients)).toBe(2);
    expect(count(disjointRows, 'abort', otherClients)).toBe(0);
  });

  test('with any settings, a crash never increases the commits of other clients', () => {
    const crash = lockedCommit.scenarios?.['coordinator-crash']?.faults ?? [];
    let lostCommits = 0;
    for (let seed = 1; seed <= 12; seed++) {
      const parameters = { clients: 3, transactions: 2 };
      const baseline = run(system, { seed, parameters });
      const withCrash = run(system, { seed, parameters, faults: crash });
      const [before, after] = [baseline, withCrash].map((result) =>
        count(result, 'commit', otherClients),
      );
      expect(after, `seed ${seed}`).toBeLessThanOrEqual(before ?? 0);
      lostCommits += (before ?? 0) - (after ?? 0);
    }
    // The other clients have 48 transactions in total.
    expect(lostCommits).toBeGreaterThan(24);
  });
});

describe('deadlock', () => {
  test('two rows locked in opposite order: one gives up by timeout, the other commits', () => {
    const result = runScenario('deadlock');
    expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
    expect(Object.values(decidedIn(result)).sort()).toEqual(['abort', 'commit']);
  });

  test('in the same order there is none', () => {
    const result = runScenario('deadlock', { order: 'same' });
    expect(Object.values(decidedIn(result))).toEqual(['commit', 'commit']);
  });
});

describe('a participant that crashes', () => {
  test('before it has voted forgets its step, and votes no', () => {
    const result = runScenario('participant-crash-active');
    expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
    expect(decidedIn(result)).toEqual({ 'c1.1': 'abort', 'c1.2': 'commit' });
  });

  test('while in doubt reacquires its locks before any other transaction can', () => {
    const result = runScenario('participant-crash-prepared');
    expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
    expect(decidedIn(result)['c1.1']).toBe('commit');
  });

  test('and loses its disk loses half of a transfer', () => {
    const result = runScenario('storage-loss');
    const violated = result.properties.filter(({ verdict }) => verdict === 'violated');
    expect(violated.map(({ name }) => name)).toContain('money');
  });
});

test.each(['audit', 'lost-messages', 'partition', 'apart'])(
  '%s satisfies all guarantees',
  (scenario) => {
    const result = runScenario(scenario);
    expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
  },
);

describe('within a scope everything is proved', () => {
  const configs = [
    { parameters: { clients: 2 }, timing: 'synchronous', scope: { crashes: 1 } },
    { parameters: { clients: 2, order: 'opposite' }, timing: 'synchronous', scope: { crashes: 0 } },
    { parameters: { clients: 1, transactions: 2 }, timing: 'synchronous', scope: { crashes: 1 } },
    { parameters: { clients: 1 }, timing: 'asynchronous', scope: { crashes: 1, loss: true } },
  ] as const;
  test.each(configs)('$parameters, $timing, $scope', (config) => {
    const { verdict, complete, properties } = check(system, config);
    expect([verdict, complete]).toEqual(['holds', true]);
    for (const name of ['serializability', 'strictness', 'money', 'AC5 termination'])
      expect(properties.map((property) => property.name)).toContain(name);
  });

  test('a lost disk breaks it', () => {
    const config = { parameters: { clients: 1 }, scope: { crashes: 1, diskLosses: 1 } };
    const violated = check(system, config).properties.filter((p) => p.verdict === 'violated');
    expect(violated.length).toBeGreaterThan(0);
  });
});

test('without two-phase locking some executions are not serializable: a cycle of committed transactions', () => {
  const bug = bugs.find(({ name }) => name === 'lock-released-after-each-step');
  if (bug === undefined) throw new Error('the planted bug was not found; it may have been renamed');
  const broken = variant(system, bug.name, {
    ...bug.variation,
    properties: [serializability] as never,
  });
  const { parameters, scope } = bug;
  const [propertyResult] = check(broken, { parameters, scope, timing: 'synchronous' }).properties;
  expect(propertyResult?.verdict).toBe('violated');
});

test('swarm profiles: serializable, and never stuck', () => {
  const counts = expectLocksExplained(50);
  for (const subject of ['recovered', 'commit', 'abort', 'serializability', 'strictness'])
    expectIfPinned(counts.get(subject) ?? 0, subject).toBeGreaterThan(5);
});

describe('the lock table', () => {
  const open = (locks: OpenTransaction['locks']): OpenTransaction => ({
    coordinator: 'c1',
    locks,
    writes: {},
    prepared: false,
    aged: false,
  });
  const request = (transaction: string, mode: 'read' | 'write'): Request => ({
    coordinator: 'c',
    transaction,
    row: 'r1',
    mode,
    add: 0,
  });
  const table = (held: LockTable['open'], queue: readonly Request[]): LockTable => ({
    rows: {},
    open: held,
    queue,
  });

  test('grants shared locks to readers and an exclusive lock to a writer', () => {
    const read = table({ a: open({ r1: 'read' }) }, []);
    expect(isFree(read, request('b', 'read'))).toBe(true);
    expect(isFree(read, request('b', 'write'))).toBe(false);
    expect(isFree(read, request('a', 'write'))).toBe(true);
    expect(isFree(table({ a: open({ r1: 'write' }) }, []), request('b', 'read'))).toBe(false);
    expect(isFree(table({ a: open({ r2: 'write' }) }, []), request('b', 'write'))).toBe(true);
  });

  test('lets no reader overtake a writer that waits', () => {
    const waiting = [request('b', 'write'), request('c', 'read')];
    expect(nextToGrant(table({ a: open({ r1: 'read' }) }, waiting))).toBeUndefined();
    expect(nextToGrant(table({}, waiting))).toBe(waiting[0]);
    expect(nextToGrant(table({ a: open({ r1: 'read' }) }, [request('c', 'read')]))).toBeDefined();
  });
});
