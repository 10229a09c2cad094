/** Two-phase commit as a system: a coordinator, participants, a lossy network, and its scenarios. */

import { constant } from '../../../model/data/distribution.ts';
import { UserError } from '../../../model/data/errors.ts';
import { integer } from '../../../model/data/parameters.ts';
import { defineProcess, replicate } from '../../../model/machine/process.ts';
import type { Scenario } from '../../../model/situation/scenario.ts';
import { defineSystem } from '../../../model/system/system.ts';
import { variant } from '../../../model/system/variant.ts';
import { withRequests } from '../../lemmas/index.ts';
import { commitBenchmark } from '../benchmark.ts';
import { commitDisplay, twoPhaseRules } from '../display.ts';
import { commitLemmas } from '../lemmas.ts';
import {
  agreement,
  commitValidity,
  durabilityOf,
  finality,
  nonBlocking,
  nonTriviality,
  observer,
} from '../properties.ts';
import { participantNames, voteChoices, votingParameters } from '../votes.ts';
import {
  type CoordinatorInput,
  coordinator,
  hasVoted,
  recoveredCoordinator,
} from './coordinator.ts';
import { type ParticipantInput, participant, recoveredParticipant } from './participant.ts';
import { blocked, settled, termination } from './properties.ts';

/** Fixed delays keep traces readable: 10 ms per message, 5 ms per forced write. */
const fixedDelays = { latency: constant(10), forceLatency: constant(5), horizonMs: 3000 } as const;
const allYes = { votes: 'yes' } as const;

/** The coordinator crashes after it has sent one COMMIT. */
const afterOneCommit = {
  fault: 'crash',
  node: 'coordinator',
  point: { moment: 'after', nth: 1, message: 'COMMIT' },
} as const;

export const scenarios = {
  'fault-free': {
    description: 'No faults; every participant votes yes.',
    parameters: allYes,
    ...fixedDelays,
  },
  'no-vote': {
    description: 'The last participant votes no.',
    parameters: { votes: 'one-no' },
    ...fixedDelays,
  },
  'coordinator-crash': {
    description:
      'The coordinator crashes before its first COMMIT and stays down: all participants block.',
    parameters: allYes,
    ...fixedDelays,
    faults: [
      {
        fault: 'crash',
        node: 'coordinator',
        point: { moment: 'before', nth: 1, message: 'COMMIT' },
      },
    ],
  },
  'coordinator-crash-and-return': {
    description: 'The coordinator crashes before its first COMMIT and restarts 500 ms later.',
    parameters: allYes,
    ...fixedDelays,
    faults: [
      {
        fault: 'crash',
        node: 'coordinator',
        point: { moment: 'before', nth: 1, message: 'COMMIT' },
        forMs: 500,
      },
    ],
  },
  'coordinator-crash-undecided': {
    description: 'The coordinator crashes before its commit record is written, and restarts.',
    parameters: allYes,
    ...fixedDelays,
    faults: [
      {
        fault: 'crash',
        node: 'coordinator',
        point: { moment: 'before', nth: 1, message: 'commit' },
        forMs: 500,
      },
    ],
  },
  'one-informed': {
    description:
      'The coordinator crashes after one COMMIT: only that participant knows the decision.',
    parameters: allYes,
    ...fixedDelays,
    faults: [afterOneCommit],
  },
  'one-informed-cooperative': {
    description:
      'The same with cooperative termination: that participant passes the decision to its peers.',
    parameters: { ...allYes, cooperative: true },
    ...fixedDelays,
    faults: [afterOneCommit],
  },
  'informed-crash': {
    description:
      'The coordinator crashes after one COMMIT, and so does the participant that received it.',
    parameters: allYes,
    ...fixedDelays,
    faults: [
      afterOneCommit,
      { fault: 'crash', node: 'p1', point: { moment: 'after', nth: 1, message: 'commit' } },
    ],
  },
  'participant-crash-before-vote': {
    description: 'A participant crashes when PREPARE arrives and stays down: the others abort.',
    parameters: allYes,
    ...fixedDelays,
    faults: [
      { fault: 'crash', node: 'p1', point: { moment: 'before', nth: 1, message: 'PREPARE' } },
    ],
  },
  'participant-crash-prepared': {
    description:
      'A participant crashes while in doubt and restarts 300 ms later: it queries the decision, and commits.',
    parameters: allYes,
    ...fixedDelays,
    faults: [
      {
        fault: 'crash',
        node: 'p1',
        point: { moment: 'after', nth: 1, message: 'VOTE' },
        forMs: 300,
      },
    ],
  },
  'lost-messages': {
    description: 'Three in ten messages are lost during the first second.',
    ...fixedDelays,
    faults: [{ fault: 'loss', probability: 0.3, atMs: 0, forMs: 1000 }],
  },
  'duplicated-messages': {
    description: 'Half of all messages are duplicated during the first second.',
    ...fixedDelays,
    faults: [{ fault: 'duplication', probability: 0.5, atMs: 0, forMs: 1000 }],
  },
  partition: {
    description: 'The coordinator is partitioned away for 700 ms while the decision is in flight.',
    parameters: allYes,
    ...fixedDelays,
    faults: [{ fault: 'partition', groups: [['coordinator']], atMs: 32, forMs: 700 }],
  },
  'partition-unhealed': {
    description:
      'The coordinator is partitioned away permanently while the decision is in flight: all participants block.',
    parameters: allYes,
    ...fixedDelays,
    faults: [{ fault: 'partition', groups: [['coordinator']], atMs: 32 }],
  },
  'false-suspicion': {
    description:
      'The coordinator is paused for 600 ms after all votes have arrived: the participants must not abort on their own.',
    parameters: allYes,
    ...fixedDelays,
    faults: [{ fault: 'pause', node: 'coordinator', atMs: 26, forMs: 600 }],
  },
  'storage-loss': {
    description: 'A participant crashes while in doubt and restarts with an empty disk: it aborts.',
    parameters: allYes,
    ...fixedDelays,
    faults: [
      {
        fault: 'crash',
        node: 'p1',
        point: { moment: 'after', nth: 1, message: 'VOTE' },
        forMs: 300,
        loseDisk: true,
      },
    ],
  },
} as const satisfies Record<string, Scenario>;

/** Two-phase commit, presumed nothing, with recovery of both roles and retransmission. */
export const twoPhaseCommit = defineSystem({
  name: 'two-phase-commit',
  description:
    'Two-phase commit, presumed nothing, with logs, timeouts, retransmission and recovery.',
  parameters: {
    ...votingParameters,
    cooperative: {
      kind: 'parameter',
      default: false,
      description: 'in-doubt participants also query their peers',
    },
    readers: integer(0, {
      min: 0,
      max: 50,
      description:
        'the number of read-only participants (the last ones), which vote READ instead of yes',
    }),
  },
  nodes: ({ participants, votes, cooperative, readers }) => {
    if (readers > participants)
      throw new UserError(
        `readers is ${readers}, but there are ${participants} participants; it cannot exceed their number`,
        'invalid-parameter',
      );
    const names = participantNames(participants);
    const input: CoordinatorInput = { participants: names };
    return {
      coordinator: defineProcess({
        machine: coordinator,
        input,
        delays: { voteTimeout: constant(100), resend: constant(100) },
        suspects: {
          voteTimeout: ({ context }) =>
            context.participants.filter((address) => !hasVoted(context, address)),
        },
        operations: [{ type: 'BEGIN' }],
        recover: recoveredCoordinator,
      }),
      ...replicate('p', participants, (id, index) => {
        const input: ParticipantInput = {
          coordinator: 'coordinator',
          peers: cooperative ? names.filter((name) => name !== id) : [],
          reads: index > participants - readers,
        };
        return defineProcess({
          machine: participant,
          input,
          delays: { patience: constant(200), doubt: constant(150) },
          suspects: { patience: ['coordinator'] },
          choices: voteChoices({ participants, votes }, index),
          recover: recoveredParticipant,
        });
      }),
    };
  },
  network: { order: 'unordered', loss: true, duplication: true },
  /** With `one-no`, the last participant votes differently, so it is not symmetric with the others. */
  symmetry: ({ participants, votes }) => [
    Array.from(
      { length: votes === 'one-no' ? participants - 1 : participants },
      (_, i) => `p${i + 1}`,
    ),
  ],
  timing: 'asynchronous',
  scope: { crashes: 1 },
  observe: observer,
  properties: [
    agreement,
    finality,
    commitValidity,
    nonTriviality,
    durabilityOf('nothing'),
    termination,
  ],
  lemmas: commitLemmas,
  observeForLemmas: withRequests,
  settled,
  blocked,
  primaries: () => ['coordinator'],
  spans: { inDoubt: { from: 'uncertain', to: 'certain' } },
  scenarios,
  fuzz: {
    parameters: {
      participants: [2],
      votes: ['any', 'one-no'],
      cooperative: [true],
      readers: [1, 2],
    },
  },
  display: commitDisplay,
  rules: twoPhaseRules,
  benchmark: { ...commitBenchmark, timeoutMs: 150 },
});

/** A variant that checks whether every live participant can decide without any repair. That property is violated. */
export const nonBlockingQuestion = variant(twoPhaseCommit, 'non-blocking', {
  description:
    'Checks whether every live participant can always decide, even if no fault is repaired.',
  properties: [agreement, finality, commitValidity, nonBlocking],
});
