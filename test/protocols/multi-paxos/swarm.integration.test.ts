/** Swarm tests of Multi-Paxos within its fault model: always safe, and never stuck. */
import { test } from 'vitest';
import { expectIfPinned } from '../../seeds.ts';
import { sized } from '../../sizes.ts';
import { expectExplained } from './explained.ts';

const profiles = sized(60, 20);

test.each([false, true])(
  'the invariants hold and no run is stuck under swarm profiles, groupCommit=%s',
  (groupCommit) => {
    const counts = expectExplained(profiles, groupCommit);
    for (const subject of ['recovered', 'applied', 'all exercised'])
      expectIfPinned(counts.get(subject) ?? 0, subject).toBeGreaterThan(profiles / 4);
  },
);
