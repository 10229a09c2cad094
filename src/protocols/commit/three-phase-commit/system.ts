/** Three-phase commit as a system: a coordinator, participants that elect another, and its scenarios. */

import { constant } from '../../../model/data/distribution.ts';
import { integer } from '../../../model/data/parameters.ts';
import { defineProcess, replicate } from '../../../model/machine/process.ts';
import { defineSystem } from '../../../model/system/system.ts';
import { withRequests } from '../../lemmas/index.ts';
import { statesOnly } from '../../progress.ts';
import { commitBenchmark } from '../benchmark.ts';
import { commitDisplay } from '../display.ts';
import {
  agreement,
  commitValidity,
  durabilityOf,
  everybodyDecides,
  finality,
  nobodyWaits,
  nonTriviality,
  observer,
} from '../properties.ts';
import { missingVoters, participantNames, voteChoices, votingParameters } from '../votes.ts';
import { coordinator, recoveredCoordinator } from './coordinator.ts';
import { threePhaseLemmas } from './lemmas.ts';
import { participant } from './participant.ts';
import { type ParticipantInput, recoveredParticipant } from './participant-rules.ts';
import { blocked, nonBlocking } from './properties.ts';
import { scenarios } from './scenarios.ts';
import { leaderOf, type Sites } from './termination.ts';

/** Skeen's three-phase commit with the termination protocol and recovery. */
export const threePhaseCommit = defineSystem({
  name: 'three-phase-commit',
  description:
    'Three-phase commit with elections, the four termination rules and recovery from total failure.',
  parameters: {
    ...votingParameters,
    epochs: integer(100, {
      min: 0,
      max: 1000,
      description:
        'the maximum number of elections per participant; with accurate timeouts it needs no more than there are ' +
        'participants',
    }),
  },
  nodes: ({ participants, votes, epochs }) => {
    const names = participantNames(participants);
    const sites: Sites = { coordinator: 'coordinator', participants: names };
    return {
      coordinator: defineProcess({
        machine: coordinator,
        input: sites,
        suspects: {
          voteTimeout: ({ context }) => missingVoters(context),
          ackTimeout: ({ context }) => context.awaiting,
        },
        delays: {
          voteTimeout: constant(100),
          ackTimeout: constant(200),
          resend: constant(30),
          announce: constant(100),
        },
        operations: [{ type: 'BEGIN' }],
        recover: recoveredCoordinator,
      }),
      ...replicate('p', participants, (id, index) => {
        const input: ParticipantInput = { ...sites, self: id, epochs };
        return defineProcess({
          machine: participant,
          input,
          delays: {
            patience: constant(200),
            suspicion: constant(300),
            inquiry: constant(60),
            answerTimeout: constant(200),
            resend: constant(30),
            announce: constant(100),
          },
          suspects: {
            patience: ['coordinator'],
            suspicion: ({ context }) => [leaderOf(context, context.epoch)],
            answerTimeout: ({ context }) => context.awaiting,
          },
          choices: voteChoices({ participants, votes }, index),
          recover: recoveredParticipant,
        });
      }),
    };
  },
  // Skeen assumes that no message is lost; scenarios and scopes can still inject a loss.
  network: { order: 'unordered', loss: false, duplication: true },
  timing: 'synchronous',
  scope: { crashes: 1, duplication: false },
  observe: observer,
  properties: [
    agreement,
    finality,
    commitValidity,
    nonTriviality,
    nonBlocking,
    durabilityOf('nothing'),
    everybodyDecides,
  ],
  lemmas: threePhaseLemmas,
  observeForLemmas: withRequests,
  settled: nobodyWaits,
  blocked,
  progress: statesOnly,
  primaries: () => ['coordinator'],
  spans: { inDoubt: { from: 'uncertain', to: 'certain' } },
  scenarios,
  // A partition makes a live site look crashed, which breaks the protocol: see the scenario `partition`.
  fuzz: {
    parameters: { participants: [2, 4], votes: ['any', 'one-no'] },
    excludedFaults: ['partition'],
  },
  display: commitDisplay,
  benchmark: { ...commitBenchmark, timeoutMs: 300 },
});
