/** The smallest counterexample for three-phase commit, as in the literature. */
import { describe, expect, test } from 'vitest';
import { run } from '../../../src/index.ts';
import { threePhaseCommit } from '../../../src/protocols/index.ts';
import matrix from '../../calibration/fault-matrix.json' with { type: 'json' };

describe('the smallest violation', () => {
  const { minimalThreePhaseCommitViolation: minimal } = matrix;

  test(`${minimal.participants} participants: ${minimal.broken}`, () => {
    const result = run(threePhaseCommit, { seed: 1, scenario: 'partition-minimal', trace: true });
    expect(result.properties.filter(({ verdict }) => verdict === 'violated')).toMatchObject([
      { name: 'AC1 agreement' },
    ]);
    expect(result.end.observed).toMatchObject({ decided: { p1: 'commit', p2: 'abort' } });
    const steps = result.trace.flatMap(({ decision, effects }) => {
      const received =
        decision.type === 'deliver' ? [`${decision.to} gets ${decision.message.type}`] : [];
      const actions = effects.flatMap((effect) => {
        if (effect.type === 'send')
          return [`${effect.envelope.from} sends ${effect.envelope.message.type}`];
        return effect.type === 'mark' ? [`${effect.process} ${effect.name}`] : [];
      });
      return [decision.type, ...received, ...actions];
    });
    const order = [
      'coordinator sends PREPARE',
      'p1 voted',
      'p2 voted',
      'coordinator sends PRE_COMMIT',
      'cut',
      'p1 gets PRE_COMMIT',
      'p1 decided',
      'p2 decided',
    ];
    // Every step of the reference scenario happens, in the same order.
    const positions = order.map((step) => steps.indexOf(step));
    expect(positions.includes(-1), order[positions.indexOf(-1)]).toBe(false);
    expect(positions).toEqual(positions.toSorted((a, b) => a - b));
    expect(steps).not.toContain('p2 gets PRE_COMMIT');
  });

  test('without the split both commit, by TR4', () => {
    const faults = threePhaseCommit.scenarios?.['partition-minimal']?.faults?.slice(0, 1) ?? [];
    const options = { parameters: { participants: 2, votes: 'yes' }, faults } as const;
    const result = run(threePhaseCommit, { seed: 1, ...options });
    expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
    expect(result.end.observed).toMatchObject({ decided: { p1: 'commit', p2: 'commit' } });
  });
});
