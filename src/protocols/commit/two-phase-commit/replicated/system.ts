/** Two-phase commit with a coordinator that Raft replicates, assembled from the machines of those two protocols. */

import { constant } from '../../../../model/data/distribution.ts';
import { integer } from '../../../../model/data/parameters.ts';
import { defineNode, defineProcess, replicate } from '../../../../model/machine/process.ts';
import { defineSystem } from '../../../../model/system/system.ts';
import { applyVariation } from '../../../../model/system/variant.ts';
import { withRequests } from '../../../lemmas/index.ts';
import { clusterParameters, serverNames, serverProcess } from '../../../logs/raft/cluster.ts';
import { raftHues, raftMessageLabel, serverDisplay } from '../../../logs/raft/display.ts';
import { parseCandidates } from '../../../logs/raft/parse-parameters.ts';
import { server } from '../../../logs/raft/server.ts';
import { statesOnly } from '../../../progress.ts';
import { participantSites } from '../../benchmark.ts';
import { commitDisplay, twoPhaseRules } from '../../display.ts';
import { commitLemmas } from '../../lemmas.ts';
import { agreement, commitValidity, finality } from '../../properties.ts';
import { participantNames, voteChoices, votingParameters } from '../../votes.ts';
import { coordinator, hasVoted, recoveredCoordinator } from '../coordinator.ts';
import { participant, recoveredParticipant } from '../participant.ts';
import { acknowledgeToSender, replicatedCoordinator } from './coordinator.ts';
import { coordinatorAddress, serverAddress } from './messages.ts';
import {
  blocked,
  decisionIsReplicated,
  durability,
  nonBlocking,
  nonTriviality,
  observer,
  primaries,
  progress,
  settled,
  termination,
} from './properties.ts';
import { scenarios } from './scenarios.ts';
import { afterFirstElection, decisionLog } from './server.ts';
import { replicatedCommitStages } from './stages.ts';

const { terms, standing, electionMinMs, electionMaxMs, heartbeatMs, pipelining } =
  clusterParameters;

/**
 * Two-phase commit whose decision is an entry of a Raft log, so that a new leader can finish the transaction.
 *
 *     run(replicatedCommit, { seed: 1, scenario: 'coordinator-crash' })
 */
export const replicatedCommit = defineSystem({
  name: 'two-phase-commit/replicated',
  description: 'Two-phase commit with a coordinator that Raft replicates.',
  parameters: {
    ...votingParameters,
    replicas: integer(3, {
      min: 1,
      max: 31,
      description: 'replicas of the coordinator, named s1, s2, ...; s1 leads term 1',
    }),
    terms,
    standing,
    electionMinMs,
    electionMaxMs,
    heartbeatMs,
    pipelining,
  },
  nodes: (parameters) => {
    const { participants, votes, replicas } = parameters;
    const names = serverNames(replicas);
    const servers = names.map(serverAddress);
    const coordinators = names.map(coordinatorAddress);
    const cluster = {
      servers,
      lastTerm: parameters.terms,
      standing: parseCandidates(parameters.standing, names).map((term) => term.map(serverAddress)),
      heartbeats: parameters.heartbeatMs > 0,
      batch: clusterParameters.batch.default,
      pipelining: parameters.pipelining,
      preVote: false,
      checkQuorum: false,
      leaseMs: 0,
      snapshotEvery: 0,
      catchUpRounds: 0,
      initial: null,
    };
    const replica = (node: `s${number}`, index: number) => {
      const input = { ...cluster, self: serverAddress(node) };
      const log = serverProcess(server, input, parameters, afterFirstElection(servers));
      const coordinating = defineProcess({
        machine: coordinator,
        input: { participants: participantNames(participants) },
        delays: { voteTimeout: constant(100), resend: constant(100) },
        suspects: {
          voteTimeout: ({ context }) =>
            context.participants.filter((address) => !hasVoted(context, address)),
        },
        ...(index === 1 && { operations: [{ type: 'BEGIN' }] }),
        recover: recoveredCoordinator,
      });
      return defineNode({
        processes: {
          server: applyVariation(defineProcess(log), decisionLog),
          coordinator: applyVariation(coordinating, replicatedCoordinator(coordinators)),
        },
      });
    };
    const voter = (_: `p${number}`, index: number) => {
      const voting = defineProcess({
        machine: participant,
        // The vote goes to the replica that requested it. An inquiry also goes to the peers, here the other replicas.
        input: { coordinator: coordinatorAddress('s1'), peers: coordinators.slice(1) },
        delays: { patience: constant(200), doubt: constant(150) },
        suspects: { patience: ['s1'] },
        choices: voteChoices({ participants, votes }, index),
        recover: recoveredParticipant,
      });
      return applyVariation(voting, acknowledgeToSender);
    };
    return { ...replicate('s', replicas, replica), ...replicate('p', participants, voter) };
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
    durability,
    decisionIsReplicated,
    nonBlocking,
    progress,
    termination,
  ],
  lemmas: commitLemmas,
  observeForLemmas: withRequests,
  settled,
  blocked,
  progress: statesOnly,
  primaries,
  spans: { inDoubt: { from: 'uncertain', to: 'certain' } },
  scenarios,
  fuzz: {
    parameters: {
      participants: [1, 2],
      votes: ['any', 'one-no'],
      replicas: [5],
      pipelining: [false],
    },
  },
  display: {
    hues: { ...commitDisplay.hues, ...raftHues, replicating: 'teal' },
    machines: { ...commitDisplay.machines, server: serverDisplay },
    message: (message) => commitDisplay.message?.(message) ?? raftMessageLabel(message),
    site: (node) => `site ${node.slice(1)}`,
  },
  rules: twoPhaseRules,
  stages: replicatedCommitStages,
  benchmark: {
    parameters: (nodes) => ({ participants: nodes, replicas: nodes, votes: 'yes' as const }),
    timeoutMs: ({ electionMinMs }) => electionMinMs,
    sites: ({ participants }) => participantSites(participants, (site) => [`s${site}`]),
    once: true,
  },
});
