/**
 * Golden digests, as a regression baseline: the values were copied from our own output, and only show that runs are
 * unchanged. Changing the model, the simulator or two-phase commit may change them; review the cause before updating
 * them.
 */
import { expect, test } from 'vitest';
import { exponential, run, uniform } from '../../src/index.ts';
import { twoPhaseCommit } from '../../src/protocols/index.ts';
import pinned from './digests.json' with { type: 'json' };

const { 'random weather': randomSettingsDigest, ...scenarios } = pinned;

for (const [scenario, digest] of Object.entries(scenarios))
  test(`${scenario} with seed 7 matches its pinned digest`, () => {
    expect(run(twoPhaseCommit, { seed: 7, scenario }).digest).toBe(digest);
  });

test('a run with random settings and seed 7 matches its pinned digest', () => {
  const result = run(twoPhaseCommit, {
    seed: 7,
    latency: uniform(1, 30),
    forceLatency: exponential(4, 1),
    parameters: { votes: 'any', participants: 5 },
    faults: [
      { fault: 'loss', probability: 0.3, atMs: 0, forMs: 400 },
      { fault: 'crash', node: 'coordinator', atMs: 30, forMs: 100 },
    ],
  });
  expect(result.digest).toBe(randomSettingsDigest);
});

test('every scenario has a pinned digest, and all digests differ', () => {
  expect(Object.keys(scenarios).sort()).toEqual(Object.keys(twoPhaseCommit.scenarios ?? {}).sort());
  expect(new Set(Object.values(pinned)).size).toBe(Object.keys(pinned).length);
});
