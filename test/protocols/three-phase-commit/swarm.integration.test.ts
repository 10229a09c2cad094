/** Swarm tests of three-phase commit within its fault model: always safe, and blocked only by a total failure. */
import { test } from 'vitest';
import { expectIfPinned } from '../../seeds.ts';
import { expectExplained } from './explained.ts';

test('AC1 to AC3 hold and no run is stuck under swarm profiles', () => {
  const counts = expectExplained(100);
  for (const subject of ['recovered', 'commit', 'abort'])
    expectIfPinned(counts.get(subject) ?? 0, subject).toBeGreaterThan(10);
});
