/** Quorum three-phase commit and E3PC under swarm profiles. */
import { describe, expect, test } from 'vitest';
import { type AnySystem, run, swarm } from '../../../src/index.ts';
import { enhancedThreePhaseCommit, quorumThreePhaseCommit } from '../../../src/protocols/index.ts';
import { expectIfPinned, soakSeeds } from '../../seeds.ts';

const systems = [
  quorumThreePhaseCommit,
  enhancedThreePhaseCommit,
] as unknown as readonly AnySystem[];

describe.each(systems)('$name', (system) => {
  test('AC1 to AC3 hold and no run is stuck under swarm profiles', () => {
    const counts: Record<string, number> = {};
    for (const seed of soakSeeds(60)) {
      const votes = seed % 3 === 0 ? 'yes' : 'any';
      const parameters = { participants: 1 + (seed % 5), votes };
      const result = run(system, { seed, parameters, ...swarm(system, seed, { parameters }) });
      expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual([
        'holds',
        false,
      ]);
      if (result.outcome === 'blocked')
        expect(result.reason, `seed ${seed}`).toMatch(
          /in doubt, and neither a commit nor an abort quorum is in reach$|^a node is paused or/,
        );
      const { decided } = result.end.observed as { readonly decided: Record<string, string> };
      for (const subject of [result.outcome, ...new Set(Object.values(decided))])
        counts[subject] = (counts[subject] ?? 0) + 1;
    }
    for (const subject of ['recovered', 'commit', 'abort'])
      expectIfPinned(counts[subject] ?? 0, subject).toBeGreaterThan(0);
  });
});
