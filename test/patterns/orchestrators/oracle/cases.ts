/**
 * Generated test cases: a program combined with an orchestrator, policies, a deployment, an operator action, compaction
 * and faults.
 */
import * as fc from 'fast-check';
import { type Program, programs } from './programs.ts';

export const coordinations = ['central', 'raft', 'paxos', '2pc', '3pc'] as const;
export const policyStacks = ['none', 'retry', 'all', 'fallback', 'failover'] as const;

/** Times are relative to the request. `node` is the number of an orchestrator; orchestrator 1 is the initial leader. */
export interface Crash {
  readonly node: number;
  readonly afterMs: number;
  readonly forMs: number;
}

export interface Case {
  readonly program: Program;
  readonly coordination: (typeof coordinations)[number];
  readonly policies: (typeof policyStacks)[number];
  readonly seed: number;
  /** The request is sent before the first election. */
  readonly isEarly: boolean;
  readonly hasIds: boolean;
  /**
   * If not null, a second release is deployed. The number is a seed that selects the parts before which the release
   * inserts new steps.
   */
  readonly release: number | null;
  readonly operator: { readonly act: 'cancel' | 'skip' | 'retry'; readonly afterMs: number } | null;
  readonly compactAfter: number;
  readonly crashes: readonly Crash[];
  /** `death`: the first orchestrator never restarts. `partition`: it is cut off from the others for a time. */
  readonly fault: 'none' | 'loss' | 'duplication' | 'service' | 'death' | 'partition';
}

const between = (min: number, max: number) => fc.noBias(fc.integer({ min, max }));
const forMs = fc.constantFrom(5, 60, 400);
const firstCrash = fc.record({ node: fc.constant(1), afterMs: between(15, 260), forMs });
const laterCrash = fc.record({ node: between(1, 3), afterMs: between(270, 800), forMs });

export const cases: fc.Arbitrary<Case> = fc.record({
  program: programs,
  coordination: fc.constantFrom(...coordinations),
  policies: fc.constantFrom('none', ...policyStacks),
  seed: between(1, 1_000_000),
  isEarly: fc.constantFrom(false, false, false, false, true),
  hasIds: fc.boolean(),
  release: fc.option(between(0, 1000), { freq: 2 }),
  operator: fc.option(
    fc.record({ act: fc.constantFrom('cancel', 'skip', 'retry'), afterMs: between(10, 300) }),
    { freq: 2 },
  ),
  compactAfter: fc.constantFrom(1000, 1, 3),
  crashes: fc.oneof(
    { weight: 1, arbitrary: fc.constant([]) },
    { weight: 3, arbitrary: fc.tuple(firstCrash) },
    { weight: 2, arbitrary: fc.tuple(firstCrash, laterCrash) },
    { weight: 1, arbitrary: fc.tuple(firstCrash, laterCrash, laterCrash) },
  ),
  fault: fc.constantFrom(
    'none',
    'none',
    'none',
    'loss',
    'duplication',
    'service',
    'death',
    'partition',
  ),
});
