/** The parameters, servers and properties that all Raft systems share. */

import { constant, uniform } from '../../../model/data/distribution.ts';
import { UserError } from '../../../model/data/errors.ts';
import { memoize } from '../../../model/data/memoize.ts';
import { integer, type ParameterValues } from '../../../model/data/parameters.ts';
import type { Address } from '../../../model/machine/effects.ts';
import { defineProcess, type ProcessOptions, replicate } from '../../../model/machine/process.ts';
import { logOnly, type StateMachine } from '../key-value-store/state-machine.ts';
import { logAgreement, logIntegrity, logPrefix, logValidity } from '../properties.ts';
import { type PersistentState, recoverState } from './core/persistence.ts';
import type { ServerEvent, ServerInput } from './core/state.ts';
import { electionTimeout } from './election-timeout.ts';
import { parseCandidates, parseLogs } from './parse-parameters.ts';
import {
  durability,
  electionSafety,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  progress,
  stateMachineSafety,
} from './properties.ts';
import { type server, serverOf } from './server.ts';
import { leaseMs } from './store/leases.ts';

export const clusterParameters = {
  servers: integer(3, { min: 1, max: 31, description: 'servers, named s1, s2, ...' }),
  terms: integer(1_000_000, {
    min: 1,
    max: 1_000_000,
    description: 'the maximum term of an election; checks need a small one',
  }),
  standing: {
    kind: 'parameter',
    default: '' as string,
    description:
      'the only candidates of each term, such as "s1 s2,s3 s1"; empty: any server in any term',
  },
  firstCandidates: {
    kind: 'parameter',
    default: '' as string,
    description:
      'the server with the shortest election timeout before each term, such as "s1 s2"; empty: all timeouts are random',
  },
  electionMinMs: integer(150, { min: 1, max: 600_000, description: 'shortest election timeout' }),
  electionMaxMs: integer(300, { min: 1, max: 600_000, description: 'longest election timeout' }),
  heartbeatMs: integer(75, {
    min: 0,
    max: 600_000,
    description: 'time between heartbeats; 0: none, for checks in which nothing is lost',
  }),
  tickMs: integer(0, {
    min: 0,
    max: 600_000,
    description:
      'timers count ticks of this length, as in etcd, and so expire up to one tick early; 0: exact timers',
  }),
  batch: integer(100, {
    min: 1,
    max: 1000,
    description: 'the maximum number of entries per message',
  }),
  preVote: {
    kind: 'parameter',
    default: false,
    description: 'PreVote: a server checks that it could win before it starts an election',
  },
  checkQuorum: {
    kind: 'parameter',
    default: false,
    description:
      'CheckQuorum: a leader that loses contact with a majority steps down; servers with a live leader ignore ' +
      'candidates',
  },
  leases: {
    kind: 'parameter',
    default: false,
    description:
      'leader leases: a leader serves reads locally while a majority has promised to elect no other server',
  },
  driftPercent: integer(10, {
    min: 0,
    max: 99,
    description: 'the maximum clock drift; leases are shortened accordingly',
  }),
  pipelining: {
    kind: 'parameter',
    default: true,
    description: 'pipelining: the leader sends more entries before earlier ones are acknowledged',
  },
  snapshotEvery: integer(0, {
    min: 0,
    max: 1_000_000,
    description: 'applied entries after which a server compacts its log; 0: never',
  }),
  logs: {
    kind: 'parameter',
    default: '' as string,
    description: 'the terms of each server’s initial log entries, such as "1.1 - 1.2"; empty: none',
  },
} as const;

/** Logs that three servers can have after several leaders failed, in the manner of Figure 7 of the paper. */
export const divergedLogs = [
  '1.2 1.3 1',
  '1.1.1 2 -',
  '1.3 1.2.2.2 1',
  '1.1.1.1 1.2.2 1.2',
] as const;

/** The values that fuzzing tries besides the defaults. Small batches and frequent snapshots make rare paths common. */
export const fuzzedClusterParameters = {
  servers: [3, 4, 5],
  batch: [1, 1, 2],
  snapshotEvery: [1, 2, 4],
  preVote: [true],
  checkQuorum: [true],
  pipelining: [false],
} as const;

/** The server names: s1, s2, and so on. */
export const serverNames = (servers: number): readonly Address[] =>
  Array.from({ length: servers }, (_, index) => `s${index + 1}`);

/** The size of the initial configuration, and the catch-up rounds that a new server gets. */
export interface Membership {
  readonly members: number;
  readonly catchUpRounds: number;
}

/** A new machine must fill its transition table again, so all configurations use the same. */
const sharedServerOf = memoize(serverOf);

/** The servers of a cluster, with a state machine on each. */
export function raftServers(
  parameters: ParameterValues<typeof clusterParameters>,
  stateMachine: StateMachine,
  operations?: (server: Address) => readonly ServerEvent[],
  membership?: Membership,
) {
  const { servers, terms, batch, pipelining, preVote, checkQuorum, snapshotEvery } = parameters;
  const { electionMinMs, heartbeatMs, tickMs, leases, driftPercent } = parameters;
  const { members, catchUpRounds } = membership ?? { members: servers, catchUpRounds: 10 };
  const disks = parseLogs(parameters.logs, servers);
  if (membership === undefined && parameters.logs.includes('='))
    throw new UserError(
      `logs "${parameters.logs}" has a configuration entry, but this system has fixed membership; use raft-members`,
      'invalid-parameter',
    );
  if (stateMachine !== logOnly && parameters.logs.includes(':'))
    throw new UserError(
      `logs "${parameters.logs}" has a command, but this system executes only those of its clients; give only the terms, or use raft`,
      'invalid-parameter',
    );
  if (members > servers)
    throw new UserError(
      `members is ${members}, but there are ${servers} servers; set members to ${servers} at most`,
      'invalid-parameter',
    );
  if (tickMs >= electionMinMs)
    throw new UserError(
      `tickMs is ${tickMs}, but electionMinMs is ${electionMinMs}; a tick must be shorter than the election timeout`,
      'invalid-parameter',
    );
  const names = serverNames(servers);
  const firstCandidates = parseCandidates(parameters.firstCandidates, names, 'firstCandidates');
  const machine = sharedServerOf(stateMachine);
  const shared = {
    servers: names.slice(0, members),
    lastTerm: terms,
    standing: parseCandidates(parameters.standing, names),
    heartbeats: heartbeatMs > 0,
    batch,
    pipelining,
    preVote,
    checkQuorum,
    leaseMs: leases ? leaseMs(electionMinMs - tickMs, driftPercent) : 0,
    snapshotEvery,
    catchUpRounds,
    initial: stateMachine.initial,
  };
  return replicate('s', servers, (self, index) =>
    defineProcess({
      ...serverProcess(machine, { ...shared, self }, parameters, disks[index - 1], firstCandidates),
      // Omit `operations` if there are none, so that workloads do not treat the server as a client.
      ...(operations === undefined ? {} : { operations: operations(self) }),
      ...(leases && { clock: true }),
    }),
  );
}

const emptyDisk: PersistentState = { term: 0, votedFor: null, log: [] };

/** One server: its machine, its delays, and its recovery from a disk that initially holds `initialDisk`. */
export function serverProcess(
  machine: typeof server,
  input: Omit<ServerInput, 'durable' | 'isRestarted'>,
  {
    electionMinMs,
    electionMaxMs,
    heartbeatMs,
    tickMs = 0,
  }: Readonly<Record<'electionMinMs' | 'electionMaxMs' | 'heartbeatMs', number>> & {
    readonly tickMs?: number;
  },
  initialDisk: PersistentState = emptyDisk,
  firstCandidates: readonly (readonly Address[])[] = [],
): ProcessOptions<typeof server> {
  return {
    machine,
    input: { ...input, durable: initialDisk },
    delays: {
      // Subtract one tick, because a timer is reset between ticks: its first tick comes after only a random fraction of
      // `tickMs`.
      electionTimeout: electionTimeout(
        electionMinMs - tickMs,
        electionMaxMs - tickMs,
        firstCandidates,
      ),
      shortestTimeout:
        tickMs === 0 ? constant(electionMinMs) : uniform(electionMinMs - tickMs, electionMinMs),
      quorumTimeout: constant(electionMaxMs),
      // With heartbeats disabled the timer has no effect, but its delay must be positive so that time advances.
      heartbeat: constant(heartbeatMs > 0 ? heartbeatMs : electionMinMs),
      catchUpTimeout: constant(electionMinMs),
      transferTimeout: constant(electionMaxMs),
    },
    recover: (records) => ({
      ...input,
      durable: recoverState(records, initialDisk),
      isRestarted: true,
    }),
  };
}

/** The properties of the protocol, for any state machine. */
export const raftProperties = [
  electionSafety,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  stateMachineSafety,
  durability,
  logAgreement,
  logPrefix,
  logValidity,
  logIntegrity,
  progress,
] as const;
