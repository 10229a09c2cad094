/**
 * Compares the messages, forced writes and delays of three-phase commit with the published formulas
 * (test/calibration/three-phase-costs.json). There are no final acknowledgements, and pre-commit records are unforced.
 */
import { describe, expect, test } from 'vitest';
import { constant, type Run, run } from '../../../src/index.ts';
import { threePhaseCommit } from '../../../src/protocols/index.ts';
import { evaluate } from '../../calibration/formula.ts';
import costs from '../../calibration/three-phase-costs.json' with { type: 'json' };
import { decidedAt } from './decided-at.ts';

function runFaultFree(participants: number, latencyMs = 10, writeMs = 5): Run {
  const settings = {
    latency: constant(latencyMs),
    forceLatency: constant(writeMs),
    think: constant(0),
  };
  const parameters = { participants, votes: 'yes' } as const;
  return run(threePhaseCommit, { seed: 1, parameters, ...settings, trace: true });
}

const [basicWrites] = costs.forcedWrites;

describe('a commit without faults', () => {
  for (let n = 1; n <= 10; n++)
    test(`costs ${costs.messages} messages and ${basicWrites?.total} forced writes: N = ${n}`, () => {
      const { metrics, end } = runFaultFree(n);
      const { decided } = end.observed as { readonly decided: Readonly<Record<string, string>> };
      expect(Object.values(decided)).toEqual(Array(n + 1).fill('commit'));
      expect(metrics.messages.sent).toBe(evaluate(costs.messages, { N: n }));
      for (const type of ['PREPARE', 'VOTE', 'PRE_COMMIT', 'ACK', 'COMMIT'])
        expect(metrics.messagesByType[type]?.sent, type).toBe(n);
      expect(Object.keys(metrics.messagesByType)).toHaveLength(costs.steps.length);
      expect(metrics.writes.forced).toBe(evaluate(basicWrites?.total ?? '', { N: n }));
      // The pre-commit records are unforced. They reach the disk before any later forced write.
      expect(metrics.writes.unforced).toBe(n);
    });

  test('equals the published rows', () => {
    for (const { n, messages, forcedWritesBasic } of costs.rows) {
      const { metrics } = runFaultFree(n);
      expect([metrics.messages.sent, metrics.writes.forced]).toEqual([messages, forcedWritesBasic]);
    }
  });
});

describe('the timeline of a commit', () => {
  const { coordinatorDecides, participantsDecide } = costs.delays;
  for (const [latencyMs, writeMs] of [
    [10, 5],
    [1, 0],
    [0, 3],
    [7, 1],
    [2.5, 0.25],
  ] as const)
    test(`decides after ${coordinatorDecides} and ${participantsDecide} delays: d = ${latencyMs}, w = ${writeMs}`, () => {
      const result = runFaultFree(3, latencyMs, writeMs);
      // The coordinator decides after two forced writes, `prepared` and `commit`. A participant decides after a third.
      expect(decidedAt(result, /coordinator/)).toEqual([
        coordinatorDecides * latencyMs + 2 * writeMs,
      ]);
      expect(decidedAt(result, /^p/)).toEqual([participantsDecide * latencyMs + 3 * writeMs]);
    });
});
