/**
 * Compares linear two-phase commit with the published formulas (test/calibration/family-costs.json), and tests which
 * site waits for which in its scenarios.
 */
import { describe, expect, test } from 'vitest';
import { constant, type Run, run } from '../../../src/index.ts';
import { linearCommit } from '../../../src/protocols/index.ts';
import costs from '../../calibration/family-costs.json' with { type: 'json' };
import { evaluate } from '../../calibration/formula.ts';
import { sized } from '../../sizes.ts';

const { linear } = costs;

function runFaultFree(participants: number, votes: 'yes' | 'one-no' | 'any', seed = 1): Run {
  return run(linearCommit, { seed, scenario: 'fault-free', parameters: { participants, votes } });
}

const observedIn = ({ end }: Run) =>
  end.observed as {
    readonly decided: Readonly<Record<string, string>>;
    readonly votes: Readonly<Record<string, boolean>>;
  };

describe('a commit without faults', () => {
  for (let n = 1; n <= 10; n++)
    test(`costs ${linear.messagesCommit} messages and ${linear.totalForcedWrites} forced writes: S = ${n + 1}`, () => {
      const result = runFaultFree(n, 'yes');
      const { messages, messagesByType, writes, nodes } = result.metrics;
      const variables = { N: n, S: n + 1 };
      expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
      expect(messages.sent).toBe(evaluate(linear.messagesCommit, variables));
      expect(messagesByType.VOTE?.sent).toBe(n);
      expect(messagesByType.COMMIT?.sent).toBe(n);
      expect(writes).toEqual({
        forced: evaluate(linear.totalForcedWrites, variables),
        unforced: 0,
      });
      for (const site of ['coordinator', ...Array.from({ length: n - 1 }, (_, i) => `p${i + 1}`)])
        expect(nodes[site]?.writes.forced).toBe(
          evaluate(linear.participantForcedWrites, variables),
        );
      expect(nodes[`p${n}`]?.writes.forced).toBe(evaluate(linear.lastSiteForcedWrites, variables));
    });

  test('equals the published rows, delays included', () => {
    for (const { n, messages, forcedWrites, delays } of linear.rows) {
      const { metrics } = runFaultFree(n, 'yes');
      expect([metrics.messages.sent, metrics.writes.forced]).toEqual([messages, forcedWrites]);
      const parameters = { participants: n, votes: 'yes' } as const;
      const settings = { latency: constant(1), forceLatency: constant(0), think: constant(0) };
      const timed = run(linearCommit, { seed: 1, parameters, ...settings });
      expect(timed.metrics.operations.latency.maxMs).toBe(delays);
    }
  });

  test.each([
    { d: 10, w: 5 },
    { d: 0, w: 3 },
    { d: 2.5, w: 0.25 },
  ])('all steps are sequential, so the client waits for their sum: d = $d, w = $w', ({ d, w }) => {
    for (const n of [1, 2, 5]) {
      const settings = { latency: constant(d), forceLatency: constant(w), think: constant(0) };
      const parameters = { participants: n, votes: 'yes' } as const;
      const { metrics } = run(linearCommit, { seed: 1, parameters, ...settings });
      const variables = { S: n + 1 };
      expect(metrics.operations.latency.maxMs).toBeCloseTo(
        evaluate(linear.delays, variables) * d + evaluate(linear.totalForcedWrites, variables) * w,
        6,
      );
    }
  });
});

test('an abort costs one message per site, and one more per site before the no voter', () => {
  const seenNoVoters = new Set<number>();
  for (let seed = 1; seed <= sized(300, 100); seed++) {
    const result = runFaultFree(4, 'any', seed);
    const { votes, decided } = observedIn(result);
    const noVoter = [1, 2, 3, 4].find((position) => votes[`p${position}`] === false);
    if (noVoter === undefined) continue;
    expect(new Set(Object.values(decided))).toEqual(new Set(['abort']));
    expect(result.metrics.messages.sent).toBe(4 + noVoter);
    // A site that has forwarded its yes vote forces both records; the others force none.
    expect(result.metrics.writes.forced).toBe(2 * noVoter);
    seenNoVoters.add(noVoter);
  }
  expect([...seenNoVoters].sort()).toEqual([1, 2, 3, 4]);
});

describe('the scenario', () => {
  const cases: readonly (readonly [string, boolean, string | undefined])[] = [
    ['coordinator-crash', false, 'coordinator, p1, p2 are in doubt and p3 is down'],
    ['coordinator-crash', true, 'coordinator, p1, p2 are in doubt and p3 is down'],
    ['one-informed', false, undefined],
    ['informed-crash', false, 'coordinator, p1 are in doubt and p2 is down'],
    ['informed-crash', true, 'coordinator, p1 are in doubt and p2 is down, p3 is down'],
    ['initiator-crash', false, undefined],
    ['participant-crash-before-vote', false, 'coordinator is in doubt and p1 is down'],
    ['participant-crash-before-vote', true, undefined],
    ['partition-unhealed', false, 'coordinator, p1, p2 are in doubt and p3 is cut off'],
  ];
  test.each(cases)('%s, cooperative %s: waits because %s', (scenario, cooperative, reason) => {
    const result = run(linearCommit, { seed: 1, scenario, parameters: { cooperative } });
    expect([result.verdict, result.reason]).toEqual(['holds', reason]);
    expect(result.unreached).toEqual([]);
  });
});
