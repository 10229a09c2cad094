/** The scenarios of a replicated coordinator: faults that it tolerates, that block it, and that violate safety. */
import type { Scenario } from '../../../../model/situation/scenario.ts';
import {
  allYes,
  crash,
  duplicatedMessages,
  faultFree,
  fixedDelays,
  lostMessages,
  threePhaseScenarios,
} from '../../scenarios.ts';

/** Shorter than for other commit protocols, because heartbeats keep a run going until its horizon. */
const horizon = { horizonMs: 3000 } as const;

const withFaults = (description: string, ...faults: NonNullable<Scenario['faults']>): Scenario => ({
  description,
  parameters: allYes,
  ...fixedDelays,
  ...horizon,
  faults,
});

const beforeCommit = crash('s1', 'before', 1, 'COMMIT');
const afterOneCommit = crash('s1', 'after', 1, 'COMMIT');

/**
 * Without faults: the votes arrive at 25 ms, the followers have the decision on disk at 40 ms, the leader learns at 50 ms
 * that it is committed, and the participants know at 60 ms.
 */
export const scenarios: Readonly<Record<string, Scenario>> = {
  'fault-free': { ...faultFree, ...horizon },
  'no-vote': { ...threePhaseScenarios.noVote, ...horizon },
  'participant-crash-before-vote': {
    ...threePhaseScenarios.participantCrashBeforeVote,
    ...horizon,
  },
  'coordinator-crash': withFaults(
    'The leader crashes before its first COMMIT and stays down: the next leader finds the decision in its log.',
    beforeCommit,
  ),
  'coordinator-crash-undecided': withFaults(
    'The leader crashes while the votes are in flight: the next leader gets an inquiry, and logs abort.',
    { fault: 'crash', node: 's1', atMs: 20 },
  ),
  'one-informed': withFaults(
    'The leader crashes after one COMMIT: the next leader informs the others.',
    afterOneCommit,
  ),
  'informed-crash': withFaults(
    'The leader crashes after one COMMIT, and so does the participant that received it.',
    afterOneCommit,
    crash('p1', 'after', 1, 'commit'),
  ),
  'follower-crash': withFaults('A follower is down from the start: the commit takes no longer.', {
    fault: 'crash',
    node: 's2',
    atMs: 0,
  }),
  'majority-crash': withFaults(
    'The leader crashes before its first COMMIT, and a follower too: all participants block.',
    beforeCommit,
    { fault: 'crash', node: 's2', atMs: 100 },
  ),
  cascade: withFaults(
    'The same, but the follower restarts after a second: the majority elects a leader, which sends the decision.',
    beforeCommit,
    { fault: 'crash', node: 's2', atMs: 100, forMs: 1000 },
  ),
  'deposed-leader': withFaults(
    'The leader is partitioned away for a second as it proposes commit: the others log abort, which replaces its entry.',
    { fault: 'partition', groups: [['s1']], atMs: 30, forMs: 1000 },
  ),
  partition: withFaults(
    'The leader and p1 are partitioned away permanently while the decision is replicated: the majority commits, and p1 blocks.',
    { fault: 'partition', groups: [['s1', 'p1']], atMs: 42 },
  ),
  'false-suspicion': withFaults(
    'The leader is paused for 600 ms after it has proposed commit: the next leader commits its entry.',
    { fault: 'pause', node: 's1', atMs: 32, forMs: 600 },
  ),
  'lost-messages': { ...lostMessages, ...horizon },
  'duplicated-messages': { ...duplicatedMessages, ...horizon },
  'storage-loss': { ...threePhaseScenarios.storageLoss, ...horizon },
};
