/**
 * Exhaustive searches from the state after cascading failures. They show that Skeen's rules leave a connected quorum
 * blocked while Keidar and Dolev's (E3PC) do not, and why E3PC needs its attempts and epochs.
 */

import { describe, expect, test } from 'vitest';
import { emit } from 'xstate';
import {
  type AnySystem,
  type CheckResult,
  check,
  run,
  send,
  type Variation,
  variant,
} from '../../../src/index.ts';
import {
  agreement,
  connectedQuorumDecides,
  enhancedThreePhaseCommit,
  quorumThreePhaseCommit,
} from '../../../src/protocols/index.ts';

const quorum = quorumThreePhaseCommit as AnySystem;
const enhanced = enhancedThreePhaseCommit as AnySystem;

type InDoubtState = readonly [standing: string, attempt: number, epoch: number];

/** The durable state of three participants after failures; the coordinator has completed phase 1. */
type DurableStates = Readonly<Record<'p1' | 'p2' | 'p3', InDoubtState | 'abort'>>;

/**
 * p1 was partitioned after it alone received PRE_COMMIT. p2 was elected and has pre-aborted; p3 has only reported its
 * state.
 */
const reconnected: DurableStates = {
  p1: ['pre-committed', 1, 1],
  p2: ['pre-aborted', 3, 3],
  p3: ['waiting', 0, 3],
};

/** Later: p3 has pre-aborted too, p2 has aborted without notifying anyone, and p1 has received the state request. */
const decided: DurableStates = {
  p1: ['pre-committed', 1, 3],
  p2: 'abort',
  p3: ['pre-aborted', 3, 3],
};

function checkFrom(
  system: AnySystem,
  durableStates: DurableStates,
  variation: Variation = {},
): CheckResult {
  const changed = variant(system, 'from-the-middle', {
    ...variation,
    properties: [agreement, connectedQuorumDecides] as never,
    starts: (parameters) => {
      const nodes = system.nodes(parameters) as Record<string, { readonly input: object }>;
      const recovered = Object.entries(durableStates).map(([site, siteState]) => {
        const [standing, attempt, epoch] = siteState;
        const doubt = { found: 'doubt', standing, attempt, epoch };
        const recoveredState = siteState === 'abort' ? { found: 'abort' } : doubt;
        return [site, { ...nodes[site]?.input, recovered: recoveredState }];
      });
      const coordinator = { ...nodes.coordinator?.input, recovered: 'pre-commit' };
      return [{ ...Object.fromEntries(recovered), coordinator }];
    },
  });
  return check(changed as AnySystem, {
    parameters: { participants: 3, votes: 'yes', elections: 4 },
    timing: 'synchronous',
    scope: { crashes: 1, restarts: 0, loss: false, duplication: false },
    stopAtViolation: false,
    maxStates: 1_000_000,
  });
}

const violated = ({ properties }: CheckResult): readonly string[] =>
  properties.filter(({ verdict }) => verdict === 'violated').map(({ name }) => name);

describe('when partitioned sites reconnect', () => {
  test('Skeen leaves a connected quorum blocked', () => {
    const result = checkFrom(quorum, reconnected);
    expect([violated(result), result.complete]).toEqual([['connected quorum decides'], true]);
  });

  test('E3PC decides, consistently with the earlier attempt', () => {
    for (const durableStates of [reconnected, decided]) {
      const result = checkFrom(enhanced, durableStates);
      expect([result.verdict, result.complete]).toEqual(['holds', true]);
    }
  });

  test('the same in a run, and Skeen decides when the third is back', () => {
    const runs = [quorum, enhanced].map((system) => run(system, { seed: 1, scenario: 'cascade' }));
    expect(runs.map(({ outcome }) => outcome)).toEqual(['blocked', 'recovered']);
    expect(runs[0]?.reason).toMatch(/^p1, p2 are in doubt/);
    const returned = run(quorum, { seed: 1, scenario: 'cascade-and-return' });
    expect([returned.verdict, returned.outcome]).toEqual(['holds', 'recovered']);
  });
});

describe('E3PC needs what it keeps on disk', () => {
  interface Context {
    readonly reports: Readonly<Record<string, { readonly standing: string }>>;
  }
  interface ParticipantContext {
    readonly epoch: number;
    readonly standing: string;
  }
  const somePreCommitted = ({ context }: { readonly context: Context }): boolean =>
    Object.values(context.reports).some(({ standing }) => standing === 'pre-committed');

  test('an elected coordinator that continues any pre-commit instead of the latest attempt', () => {
    const guards = { commitRuleHolds: somePreCommitted };
    expect(
      violated(checkFrom(enhanced, decided, { provide: { participant: { guards } } })),
    ).toContain('AC1 agreement');
  });

  test('a participant that does not log the attempt in which it changed phase', () => {
    const reportWithoutAttempt = ({
      context,
      event,
    }: {
      context: ParticipantContext;
      event: { from: string };
    }) =>
      send(event.from, {
        type: 'STATE',
        epoch: context.epoch,
        standing: context.standing,
        attempt: 0,
      });
    const reportState = emit(reportWithoutAttempt as never);
    const variation = { provide: { participant: { actions: { reportState } } } } as Variation;
    expect(violated(checkFrom(enhanced, decided, variation))).toContain('AC1 agreement');
  });
});
