/** Swarm tests of Paxos within its fault model: always safe, and never stuck. */
import { test } from 'vitest';
import { expectIfPinned } from '../../seeds.ts';
import { expectExplained } from './explained.ts';

test('all invariants hold and no run is stuck under 200 swarm profiles', () => {
  const counts = expectExplained(200);
  for (const subject of ['recovered', '"v1"', '"v2"', '"v3"'])
    expectIfPinned(counts.get(subject) ?? 0, subject).toBeGreaterThan(5);
});
