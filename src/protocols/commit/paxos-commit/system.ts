/** Paxos Commit as a system: participants, acceptors, leaders, a lossy network, and its scenarios. */

import { constant } from '../../../model/data/distribution.ts';
import { integer, oneOf } from '../../../model/data/parameters.ts';
import { nodeOfAddress } from '../../../model/machine/effects.ts';
import { defineProcess } from '../../../model/machine/process.ts';
import { defineSystem } from '../../../model/system/system.ts';
import { variant } from '../../../model/system/variant.ts';
import { withRequests } from '../../lemmas/index.ts';
import { statesOnly } from '../../progress.ts';
import { participantSites } from '../benchmark.ts';
import { commitDisplay } from '../display.ts';
import { agreement, commitValidity, finality, nonTriviality, observer } from '../properties.ts';
import { voteChoices, votingParameters } from '../votes.ts';
import { type AcceptorInput, acceptor } from './acceptor.ts';
import { type LeaderInput, leader } from './leader.ts';
import { paxosCommitLemmas } from './lemmas.ts';
import { type ParticipantInput, participant } from './participant.ts';
import { hostNodes, placements, sitesOf } from './placement.ts';
import {
  blocked,
  durability,
  nonBlocking,
  oneValuePerBallot,
  progress,
  settled,
  termination,
} from './properties.ts';
import { fasterScenarios, scenarios } from './scenarios.ts';
import { paxosCommitStages } from './stages.ts';

/** Gray and Lamport's Paxos Commit with recovery of all roles and leaders that take over. */
export const paxosCommit = defineSystem({
  name: 'paxos-commit',
  description:
    'Paxos Commit: one consensus instance per participant, 2F + 1 acceptors, and leader failover.',
  parameters: {
    ...votingParameters,
    acceptorFailures: integer(1, {
      min: 0,
      max: 10,
      description: 'F: how many of the 2F + 1 acceptors may fail; with 0 it is two-phase commit',
    }),
    leaders: integer(2, {
      min: 1,
      max: 10,
      description:
        'the number of leaders; leader1 learns ballot 0, and any may take over with a higher ballot',
    }),
    ballots: integer(1000, {
      min: 0,
      max: 100_000,
      description: 'the highest ballot; leader i owns ballots i, i + leaders, ...',
    }),
    placement: oneOf(
      placements,
      'the roles that share a node: none, leaders and acceptors, or these and participants',
    ),
    bundled: {
      kind: 'parameter',
      default: true,
      description: 'an acceptor votes for all instances in one record and one message',
    },
    learners: oneOf(
      ['leader', 'participants'],
      'the recipients of the votes of ballot 0: leader1, or all participants (the faster variant)',
    ),
  },
  nodes: ({ participants, votes, acceptorFailures, leaders, ballots, ...otherParameters }) => {
    const { placement, bundled, learners } = otherParameters;
    const counts = { participants, acceptors: 2 * acceptorFailures + 1, leaders };
    const sites = sitesOf(placement, counts);
    const [initiator = '', firstLeader = ''] = [sites.participants[0], sites.leaders[0]];
    const beginsByVote = placement === 'leader-is-acceptor';
    return hostNodes(placement, counts, {
      participant: (index) => {
        const input: ParticipantInput = {
          ...sites,
          self: sites.participants[index] ?? '',
          beginsByVote,
        };
        return defineProcess({
          machine: participant,
          input,
          delays: { patience: constant(200), doubt: constant(150) },
          suspects: { patience: [initiator, firstLeader].map(nodeOfAddress) },
          choices: voteChoices({ participants, votes }, index + 1),
          operations: index === 0 ? [{ type: 'BEGIN' }] : [],
          recover: (records) => ({ ...input, recovered: records.at(-1)?.record ?? 'nothing' }),
        });
      },
      acceptor: (index) => {
        const input: AcceptorInput = {
          participants: sites.participants,
          learners: learners === 'leader' ? [firstLeader] : sites.participants,
          bundled,
          beginsAt: beginsByVote && index === 0 ? [firstLeader] : [],
        };
        return defineProcess({
          machine: acceptor,
          input,
          recover: (records) => {
            const last = records.at(-1);
            return last === undefined ? input : { ...input, recovered: last };
          },
        });
      },
      leader: (index) => {
        const input: LeaderInput = { ...sites, index, learns: learners === 'leader', ballots };
        return defineProcess({
          machine: leader,
          input,
          delays: { voteTimeout: constant(100), resend: constant(50) },
          recover: (records) => ({ ...input, recovered: records.at(-1)?.ballot ?? 0 }),
        });
      },
    });
  },
  network: { order: 'unordered', loss: true, duplication: true },
  timing: 'asynchronous',
  scope: { crashes: 1 },
  observe: observer,
  properties: [
    agreement,
    finality,
    commitValidity,
    nonTriviality,
    oneValuePerBallot,
    durability,
    nonBlocking,
    progress,
    termination,
  ],
  lemmas: paxosCommitLemmas,
  observeForLemmas: withRequests,
  settled,
  blocked,
  progress: statesOnly,
  primaries: ({ all }) =>
    all.filter(({ address }) => /^leader1$|1\/leader$/.test(address)).map(({ node }) => node),
  spans: { inDoubt: { from: 'uncertain', to: 'certain' } },
  scenarios,
  fuzz: {
    parameters: {
      participants: [1, 2],
      votes: ['any', 'one-no'],
      bundled: [false],
      placement: ['leader-is-acceptor', 'co-located'],
      learners: ['participants'],
    },
  },
  display: commitDisplay,
  stages: paxosCommitStages,
  benchmark: {
    parameters: (participants) => {
      const acceptorFailures = Math.floor((participants - 1) / 2);
      return {
        participants,
        votes: 'yes' as const,
        acceptorFailures,
        leaders: acceptorFailures + 1,
      };
    },
    timeoutMs: 150,
    sites: ({ participants, leaders, acceptorFailures }) =>
      participantSites(participants, (site) => [
        ...(site <= leaders ? [`leader${site}`] : []),
        ...(site <= 2 * acceptorFailures + 1 ? [`a${site}`] : []),
      ]),
    once: true,
  },
});

/** Acceptors send the 2b of ballot 0 to the participants, which saves one message delay. */
export const fasterPaxosCommit = variant(paxosCommit, 'faster', {
  description:
    'Faster Paxos Commit: acceptors notify the participants directly, which saves one message delay.',
  parameters: { learners: 'participants' },
  scenarios: fasterScenarios,
  stages: paxosCommitStages,
});
