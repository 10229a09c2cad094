/**
 * Compares the messages, forced writes and delays of the quorum variants with the published formulas
 * (test/calibration/three-phase-costs.json): those of three-phase commit, plus one forced write at every site.
 */
import { describe, expect, test } from 'vitest';
import { type AnySystem, constant, type Run, run } from '../../../src/index.ts';
import { enhancedThreePhaseCommit, quorumThreePhaseCommit } from '../../../src/protocols/index.ts';
import { evaluate } from '../../calibration/formula.ts';
import costs from '../../calibration/three-phase-costs.json' with { type: 'json' };
import { decidedAt } from '../three-phase-commit/decided-at.ts';

const systems = [
  quorumThreePhaseCommit,
  enhancedThreePhaseCommit,
] as unknown as readonly AnySystem[];
const [, quorumWrites] = costs.forcedWrites;

function runFaultFree(system: AnySystem, participants: number, latencyMs = 10, writeMs = 5): Run {
  const settings = {
    latency: constant(latencyMs),
    forceLatency: constant(writeMs),
    think: constant(0),
  };
  const parameters = { participants, votes: 'yes' } as const;
  return run(system, { seed: 1, parameters, ...settings, trace: true });
}

describe.each(systems)('a commit of $name without faults', (system) => {
  for (let n = 1; n <= 10; n++)
    test(`costs ${costs.messages} messages and ${quorumWrites?.total} forced writes: N = ${n}`, () => {
      const { metrics, end } = runFaultFree(system, n);
      const { decided } = end.observed as { readonly decided: Readonly<Record<string, string>> };
      expect(Object.values(decided)).toEqual(Array(n + 1).fill('commit'));
      expect(metrics.messages.sent).toBe(evaluate(costs.messages, { N: n }));
      for (const type of ['PREPARE', 'VOTE', 'PRE_COMMIT', 'ACK', 'COMMIT'])
        expect(metrics.messagesByType[type]?.sent, type).toBe(n);
      expect(Object.keys(metrics.messagesByType)).toHaveLength(costs.steps.length);
      expect(metrics.writes.forced).toBe(evaluate(quorumWrites?.total ?? '', { N: n }));
      expect(metrics.writes.unforced).toBe(0);
    });

  test('equals the published rows', () => {
    for (const { n, messages, forcedWritesQuorum } of costs.rows) {
      const { metrics } = runFaultFree(system, n);
      const measured = [metrics.messages.sent, metrics.writes.forced];
      expect(measured).toEqual([messages, forcedWritesQuorum]);
    }
  });

  const { coordinatorDecides, participantsDecide } = costs.delays;
  for (const [latencyMs, writeMs] of [
    [10, 5],
    [1, 0],
    [0, 3],
    [7, 1],
    [2.5, 0.25],
  ] as const)
    test(`decides after ${coordinatorDecides} and ${participantsDecide} delays: d = ${latencyMs}, w = ${writeMs}`, () => {
      const result = runFaultFree(system, 3, latencyMs, writeMs);
      // Four sequential forced writes: `prepared`, `pre-commit` twice, and `commit`. A participant decides after a
      // fifth.
      expect(decidedAt(result, /coordinator/)).toEqual([
        coordinatorDecides * latencyMs + 4 * writeMs,
      ]);
      expect(decidedAt(result, /^p/)).toEqual([participantsDecide * latencyMs + 5 * writeMs]);
    });
});
