/** The key-value store on Raft with lease reads. It is linearizable while clock drift stays within the bound. */
import { constant } from '../../../../model/data/distribution.ts';
import type { Fault } from '../../../../model/situation/faults.ts';
import type { Scenario } from '../../../../model/situation/scenario.ts';
import { variant } from '../../../../model/system/variant.ts';
import { kvRaft } from './system.ts';

/**
 * Messages and writes take far less than the election timeout, so that a new leader is elected soon after the lease
 * ends.
 */
const fastTiming = { latency: constant(1), forceLatency: constant(1), horizonMs: 3000 } as const;

/** Parameters that make s1 the first leader and s2 the second. */
const parameters = {
  firstCandidates: 's1 s2',
  electionMinMs: 150,
  electionMaxMs: 160,
  heartbeatMs: 50,
} as const;

const drift = (node: string, percent: number): Fault => ({
  fault: 'clock-drift',
  node,
  rate: (100 + percent) / 100,
  // Earlier, a server with a fast clock would win the first election.
  atMs: 253,
});

/** The worst case: the leader's clock is slow by the full drift, and the other clocks are fast by it. */
const worstCaseDrift = (percent: number): readonly Fault[] => [
  drift('s1', -percent),
  drift('s2', percent),
  drift('s3', percent),
];

const put = { type: 'PUT', key: 'k1', value: 'new ' } as const;
const get = { type: 'GET', key: 'k1' } as const;

/**
 * s1 sends its last heartbeat at 253 ms and is then partitioned together with c1. c2 gets no response from s1 and
 * retries 160 ms later at s2, the leader since 382 ms. Meanwhile c1 keeps reading from s1.
 */
const deposedLeaderScenario = (driftPercent: number): Omit<Scenario, 'description'> => ({
  parameters: { ...parameters, driftPercent },
  ...fastTiming,
  operations: [
    { process: 'c2', operation: put, afterMs: 258 },
    { process: 'c1', operation: get, afterMs: 240 },
    ...Array.from({ length: 60 }, () => ({ process: 'c1', operation: get, afterMs: 3 })),
  ],
  faults: [
    ...worstCaseDrift(20),
    { fault: 'partition', groups: [['s1', 'c1']], atMs: 256, forMs: 400 },
  ],
});

export const leaseScenarios = {
  'fault-free': {
    description: 'No faults: the leader serves reads locally.',
    ...fastTiming,
    think: constant(300),
  },
  quick: {
    description: 'The same with fast messages, s1 as the first leader and s2 as the next one.',
    parameters,
    ...fastTiming,
  },
  'slow-leader': {
    description:
      'The leader is partitioned away with the slowest allowed clock, and the others have the fastest: its lease ' +
      'still expires in time.',
    ...deposedLeaderScenario(20),
  },
  'drift-denied': {
    description: 'The same if the lease ignores clock drift: a read returns a stale value.',
    ...deposedLeaderScenario(0),
  },
} as const satisfies Record<string, Scenario>;

/** The key-value store on Raft, whose leader answers reads under a lease. */
export const kvRaftLeases = variant(kvRaft, 'leases', {
  description: 'A key-value store on Raft with leader leases for reads, under bounded clock drift.',
  parameters: { leases: true },
  timing: 'timed',
  // Clock values grow without bound, so a check must limit the model's time with `ticks`.
  scope: { crashes: 0, ticks: 4, latency: '0', forceLatency: '0', drift: '1/10' },
  scenarios: leaseScenarios,
  fuzz: {
    parameters: { servers: [5], clients: [3], operations: [60, 150], electionMaxMs: [160] },
    order: 'any',
    fixed: ['driftPercent'],
  },
});
