/**
 * E3PC, the enhanced three-phase commit of Keidar and Dolev (PODS 1995, JCSS 1998). A connected majority always
 * decides, whatever failed before, at no extra cost in messages or delays. It differs from quorum three-phase commit in
 * four guards: the decision rule of an elected coordinator, and that a later coordinator may move a participant between
 * pre-commit and pre-abort. Each participant persists the epoch of its last move (Last_Attempt) and the highest epoch
 * that it follows (Last_Elected).
 */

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
import { participantNames } from '../votes.ts';
import { enhancedLemmas } from './lemmas.ts';
import { nodesOf, parameters } from './nodes.ts';
import { participant } from './participant.ts';
import { blockedUnder, connectedQuorumDecides, decisionSpreads } from './properties.ts';
import { majoritiesOf } from './quorums.ts';
import { enhancedRules } from './rules.ts';
import { scenarios } from './scenarios.ts';
import { quorumCommitStages } from './stages.ts';

export const enhancedParticipant = participant.provide({
  guards: {
    /** A majority has responded, and some participant with the latest attempt is pre-committed. */
    commitRuleHolds: ({ context }) => enhancedRules.commits(context.reports, context),
    /** A majority has responded, and none of those with the latest attempt is pre-committed. */
    abortRuleHolds: ({ context }) => enhancedRules.aborts(context.reports, context),
    /**
     * E3PC allows pre-commit and pre-abort from any state. A later attempt has reached a majority, so no earlier
     * attempt can still decide.
     */
    mayPreCommit: () => true,
    mayPreAbort: () => true,
  },
});

/** E3PC (Keidar and Dolev 1998), in which a connected majority always decides. */
export const enhancedThreePhaseCommit = defineSystem({
  name: 'three-phase-commit/enhanced',
  description: 'E3PC: a connected majority always decides, by continuing the latest attempt.',
  parameters,
  nodes: ({ participants, weights, ...rest }) =>
    nodesOf(
      { participants, ...rest },
      majoritiesOf(participantNames(participants), weights),
      enhancedParticipant,
    ),
  network: { order: 'unordered', loss: true, duplication: true },
  timing: 'asynchronous',
  scope: { crashes: 1 },
  observe: observer,
  properties: [
    agreement,
    finality,
    commitValidity,
    nonTriviality,
    durabilityOf('nothing'),
    connectedQuorumDecides,
    decisionSpreads,
    everybodyDecides,
  ],
  lemmas: enhancedLemmas,
  observeForLemmas: withRequests,
  settled: nobodyWaits,
  blocked: blockedUnder(enhancedRules),
  progress: statesOnly,
  primaries: () => ['coordinator'],
  spans: { inDoubt: { from: 'uncertain', to: 'certain' } },
  scenarios,
  fuzz: { parameters: { participants: [2, 4], votes: ['any', 'one-no'] } },
  display: commitDisplay,
  stages: quorumCommitStages,
  benchmark: commitBenchmark,
});
