/** Quorum three-phase commit as a system: safe under any timing, and needs a connected quorum to decide. */

import { integer } from '../../../model/data/parameters.ts';
import { defineSystem } from '../../../model/system/system.ts';
import { variant } from '../../../model/system/variant.ts';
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
import { quorumLemmas } from './lemmas.ts';
import { nodesOf, parameters } from './nodes.ts';
import { participant } from './participant.ts';
import { blockedUnder, connectedQuorumDecides, decisionSpreads } from './properties.ts';
import { quorumsOf } from './quorums.ts';
import { quorumRules } from './rules.ts';
import { scenarios } from './scenarios.ts';
import { quorumCommitStages } from './stages.ts';

/** Skeen's quorum-based three-phase commit, with unbounded elections. */
export const quorumThreePhaseCommit = defineSystem({
  name: 'three-phase-commit/quorum',
  description:
    'Three-phase commit with commit and abort quorums: safe under partitions and false suspicion.',
  parameters: {
    ...parameters,
    commitQuorum: integer(0, {
      max: 5000,
      description:
        'the weight of a commit quorum; 0: the smallest that intersects abortQuorum, or a majority',
    }),
    abortQuorum: integer(0, {
      max: 5000,
      description: 'the weight of an abort quorum; 0: the smallest that intersects commitQuorum',
    }),
  },
  nodes: ({ participants, commitQuorum, abortQuorum, weights, ...rest }) =>
    nodesOf(
      { participants, ...rest },
      quorumsOf(participantNames(participants), { weights, commitQuorum, abortQuorum }),
      participant,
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
    decisionSpreads,
    everybodyDecides,
  ],
  lemmas: quorumLemmas,
  observeForLemmas: withRequests,
  settled: nobodyWaits,
  blocked: blockedUnder(quorumRules),
  progress: statesOnly,
  primaries: () => ['coordinator'],
  spans: { inDoubt: { from: 'uncertain', to: 'certain' } },
  scenarios,
  fuzz: { parameters: { participants: [2, 4], votes: ['any', 'one-no'] } },
  display: commitDisplay,
  stages: quorumCommitStages,
  benchmark: commitBenchmark,
});

/** A variant that also checks whether a connected quorum can always decide. That property is violated. */
export const connectedQuorumQuestion = variant(quorumThreePhaseCommit, 'connected', {
  description: 'Checks whether connected participants that form a quorum can always decide.',
  properties: [agreement, finality, commitValidity, connectedQuorumDecides],
});
