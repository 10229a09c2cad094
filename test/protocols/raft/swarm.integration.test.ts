/** Swarm tests of Raft: always safe, and blocked only without a majority. */
import { expect, test } from 'vitest';
import { run, swarm } from '../../../src/index.ts';
import { raft } from '../../../src/protocols/index.ts';
import { expectIfPinned } from '../../seeds.ts';
import { sized } from '../../sizes.ts';
import { expectExplained } from './explained.ts';

const profiles = sized(60, 30);

test.each([3, 5])('%d servers: safe, and never stuck, under swarm profiles', (servers) => {
  const counts = expectExplained(servers, profiles);
  for (const subject of ['recovered', 'several leaders'])
    expectIfPinned(counts.get(subject) ?? 0, subject).toBeGreaterThan(profiles / 10);
});

test('a client whose responses are always lost retries forever, so the run is blocked and never idle', () => {
  const parameters = { servers: 3, clients: 2 };
  const { outcome, reason } = run(raft, {
    seed: 9835,
    parameters,
    ...swarm(raft, 9835, { parameters }),
    horizonMs: 64_000,
  });
  expect([outcome, reason]).toEqual(['blocked', 'c1 reaches no leader of a majority']);
});
