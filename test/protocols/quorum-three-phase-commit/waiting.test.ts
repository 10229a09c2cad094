/**
 * Tests two liveness mechanisms on runs that fail without them: timeouts that grow when elections pre-empt each other,
 * and inquiries to sites that may have learned more since they acknowledged.
 */
import { describe, expect, test } from 'vitest';
import { assign } from 'xstate';
import { type AnySystem, type Run, run, swarm, variant } from '../../../src/index.ts';
import { enhancedThreePhaseCommit, quorumThreePhaseCommit } from '../../../src/protocols/index.ts';
import { sampled } from '../../sizes.ts';

const systems = [
  quorumThreePhaseCommit,
  enhancedThreePhaseCommit,
] as unknown as readonly AnySystem[];

/** The run of swarm.integration.test.ts with that seed. */
function swarmRun(
  system: AnySystem,
  seed: number,
  overrides: Readonly<Record<string, string>> = {},
): Run {
  const votes = seed % 3 === 0 ? 'yes' : 'any';
  const parameters = { participants: 1 + (seed % 5), votes, ...overrides };
  return run(system, { seed, parameters, ...swarm(system, seed, { parameters }) });
}

const epochs = ({ end }: Run): readonly number[] =>
  end.all.flatMap((site) =>
    site.up && 'epoch' in site.context ? [site.context.epoch as number] : [],
  );

describe.each(sampled(systems, 2))('in $name', (system) => {
  test('elections pre-empt each other forever where timeouts are fixed, and not where they grow', () => {
    const duel = run(system, { seed: 1, scenario: 'duel' });
    expect(duel.outcome).toBe('stuck');
    // Every site has been elected seventeen times, and none has decided.
    expect(Math.min(...epochs(duel))).toBeGreaterThan(50);
    expect(duel.end.observed).toMatchObject({ decided: {} });
    const growing = run(system, { seed: 1, scenario: 'duel-growing' });
    expect([growing.verdict, growing.outcome]).toEqual(['holds', 'recovered']);
    expect(Math.max(...epochs(growing))).toBeLessThan(10);
  });

  test('swarm seed 4857: a disk that stays slow blocks a run with fixed timeouts, and not with growing ones', () => {
    expect(swarmRun(system, 4857, { timeouts: 'fixed' }).outcome).toBe('blocked');
    expect(swarmRun(system, 4857).outcome).toBe('recovered');
  });

  const withoutInquiries = variant(system, 'does-not-ask', {
    provide: { coordinator: { actions: { inquireOfAcknowledged: assign({}) } } },
  }) as AnySystem;
  test.each([5851, 15_843])(
    'swarm seed %i: a participant that has acknowledged must be queried again',
    (seed) => {
      expect(swarmRun(withoutInquiries, seed).outcome).toBe('stuck');
      expect(swarmRun(system, seed).outcome).not.toBe('stuck');
    },
  );
});
