/** Swarm tests of membership changes: always safe, and never stuck. */
import { test } from 'vitest';
import { expectIfPinned } from '../../seeds.ts';
import { sized } from '../../sizes.ts';
import { expectMembersExplained } from './members-explained.ts';

const profiles = sized(200, 60);

test('safe, and never stuck, under swarm profiles', () => {
  const counts = expectMembersExplained(profiles);
  for (const subject of ['recovered', 'several leaders', 'members changed', 'joint'])
    expectIfPinned(counts.get(subject) ?? 0, subject).toBeGreaterThan(profiles / 5);
  expectIfPinned(counts.get('snapshot installed') ?? 0).toBeGreaterThan(profiles / 30);
});

test('a majority that needs a slow disk waits for it', () => {
  // s1 is removed, leaving s2 and s3. A write on s2 takes longer than an election timeout.
  expectIfPinned(expectMembersExplained(1, 4129).get('blocked')).toBe(1);
});
