/** The replicated store: linearizable reads and sessions, and what goes wrong without their rules. */
import { describe, expect, test } from 'vitest';
import { type AnySystem, constant, type Run, run, swarm, variant } from '../../../src/index.ts';
import { keyValueStore, kvRaft, withSessions } from '../../../src/protocols/index.ts';
import { evaluate } from '../../calibration/formula.ts';
import costs from '../../calibration/raft-costs.json' with { type: 'json' };
import { sized } from '../../sizes.ts';

const store = kvRaft as AnySystem;
const violatedIn = ({ properties }: Run): readonly string[] =>
  properties.filter(({ verdict }) => verdict === 'violated').map(({ name }) => name);

/** Planted bug: a leader serves ReadIndex reads before it has committed an entry of its own term. */
const withoutOwnCommit = variant(store, 'read-index-before-own-commit', {
  provide: { server: { guards: { hasOwnCommit: () => true } } },
}) as AnySystem;
/** Planted bug: without client sessions, a retried command can be applied twice. */
const withoutSessions = variant(store, 'no-sessions', {
  parameters: { sessions: false },
}) as AnySystem;

/** A run under the swarm profile of a seed. */
function swarmRun(system: AnySystem, seed: number): Run {
  const parameters = { servers: seed % 2 === 0 ? 3 : 5, clients: 3, operations: 6 };
  const profile = swarm(system, seed, { parameters });
  return run(system, { seed, parameters, ...profile });
}

describe('every scenario', () => {
  test.each(Object.keys(kvRaft.scenarios ?? {}))(
    '%s: linearizable, and every request completes',
    (scenario) => {
      const result = run(store, { seed: 1, scenario });
      expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
      expect(result.properties.find(({ kind }) => kind === 'linearizable')?.exercised).toBe(true);
    },
  );
});

test('linearizable, and never stuck, under swarm profiles', () => {
  for (let seed = 1; seed <= sized(30, 10); seed++) {
    const result = swarmRun(store, seed);
    expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual(['holds', false]);
  }
});

describe('a leader that has committed nothing in its term', () => {
  test('delays a read, and would otherwise return a stale value', () => {
    const scenario = 'read-after-leader-change';
    expect(violatedIn(run(store, { seed: 1, scenario }))).toEqual([]);
    const broken = run(withoutOwnCommit, { seed: 1, scenario });
    expect(violatedIn(broken)).toEqual(['linearizable']);
    expect(broken.properties.at(-1)?.explanation?.blocked.operation).toBe('get("k1") -> ""');
  });
});

describe('a command that is sent again', () => {
  test('is executed once in a session, and twice without', () => {
    const scenario = 'lost-answer';
    expect(violatedIn(run(store, { seed: 1, scenario }))).toEqual([]);
    expect(violatedIn(run(withoutSessions, { seed: 1, scenario }))).toEqual(['linearizable']);
  });

  test('is executed twice within 60 swarm profiles, too', () => {
    const violatingSeed = Array.from({ length: 60 }, (_, index) => index + 1).find((seed) =>
      violatedIn(swarmRun(withoutSessions, seed)).includes('linearizable'),
    );
    expect(violatingSeed).toBeDefined();
  });
});

describe('sessions', () => {
  const machine = withSessions(keyValueStore, 2);
  const at = (index: number) => ({ index, client: 'c1', serial: 0 });
  const append = (session: number, serial: number) => ({
    type: 'command',
    session,
    serial,
    command: { f: 'append', key: 'k', value: 'x' },
  });
  const get = { f: 'get', key: 'k' };

  test('are identified by the index of their registration', () => {
    const { result } = machine.apply(machine.initial, { type: 'register' }, at(7));
    expect(result).toEqual({ session: 7 });
  });

  test('repeat a response without executing the command again', () => {
    let { state } = machine.apply(machine.initial, { type: 'register' }, at(1));
    for (let index = 2; index < 5; index++)
      ({ state } = machine.apply(state, append(1, 1), at(index)));
    expect(machine.read(state, get)).toBe('x');
    ({ state } = machine.apply(state, append(1, 2), at(5)));
    expect(machine.read(state, get)).toBe('xx');
  });

  test('that have expired give an error, never a second execution', () => {
    let { state } = machine.apply(machine.initial, { type: 'register' }, at(1));
    ({ state } = machine.apply(state, append(1, 1), at(2)));
    // Two sessions are kept, so the third registration evicts the least recently used one.
    for (const index of [3, 4]) ({ state } = machine.apply(state, { type: 'register' }, at(index)));
    const { state: after, result } = machine.apply(state, append(1, 1), at(5));
    expect(result).toEqual({ unknownSession: true });
    expect(after).toEqual(state);
  });

  test('that have expired leave the client unsure whether its command was executed', () => {
    // Only one session is kept for two clients, so each evicts the other.
    const { verdict, metrics } = run(store, {
      seed: 1,
      parameters: { clients: 2, sessionsKept: 1, operations: 6 },
      horizonMs: 4000,
    });
    expect(verdict).toBe('holds');
    expect(metrics.operations.returned).toBe(12);
  });
});

test('a read costs 2(n - 1) messages, no write and 4 delays (raft-costs.json)', () => {
  const readIndex = costs.items.find(({ id }) => id === 'readIndex');
  const query = { type: 'GET', key: 'k1' } as const;
  for (const n of [1, 3, 5]) {
    const runWithReadsAt = (afterMs: readonly number[]): Run =>
      run(store, {
        seed: 1,
        parameters: {
          servers: n,
          clients: 3,
          operations: 3,
          standing: 's1',
          electionMinMs: 150,
          electionMaxMs: 150,
          heartbeatMs: 600_000,
        },
        operations: afterMs.map((after, index) => ({
          process: `c${index + 1}`,
          operation: query,
          afterMs: after,
        })),
        latency: constant(10),
        forceLatency: constant(5),
        horizonMs: 2000,
      });
    const [baseline, singleRead] = [runWithReadsAt([]), runWithReadsAt([400])];
    const extraMessages = (result: Run): number =>
      result.metrics.messages.sent - baseline.metrics.messages.sent;
    expect(extraMessages(singleRead) - 2).toBe(evaluate(readIndex?.messages ?? '', { n }));
    expect(singleRead.metrics.writes.forced - baseline.metrics.writes.forced).toBe(
      Number(readIndex?.forcedWrites),
    );
    expect(singleRead.metrics.operations.latency.maxMs).toBe(n === 1 ? 20 : 40);
    // The two other reads arrive during the first one's round, and share the next round.
    if (n > 1) expect(extraMessages(runWithReadsAt([400, 405, 406])) - 6).toBe(2 * 2 * (n - 1));
  }
});
