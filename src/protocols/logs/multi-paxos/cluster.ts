/** The parameters, servers and properties that all Multi-Paxos systems share. */
import { constant, uniform } from '../../../model/data/distribution.ts';
import { integer, type ParameterValues } from '../../../model/data/parameters.ts';
import type { PlainData } from '../../../model/data/plain-data.ts';
import type { Address } from '../../../model/machine/effects.ts';
import { defineProcess, replicate } from '../../../model/machine/process.ts';
import { quorumSizes, validateQuorums } from '../../consensus/paxos/quorums.ts';
import { logAgreement, logIntegrity, logPrefix, logValidity } from '../properties.ts';
import {
  appliedIsChosen,
  oneChosen,
  oneCommandPerBallot,
  promisesKept,
  termination,
} from './properties.ts';
import { server } from './server.ts';
import { emptyBatch, type ServerInput } from './server-state.ts';
import { recoveredServer } from './slots.ts';

export const quorumParameters = {
  phase1Quorum: integer(0, {
    min: 0,
    max: 25,
    description: 'the phase 1 quorum size; 0 means a majority',
  }),
  phase2Quorum: integer(0, {
    min: 0,
    max: 25,
    description: 'the phase 2 quorum size; 0 means a majority',
  }),
  mayMiss: {
    kind: 'parameter',
    default: false,
    description: 'allow phase 1 and phase 2 quorums that do not intersect, to show what breaks',
  },
  firstLeader: {
    kind: 'parameter',
    default: false,
    description: 's1 has the shortest election timeout, so it leads if there are no faults',
  },
  ballots: integer(1000, {
    min: 1,
    max: 1_000_000,
    description: 'the highest ballot; a server that needs a higher one starts no more elections',
  }),
} as const;

export const groupCommitParameter = {
  kind: 'parameter',
  default: false,
  description:
    'commands that reach the leader during its fsync share the next fsync and 2a message',
} as const;

export const serverCount = integer(3, {
  min: 1,
  max: 25,
  description: 'servers, named s1, s2, ...',
});

/** The server names: s1, s2, and so on. */
export const serverNames = (servers: number): readonly Address[] =>
  Array.from({ length: servers }, (_, index) => `s${index + 1}`);

/** The servers of a cluster, optionally with a state machine. */
export function multiPaxosServers(
  {
    servers,
    firstLeader,
    ballots,
    mayMiss,
    groupCommit = false,
    ...quorumOptions
  }: ParameterValues<typeof quorumParameters> & {
    readonly servers: number;
    readonly groupCommit?: boolean;
  },
  machine: typeof server = server,
  state: { readonly initial?: PlainData } = {},
) {
  const quorums = quorumSizes(servers, quorumOptions);
  validateQuorums(servers, quorums, mayMiss, 'servers');
  const names = serverNames(servers);
  return replicate('s', servers, (self, index) => {
    const input: ServerInput = {
      self,
      servers: names,
      ballots,
      ...quorums,
      ...state,
      ...(groupCommit && { batch: emptyBatch }),
    };
    return defineProcess({
      machine,
      input,
      delays: {
        suspicion: firstLeader && index === 1 ? constant(200) : uniform(250, 500),
        heartbeat: constant(50),
        resend: constant(100),
      },
      recover: (records) => ({ ...input, recovered: recoveredServer(records) }),
    });
  });
}

/** The properties of the protocol, for any state machine. */
export const multiPaxosProperties = [
  logAgreement,
  logPrefix,
  logValidity,
  logIntegrity,
  oneChosen,
  appliedIsChosen,
  oneCommandPerBallot,
  promisesKept,
  termination,
] as const;
