/** The scenarios of the store on Multi-Paxos: the shared ones, and a leader change. */
import type { Scenario } from '../../../model/situation/scenario.ts';
import {
  append,
  crashes,
  faultFree,
  fixedDelays,
  get,
  lostMessages,
  lostResponse,
  readsBesideWrites,
} from '../key-value-store/scenarios.ts';

const withFirstLeader = (scenario: Scenario): Scenario => ({
  ...scenario,
  parameters: { firstLeader: true, ...scenario.parameters },
});

export const storeScenarios = {
  'fault-free': withFirstLeader(faultFree),
  'lost-answer': withFirstLeader(lostResponse({ atMs: 570, forMs: 150 })),
  'read-after-leader-change': withFirstLeader({
    description:
      'A write is acknowledged and its leader is partitioned away; a read goes to servers that voted for the ' +
      'write but do not know that it is chosen.',
    ...fixedDelays,
    operations: [
      { process: 'c1', operation: append, afterMs: 300 },
      { process: 'c2', operation: get, afterMs: 240 },
      { process: 'c2', operation: get, afterMs: 120 },
    ],
    faults: [
      // s2 and s3 vote, but the heartbeat that would announce the slot as chosen is dropped.
      { fault: 'partition', groups: [['s1', 'c1']], atMs: 385, forMs: 1500 },
    ],
  }),
  'reads-beside-writes': withFirstLeader(readsBesideWrites),
  'lost-messages': withFirstLeader(lostMessages),
  crashes: withFirstLeader(crashes),
};
