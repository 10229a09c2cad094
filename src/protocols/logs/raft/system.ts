/** Raft as a system: servers that elect a leader and replicate a log, and clients that append to it. */

import { constant } from '../../../model/data/distribution.ts';
import { integer } from '../../../model/data/parameters.ts';
import { defineProcess, replicate } from '../../../model/machine/process.ts';
import { defineSystem } from '../../../model/system/system.ts';
import { variant } from '../../../model/system/variant.ts';
import { withIncarnations } from '../incarnations.ts';
import { logOnly } from '../key-value-store/state-machine.ts';
import { client } from './client.ts';
import {
  clusterParameters,
  divergedLogs,
  fuzzedClusterParameters,
  raftProperties,
  raftServers,
  serverNames,
} from './cluster.ts';
import { defaultClusters } from './default-clusters.ts';
import { raftLogDisplay, raftRules } from './display.ts';
import { raftLemmas } from './lemmas.ts';
import { observer } from './observer.ts';
import { scenarios } from './scenarios.ts';
import { raftStages } from './stages.ts';
import { blocked, catchUp, settled } from './waiting.ts';

/** Raft as described by Ongaro and Ousterhout. */
export const raft = defineSystem({
  name: 'raft',
  description: 'Raft: leader election, log replication, clients that append commands.',
  parameters: {
    ...clusterParameters,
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
    const { servers, clients, commands, electionMaxMs } = parameters;
    const operationsOf = (owner: string) =>
      Array.from({ length: commands }, (_, index) => `${owner}.${index + 1}`);
    return {
      ...raftServers(parameters, logOnly, (server) =>
        clients > 0
          ? []
          : operationsOf(server).map((command) => ({ type: 'PROPOSE' as const, command })),
      ),
      ...replicate('c', clients, (self) =>
        defineProcess({
          machine: client,
          ...withIncarnations({ servers: serverNames(servers), sessions: false }),
          delays: { patience: constant(electionMaxMs) },
          operations: operationsOf(self).map((command) => ({ type: 'SUBMIT' as const, command })),
        }),
      ),
    };
  },
  network: { order: 'unordered', loss: true, duplication: true },
  scope: { crashes: 1, duplication: false },
  observe: observer,
  properties: [...raftProperties],
  lemmas: raftLemmas,
  settled,
  blocked,
  progress: catchUp,
  scenarios,
  fuzz: {
    parameters: {
      ...fuzzedClusterParameters,
      clients: [0, 2, 3],
      commands: [5],
      logs: divergedLogs,
    },
  },
  primaries: ({ all }) => all.filter((server) => server.in('leader')).map(({ node }) => node),
  display: raftLogDisplay,
  rules: raftRules,
  stages: raftStages,
  benchmark: {
    parameters: (servers) => ({ servers }),
    timeoutMs: ({ electionMinMs }) => electionMinMs,
    operation: (nth) => ({ type: 'SUBMIT', command: `x${nth}` }),
  },
});

/**
 * The variant for model checking. Its network is a set of messages that only grows, which covers loss, duplication and
 * reordering at once, and its bounds make the state space finite.
 */
export const raftOverSet = variant(raft, 'set', {
  description: 'Raft over a message set (any loss, duplication and reordering), for checks.',
  network: { order: 'set', idle: 'disabled' },
  parameters: { clients: 0, terms: 2, heartbeatMs: 0, pipelining: false },
  configurations: defaultClusters(
    { standing: 's1 s2', commands: 0 },
    { standing: '', commands: 1 },
  ),
  scope: { crashes: 0 },
});
