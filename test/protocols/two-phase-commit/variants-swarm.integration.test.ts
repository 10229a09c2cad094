/** Two-phase commit with read-only participants, in a line and in a tree, under swarm profiles. */
import { test } from 'vitest';
import type { AnySystem } from '../../../src/index.ts';
import {
  linearCommit,
  presumedAbort,
  presumedCommit,
  treeCommit,
  twoPhaseCommit,
} from '../../../src/protocols/index.ts';
import { expectIfPinned } from '../../seeds.ts';
import { expectExplained } from './explained.ts';
import { expectRelativeExplained } from './relatives.ts';

test.each([twoPhaseCommit, presumedAbort, presumedCommit])(
  '$name: with readers AC1 to AC3 hold and no run is stuck under swarm profiles',
  (system) => {
    const counts = expectExplained(system, 200, (participants) => participants >> 1);
    for (const subject of ['recovered', 'blocked', 'commit', 'abort'])
      expectIfPinned(counts.get(subject) ?? 0, subject).toBeGreaterThan(0);
  },
);

test.each([
  [linearCommit as AnySystem, () => ({})],
  [treeCommit as AnySystem, (seed: number) => ({ fanOut: 1 + (seed % 4) })],
] as const)('$name: no run is stuck under swarm profiles', (system, extraParameters) => {
  const counts = expectRelativeExplained(system, 200, extraParameters);
  for (const subject of ['recovered', 'blocked', 'commit', 'abort'])
    expectIfPinned(counts.get(subject) ?? 0, subject).toBeGreaterThan(0);
});
