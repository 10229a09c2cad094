/** Planted bugs in Raft's leases, each a small change of one rule, with the faults under which clients observe it. */
import type { AnyStateMachine } from 'xstate';
import type { RunOptions, Variation } from '../../src/index.ts';
import type { RuleArgs, ServerInput } from '../../src/protocols/logs/raft/core/state.ts';
import { renewedAt } from '../../src/protocols/logs/raft/store/leases.ts';

export interface LeaseBug {
  readonly name: string;
  readonly mutation: string;
  readonly source: string;
  readonly variation: Variation;
  /** One run of `kv-raft/leases`. */
  readonly run: Omit<RunOptions, 'seed'>;
}

type Rules = Parameters<AnyStateMachine['provide']>[0];
const guards = (rules: object): Variation => ({ provide: { server: { guards: rules } as Rules } });

/** The local clock reading that is attached to every event. */
const now = ({ event }: RuleArgs): number => (event as unknown as { readonly now: number }).now;

const get = { type: 'GET', key: 'k1' } as const;
/** c2 cannot reach s1 and tries the next servers, while c1 keeps reading at s1. */
const operations = [
  { process: 'c2', operation: { type: 'PUT', key: 'k1', value: 'new ' }, afterMs: 262 },
  { process: 'c1', operation: get, afterMs: 240 },
  ...Array.from({ length: 90 }, () => ({ process: 'c1', operation: get, afterMs: 3 })),
] as const;

const bidirectional = (a: string, b: string): readonly (readonly [string, string])[] => [
  [a, b],
  [b, a],
];
/** Cuts s1 off from s2 and c2 only, so s2 starts an election while s3 still follows s1. */
const partialPartition = {
  fault: 'partition',
  links: [...bidirectional('s1', 's2'), ...bidirectional('s1', 'c2')],
  atMs: 256,
  forMs: 400,
} as const;
/** s3 acknowledges the heartbeat of 403 ms at 404 ms, and receives the vote request of s2 at 405 ms. */
const noDrift = { standing: `s1 s2${' s1,s2,s3'.repeat(10)}`, driftPercent: 0 };

export const leaseBugs: readonly LeaseBug[] = [
  {
    name: 'lease-ignores-drift',
    mutation: 'The lease is not shortened by the bound of the drift of clocks.',
    source: 'dissertation 6.4.1',
    variation: guards({
      holdsLease: (args: RuleArgs) => now(args) < (renewedAt(args.context) ?? 0) + 150,
    }),
    run: { scenario: 'slow-leader' },
  },
  {
    name: 'lease-of-one-answer',
    mutation: 'A response from any single server renews the lease.',
    source: 'own: of five servers two are no majority',
    variation: guards({
      holdsLease: (args: RuleArgs) =>
        now(args) <
        Math.max(0, ...Object.values(args.context.renewed ?? {})) + args.context.leaseMs,
    }),
    run: {
      scenario: 'quick',
      parameters: { ...noDrift, servers: 5, standing: 's1 s3 s4' },
      operations,
      faults: [{ fault: 'partition', groups: [['s1', 's2', 'c1']], atMs: 256, forMs: 600 }],
    },
  },
  {
    name: 'candidates-heeded',
    mutation: 'A server with a live leader still votes for another candidate.',
    source: 'own: the assumption behind a lease (dissertation 4.2.3)',
    variation: guards({ ignoresCandidates: () => false }),
    run: { scenario: 'quick', parameters: noDrift, operations, faults: [partialPartition] },
  },
  {
    name: 'promise-forgotten-by-crash',
    mutation: 'A restarted server votes immediately, whatever it promised before the crash.',
    source: 'own: a promise must survive a crash',
    variation: {
      recover: {
        server: (records, original) => ({
          ...(original(records) as ServerInput),
          isRestarted: false,
        }),
      },
    },
    run: {
      scenario: 'quick',
      parameters: noDrift,
      operations,
      faults: [partialPartition, { fault: 'crash', node: 's3', atMs: 404.3, forMs: 0.4 }],
    },
  },
];
