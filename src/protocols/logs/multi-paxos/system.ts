/** Multi-Paxos as a system: servers that replicate a log, and clients whose commands are appended to it. */

import { constant } from '../../../model/data/distribution.ts';
import { integer } from '../../../model/data/parameters.ts';
import { defineProcess, replicate } from '../../../model/machine/process.ts';
import { defineSystem } from '../../../model/system/system.ts';
import { variant } from '../../../model/system/variant.ts';
import { quorumSizes } from '../../consensus/paxos/quorums.ts';
import { statesOnly } from '../../progress.ts';
import { client } from './client.ts';
import {
  groupCommitParameter,
  multiPaxosProperties,
  multiPaxosServers,
  quorumParameters,
  serverCount,
  serverNames,
} from './cluster.ts';
import { multiPaxosDisplay } from './display.ts';
import { multiPaxosLemmas } from './lemmas.ts';
import { observer } from './observer.ts';
import { scenarios } from './scenarios.ts';
import { multiPaxosStages, overSetStages } from './stages.ts';
import { blocked, settled } from './waiting.ts';

/**
 * Multi-Paxos. A single leader runs phase 1 once for all open slots and fills gaps with no-ops. Lagging servers catch
 * up slot by slot.
 */
export const multiPaxos = defineSystem({
  name: 'multi-paxos',
  description:
    'Multi-Paxos: a log of commands under one leader, with leader change, gap filling and catch-up.',
  parameters: {
    servers: serverCount,
    clients: integer(1, { min: 0, max: 100, description: 'clients, named c1, c2, ...' }),
    commands: integer(2, { min: 1, max: 1000, description: 'commands of each client' }),
    ...quorumParameters,
    groupCommit: groupCommitParameter,
  },
  nodes: ({ clients, commands, ...cluster }) => {
    const names = serverNames(cluster.servers);
    return {
      ...multiPaxosServers(cluster),
      ...replicate('c', clients, (id) =>
        defineProcess({
          machine: client,
          input: { servers: names },
          delays: { retry: constant(200) },
          operations: Array.from({ length: commands }, (_, index) => ({
            type: 'SUBMIT' as const,
            command: `${id}.${index + 1}`,
          })),
          recover: () => ({ servers: names }),
        }),
      ),
    };
  },
  network: { order: 'unordered', loss: true, duplication: true },
  timing: 'asynchronous',
  scope: { crashes: 1 },
  observe: observer,
  properties: multiPaxosProperties,
  lemmas: multiPaxosLemmas,
  settled,
  blocked,
  progress: statesOnly,
  primaries: ({ all }) =>
    all.filter((process) => process.in('serving.leading')).map(({ node }) => node),
  scenarios,
  fuzz: { parameters: { servers: [2, 4, 5], clients: [2, 3], commands: [4] } },
  display: multiPaxosDisplay,
  stages: multiPaxosStages,
  benchmark: {
    parameters: (servers) => ({ servers, groupCommit: true }),
    timeoutMs: 250,
    operation: (nth) => ({ type: 'SUBMIT', command: `x${nth}` }),
  },
});

/**
 * The variant for model checking. Its network is a set of messages that only grows, which covers loss, duplication and
 * reordering.
 */
export const multiPaxosOverSet = variant(multiPaxos, 'set', {
  description: 'Multi-Paxos over a message set that only grows, for exhaustive checks.',
  network: { order: 'set', idle: 'disabled' },
  parameters: { ballots: 2, commands: 1 },
  configurations: (values) => clusterSizes(values).map((servers) => ({ servers })),
  stages: overSetStages,
});

/**
 * The cluster sizes to check. Three servers expose quorum bugs; two can be searched exhaustively. A size is skipped if
 * the configured quorums are invalid for it.
 */
function clusterSizes({
  servers,
  phase1Quorum = 0,
  phase2Quorum = 0,
  mayMiss,
}: Readonly<Record<string, unknown>>): readonly number[] {
  if (servers !== undefined) return [Number(servers)];
  const quorums = { phase1Quorum: Number(phase1Quorum), phase2Quorum: Number(phase2Quorum) };
  const validSizes = [3, 2].filter((size) => {
    const { phase1, phase2 } = quorumSizes(size, quorums);
    return (
      Math.max(phase1, phase2) <= size && (phase1 + phase2 > size || String(mayMiss) === 'true')
    );
  });
  return validSizes.length > 0 ? validSizes : [3];
}
