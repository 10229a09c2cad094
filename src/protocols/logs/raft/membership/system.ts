/** Raft with membership changes: an administrator adds, removes and replaces servers, and transfers leadership. */

import { constant } from '../../../../model/data/distribution.ts';
import { integer } from '../../../../model/data/parameters.ts';
import type { Address } from '../../../../model/machine/effects.ts';
import { defineProcess, replicate } from '../../../../model/machine/process.ts';
import { defineSystem } from '../../../../model/system/system.ts';
import { variant } from '../../../../model/system/variant.ts';
import { withRequests } from '../../../lemmas/index.ts';
import { withIncarnations } from '../../incarnations.ts';
import { logOnly } from '../../key-value-store/state-machine.ts';
import { client } from '../client.ts';
import { clusterParameters, raftServers, serverNames } from '../cluster.ts';
import type { ServerEvent } from '../core/state.ts';
import { defaultClusters } from '../default-clusters.ts';
import { raftDisplay, raftRules } from '../display.ts';
import { observer } from '../observer.ts';
import {
  electionSafety,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  stateMachineSafety,
} from '../properties.ts';
import { raftMembersStages } from '../stages.ts';
import { catchUp } from '../waiting.ts';
import { membershipLemmas } from './lemmas.ts';
import { parseAdminRequests } from './parse-admin-requests.ts';
import {
  adminRequestsComplete,
  durabilityOverConfigurations,
  progressOverConfigurations,
  transferCanComplete,
} from './properties.ts';
import { membershipScenarios } from './scenarios.ts';
import { blocked, settled } from './waiting.ts';

/** Raft with an administrator. */
export const raftMembers = defineSystem({
  name: 'raft-members',
  description:
    'Raft with membership changes (single-server or joint consensus) and leadership transfer.',
  parameters: {
    ...clusterParameters,
    servers: integer(5, { min: 1, max: 31, description: 'servers, named s1, s2, ...' }),
    logs: {
      ...clusterParameters.logs,
      description:
        'the terms of each server’s initial log entries; 1=s1,s2 is a configuration, 1=s1/s2 a joint one',
    },
    preVote: { ...clusterParameters.preVote, default: true as boolean },
    checkQuorum: { ...clusterParameters.checkQuorum, default: true as boolean },
    members: integer(3, {
      min: 1,
      max: 31,
      description: 'the number of initial voters',
    }),
    orders: {
      kind: 'parameter',
      default: '+s4 -s1 >s2 =s3,s4,s5' as string,
      description:
        'the sequence of changes: +s4 adds, -s1 removes, =s3,s4,s5 replaces all voters, >s2 transfers leadership',
    },
    administrators: integer(1, {
      min: 0,
      max: 1,
      description:
        'administrators that request the changes, named a1; with none, a leader requests them itself',
    }),
    catchUpRounds: integer(10, {
      min: 1,
      max: 100,
      description: 'the number of rounds within which a new server must catch up to become a voter',
    }),
    clients: integer(1, {
      min: 0,
      max: 100,
      description: 'clients, named c1, c2, ...; with none, a leader sends the commands to itself',
    }),
    commands: integer(2, {
      min: 0,
      max: 1000,
      description: 'commands per client, or per server if there are no clients',
    }),
  },
  nodes: (parameters) => {
    const { servers, members, catchUpRounds, administrators, clients, commands } = parameters;
    const names = serverNames(servers);
    const adminRequests = parseAdminRequests(parameters.orders, names);
    const commandsOf = (owner: string) =>
      Array.from({ length: commands }, (_, index) => `${owner}.${index + 1}`);
    const localOperationsOf = (self: Address): readonly ServerEvent[] => [
      ...(administrators > 0 ? [] : adminRequests)
        .filter(({ at }) => at === undefined || at === self)
        .map(({ order }) => ({ type: 'ADMINISTER' as const, order })),
      ...(clients > 0 ? [] : commandsOf(self)).map((command) => ({
        type: 'PROPOSE' as const,
        command,
      })),
    ];
    const clientProcess = (operations: Parameters<typeof defineProcess>[0]['operations']) =>
      defineProcess({
        machine: client,
        ...withIncarnations({ servers: names, sessions: false }),
        delays: { patience: constant(parameters.electionMaxMs) },
        operations: operations as never,
      });
    return {
      ...raftServers(parameters, logOnly, localOperationsOf, {
        members,
        catchUpRounds,
      }),
      ...replicate('a', administrators, () =>
        clientProcess(adminRequests.map(({ order }) => ({ type: 'ADMINISTER' as const, order }))),
      ),
      ...replicate('c', clients, (self) =>
        clientProcess(commandsOf(self).map((command) => ({ type: 'SUBMIT' as const, command }))),
      ),
    };
  },
  network: { order: 'unordered', loss: true, duplication: true },
  scope: { crashes: 1, duplication: false },
  observe: observer,
  properties: [
    electionSafety,
    leaderAppendOnly,
    logMatching,
    leaderCompleteness,
    stateMachineSafety,
    durabilityOverConfigurations,
    progressOverConfigurations,
    adminRequestsComplete,
    transferCanComplete,
  ],
  lemmas: membershipLemmas,
  observeForLemmas: withRequests,
  settled,
  blocked,
  progress: catchUp,
  scenarios: membershipScenarios,
  fuzz: {
    parameters: {
      batch: [1],
      snapshotEvery: [2, 4],
      catchUpRounds: [1],
      commands: [5],
      orders: ['+s4 +s5 -s1 -s2', '-s1 -s2 +s1', '=s3,s4,s5 =s1,s2', '>s1 >s2 >s3'],
      members: [2, 4],
    },
  },
  primaries: ({ all }) => all.filter((process) => process.in('leader')).map(({ node }) => node),
  display: raftDisplay,
  rules: raftRules,
  stages: raftMembersStages,
  benchmark: {
    parameters: (servers) => ({ servers, members: servers, orders: '', administrators: 0 }),
    timeoutMs: ({ electionMinMs }) => electionMinMs,
    operation: (nth) => ({ type: 'SUBMIT', command: `x${nth}` }),
  },
});

/** The variant for model checking, bounded like `raft/set`. */
export const raftMembersOverSet = variant(raftMembers, 'set', {
  description:
    'Raft with membership changes over a message set (any loss, duplication and reordering), for checks.',
  network: { order: 'set', idle: 'disabled' },
  configurations: defaultClusters(
    { standing: 's1 s2', orders: 's1:+s3' },
    // s1 transfers leadership to s2, and whichever of the two is the leader removes the other from the cluster.
    { standing: '', orders: 's1:>s2 s1:-s2 s2:-s1' },
  ),
  parameters: {
    members: 2,
    administrators: 0,
    clients: 0,
    commands: 0,
    terms: 2,
    preVote: false,
    checkQuorum: false,
    heartbeatMs: 0,
    pipelining: false,
    catchUpRounds: 1,
  },
  scope: { crashes: 0 },
});
