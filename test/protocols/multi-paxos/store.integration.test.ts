/** The replicated store on Multi-Paxos, and what its clients see when one of its rules is left out. */
import { describe, expect, test } from 'vitest';
import { type AnySystem, check, constant, type Run, run, variant } from '../../../src/index.ts';
import { kvMultiPaxos } from '../../../src/protocols/index.ts';
import { storeBugs } from '../../bugs/store-bugs.ts';
import { swarmRunOfStore } from '../stores.ts';

const store = kvMultiPaxos as AnySystem;
const withBug = (bug: keyof typeof storeBugs): AnySystem =>
  variant(store, bug, storeBugs[bug] as object) as AnySystem;
const violatedIn = ({ properties }: Run): readonly string[] =>
  properties.filter(({ verdict }) => verdict === 'violated').map(({ name }) => name);
/** The lowest seed whose swarm profile violates the property. */
const firstViolatingSeed = (
  system: AnySystem,
  property: string,
  maxSeed: number,
  options = { hasReader: false },
): number | undefined =>
  Array.from({ length: maxSeed }, (_, index) => index + 1).find((seed) =>
    violatedIn(swarmRunOfStore(system, seed, options)).includes(property),
  );

const put = (value: string) => ({ type: 'PUT', key: 'k1', value });
/** Partitions the leader and one client from the other nodes. */
const partitionedLeader = {
  seed: 1,
  parameters: { firstLeader: true },
  latency: constant(10),
  forceLatency: constant(5),
  horizonMs: 6000,
  faults: [{ fault: 'partition', groups: [['s1', 'c1']], atMs: 600, forMs: 2500 }],
} as const;

describe('every scenario', () => {
  test.each(Object.keys(kvMultiPaxos.scenarios ?? {}))(
    '%s: linearizable, and every request completes',
    (scenario) => {
      const result = run(store, { seed: 1, scenario });
      expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
      for (const name of ['linearizable', 'acknowledged writes are kept'])
        expect(result.properties.find((property) => property.name === name)?.exercised, name).toBe(
          true,
        );
    },
  );
});

describe('a command that is sent again', () => {
  test('is executed once in a session, and twice without', () => {
    const scenario = 'lost-answer';
    expect(violatedIn(run(store, { seed: 1, scenario }))).toEqual([]);
    expect(violatedIn(run(withBug('no-sessions'), { seed: 1, scenario }))).toEqual([
      'linearizable',
    ]);
  });

  test('is executed twice within 60 swarm profiles, too', () => {
    expect(firstViolatingSeed(withBug('no-sessions'), 'linearizable', 60)).toBeDefined();
  });
});

describe('a read that does not go through the log', () => {
  test('is stale at a server that has not learnt what is chosen', () => {
    const result = run(withBug('reads-of-anybody'), {
      seed: 1,
      scenario: 'read-after-leader-change',
    });
    expect(violatedIn(result)).toEqual(['linearizable']);
    expect(result.properties.at(-1)?.explanation?.blocked.operation).toBe('get("k1") -> ""');
  });

  test('is stale at a leader that does not know that it was deposed', () => {
    const options = {
      ...partitionedLeader,
      operations: [
        { process: 'c1', operation: put('old'), afterMs: 300 },
        { process: 'c1', operation: { type: 'GET', key: 'k1' }, afterMs: 2000 },
        { process: 'c2', operation: put('new'), afterMs: 700 },
      ],
    };
    expect(run(store, options).verdict).toBe('holds');
    const result = run(withBug('reads-of-deposed-leader'), options);
    expect(violatedIn(result)).toEqual(['linearizable']);
  });

  test('is stale within 60 swarm profiles for a client that only reads', () => {
    expect(
      firstViolatingSeed(withBug('reads-of-anybody'), 'linearizable', 60, { hasReader: true }),
    ).toBeDefined();
  });
});

test('a write that is acknowledged while only the leader has it violates durability', () => {
  const options = {
    ...partitionedLeader,
    operations: [
      { process: 'c1', operation: put('old'), afterMs: 300 },
      { process: 'c1', operation: put('new'), afterMs: 400 },
    ],
  };
  expect(run(store, options).verdict).toBe('holds');
  const result = run(withBug('acknowledged-alone'), options);
  expect(violatedIn(result)).toEqual(['acknowledged writes are kept']);
});

test('a restarted client gets no acknowledgement for a write that was not executed', () => {
  const parameters = { clients: 1, operations: 2, servers: 1, ballots: 1 };
  const { verdict, complete } = check(store, { parameters });
  expect([verdict, complete]).toEqual(['holds', true]);
});

test('a client that gets no response registers only once, however often it retries', () => {
  const result = run(store, {
    ...partitionedLeader,
    parameters: { firstLeader: true, clients: 1 },
    operations: [{ process: 'c1', operation: put('new'), afterMs: 300 }],
    faults: [{ fault: 'partition', groups: [['c1']], direction: 'in', atMs: 250 }],
  });
  expect(result.metrics.operations.returned).toBe(0);
  const { applied } = result.end.observed as {
    readonly applied: Record<string, readonly string[]>;
  };
  expect(applied.s1?.length).toBe(1);
  expect(result.outcome).toBe('blocked');
});

test('a client whose session has expired does not know whether its command was executed', () => {
  // Only one session is kept for two clients, so each evicts the other.
  const { verdict, metrics } = run(store, {
    seed: 1,
    parameters: { clients: 2, sessionsKept: 1, operations: 6 },
    horizonMs: 4000,
  });
  expect(verdict).toBe('holds');
  expect(metrics.operations.returned).toBe(12);
});
