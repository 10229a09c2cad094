/** Scenarios for the key-value store on Raft: those shared by all stores, plus leader changes and snapshots. */
import { uniform } from '../../../../model/data/distribution.ts';
import type { Scenario } from '../../../../model/situation/scenario.ts';
import {
  append,
  crashes,
  faultFree,
  fixedDelays,
  get,
  lostMessages,
  lostResponse,
  readsBesideWrites,
} from '../../key-value-store/scenarios.ts';

/** Each server transfers leadership to the next one as soon as it is elected. */
const transfers = ['s1', 's2', 's3'].map((process, index) => ({
  process,
  operation: {
    type: 'ADMINISTER',
    order: { kind: 'transfer', to: `s${((index + 1) % 3) + 1}` },
  },
}));

export const storeScenarios = {
  'fault-free': faultFree,
  'lost-answer': {
    ...lostResponse({ atMs: 580, forMs: 120 }),
    parameters: { firstCandidates: 's1', clients: 1 },
  },
  'read-after-leader-change': {
    description:
      'A write is acknowledged and its leader is partitioned away; the next leader gets a read before it has ' +
      'committed an entry.',
    parameters: { firstCandidates: 's1 s2', electionMaxMs: 200 },
    ...fixedDelays,
    operations: [
      { process: 'c1', operation: append, afterMs: 200 },
      { process: 'c2', operation: get, afterMs: 295 },
    ],
    faults: [
      { fault: 'partition', groups: [['s1', 'c1']], atMs: 292, forMs: 1000 },
      // Drop messages from s2 to s3 briefly, so that the new leader s2 cannot yet commit an entry and learn the commit
      // index.
      { fault: 'loss', probability: 1, links: [['s2', 's3']], atMs: 446, forMs: 60 },
    ],
  },
  'reads-beside-writes': readsBesideWrites,
  transfers: {
    description: 'Leadership is transferred repeatedly while one client reads and another writes.',
    ...fixedDelays,
    parameters: { transfers: true },
    think: uniform(0, 150),
    operations: [...readsBesideWrites.operations, ...transfers],
  },
  'late-entries': {
    description:
      'Messages to s3 are delayed, and arrive together with the snapshot that supersedes them.',
    ...fixedDelays,
    parameters: { snapshotEvery: 2, operations: 8 },
    latency: uniform(1, 40),
    think: uniform(0, 60),
    faults: [{ fault: 'hold', groups: [['s3']], direction: 'in', atMs: 400, forMs: 600 }],
  },
  'lost-messages': lostMessages,
  crashes,
} as const satisfies Record<string, Scenario>;
