/**
 * Swarm tests of two-phase commit: it is always safe and never stuck, and its planted bugs are found within a few
 * seeds.
 */
import { describe, expect, test } from 'vitest';
import { run, swarm, variant } from '../../../src/index.ts';
import { twoPhaseCommit } from '../../../src/protocols/index.ts';
import { bugs } from '../../bugs/two-phase-commit-bugs.ts';
import { expectIfPinned } from '../../seeds.ts';
import { expectExplained } from './explained.ts';

const seeds = 500;

test(`AC1 to AC3 hold and no run is stuck under ${seeds} swarm profiles`, () => {
  const counts = expectExplained(twoPhaseCommit, seeds);
  for (const subject of ['recovered', 'blocked', 'commit', 'abort'])
    expectIfPinned(counts.get(subject) ?? 0, subject).toBeGreaterThan(2);
});

describe('a planted bug is found within 150 swarm profiles', () => {
  test.each(bugs)('$name', ({ name, variation, parameters }) => {
    const broken = variant(twoPhaseCommit, name, variation);
    let violatingSeed: number | undefined;
    for (let seed = 0; seed < 150 && violatingSeed === undefined; seed++) {
      const anyVoteParameters = { ...parameters, votes: 'any' } as const;
      const profile = swarm(broken, seed, { parameters: anyVoteParameters });
      const { verdict } = run(broken, { seed, parameters: anyVoteParameters, ...profile });
      if (verdict === 'violated') violatingSeed = seed;
    }
    expect(violatingSeed).toBeDefined();
  });
});
