/** PreVote and CheckQuorum keep a leader from being deposed by servers that cannot receive its messages. */
import { describe, expect, test } from 'vitest';
import { type AnySystem, constant, run, swarm, variant } from '../../../src/index.ts';
import { raft } from '../../../src/protocols/index.ts';
import { evaluate } from '../../calibration/formula.ts';
import costs from '../../calibration/raft-costs.json' with { type: 'json' };

const seeds = [1, 2, 3];

/** The number of leaders during ten seconds of a partial partition. */
function countLeaders(rules: object, seed: number, system: AnySystem = raft as AnySystem): number {
  const { verdict, end } = run(system, {
    seed,
    scenario: 'partial-links',
    parameters: { ...rules },
  });
  expect(verdict).toBe('holds');
  return Object.keys((end.observed as { readonly leaders: object }).leaders).length;
}

describe('5 servers, of which 3 are fully connected and 2 reach only one server each', () => {
  test('with neither rule no leader stays: raft-no-check-quorum', () => {
    for (const seed of seeds) expect(countLeaders({}, seed)).toBeGreaterThan(10);
  });

  test.each([{ preVote: true }, { checkQuorum: true }, { preVote: true, checkQuorum: true }])(
    'the first leader stays: %o',
    (rules) => {
      for (const seed of seeds) expect(countLeaders(rules, seed)).toBe(1);
    },
  );
});

test('servers with a live leader reject candidates: s4 cannot reach s1, and all others reach both', () => {
  const leaderCount = (system: AnySystem): number => {
    const { end } = run(system, {
      seed: 1,
      parameters: { servers: 5, preVote: true, standing: 's1 s4 s1 s4' },
      faults: [
        {
          fault: 'partition',
          links: [
            ['s1', 's4'],
            ['s4', 's1'],
          ],
          atMs: 500,
        },
      ],
    });
    return Object.keys((end.observed as { readonly leaders: object }).leaders).length;
  };
  expect(leaderCount(raft as AnySystem)).toBe(1);
  const ignoresLeader = { provide: { server: { guards: { hasLeader: () => false } } } };
  // The leader changes only once: s1, which is cut off from s4, then lacks entries that s4 committed and cannot win
  // again.
  expect(leaderCount(variant(raft as AnySystem, 'deaf', ignoresLeader) as AnySystem)).toBe(2);
});

describe('a server that was cut off', () => {
  const termAtEnd = (preVote: boolean): number => {
    const { end } = run(raft, {
      seed: 1,
      parameters: { preVote, servers: 3 },
      faults: [{ fault: 'partition', groups: [['s3']], atMs: 0, forMs: 3000 }],
      horizonMs: 5000,
    });
    return Math.max(...end.all.map((server) => (server.up ? (server.context.term ?? 0) : 0)));
  };
  test('rejoins with an unchanged term, or with a high one without PreVote', () => {
    expect(termAtEnd(true)).toBe(1);
    expect(termAtEnd(false)).toBeGreaterThan(5);
  });
});

test('a leader that gets no responses steps down, unless CheckQuorum is off', () => {
  const endsWithLeader = (checkQuorum: boolean): boolean => {
    const { end } = run(raft, {
      seed: 1,
      parameters: { checkQuorum, standing: 's1' },
      faults: [{ fault: 'partition', groups: [['s1']], atMs: 600 }],
      horizonMs: 2000,
    });
    return end.all.some((server) => server.in('leader'));
  };
  expect([endsWithLeader(true), endsWithLeader(false)]).toEqual([false, true]);
});

test('pre-vote costs 2(n - 1) messages, one round trip and no write (raft-costs.json)', () => {
  const preVoteCosts = costs.items.find(({ id }) => id === 'preVote');
  for (const n of [1, 2, 3, 5]) {
    const election = (preVote: boolean) => {
      const { metrics, trace } = run(raft, {
        seed: 1,
        parameters: {
          preVote,
          servers: n,
          commands: 0,
          standing: 's1',
          electionMinMs: 150,
          electionMaxMs: 150,
        },
        latency: constant(10),
        forceLatency: constant(5),
        horizonMs: 220,
        trace: true,
      });
      const elected = trace.find(({ effects }) =>
        effects.some((effect) => effect.type === 'mark' && effect.name === 'elected'),
      );
      return { metrics, atMs: (elected?.atUs ?? 0) / 1000 };
    };
    const [baseline, result] = [election(false), election(true)];
    expect(result.metrics.messages.sent - baseline.metrics.messages.sent).toBe(
      evaluate(preVoteCosts?.messages ?? '', { n }),
    );
    expect(result.metrics.writes.forced).toBe(baseline.metrics.writes.forced);
    expect(result.atMs - baseline.atMs).toBe(n === 1 ? 0 : 20 * (preVoteCosts?.roundTrips ?? 0));
  }
});

test('safe, and never stuck, under 30 swarm profiles', () => {
  for (let seed = 1; seed <= 30; seed++) {
    const parameters = {
      servers: seed % 2 === 0 ? 3 : 5,
      preVote: true,
      checkQuorum: seed % 3 > 0,
    };
    const profile = { ...swarm(raft, seed, { parameters }), horizonMs: 4000 };
    const result = run(raft, { seed, parameters, ...profile });
    expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual(['holds', false]);
  }
});
