/**
 * The protocols of the table, configured identically. Each runs on the same sites, with its leader in the first.
 * Latency is timed from the leader starting work on a request until the leader knows its durable outcome.
 */
import type { NodeId } from '../../model/machine/effects.ts';
import type { Executed } from '../../model/node/node.ts';
import type { Operation } from '../../model/situation/loops.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { orderSystem } from '../../patterns/order/system.ts';
import { paxosCommit } from '../../protocols/commit/paxos-commit/system.ts';
import { agreement } from '../../protocols/commit/properties.ts';
import { threePhaseCommit } from '../../protocols/commit/three-phase-commit/system.ts';
import { twoPhaseCommit } from '../../protocols/commit/two-phase-commit/system.ts';
import { participantNames } from '../../protocols/commit/votes.ts';
import { multiPaxos } from '../../protocols/logs/multi-paxos/system.ts';
import { logAgreement } from '../../protocols/logs/properties.ts';
import { serverNames } from '../../protocols/logs/raft/cluster.ts';
import { raft } from '../../protocols/logs/raft/system.ts';
import { type Observer, sentType } from '../run-until.ts';

export type Problem = 'atomic commit' | 'consensus' | 'workflow';

export interface Candidate {
  readonly name: string;
  readonly problem: Problem;
  readonly system: AnySystem;
  readonly scenario: string;
  readonly parameters: (
    nodes: number,
    clients: number,
  ) => Record<string, number | string | boolean>;
  readonly leader: NodeId;
  /** The nodes of each site. A site has one region, and fails as a whole. */
  readonly sites: (nodes: number) => readonly (readonly NodeId[])[];
  /**
   * The system's default timeout for suspecting the leader. All the system's timers are scaled by the factor that makes
   * this equal to the deployment's timeout.
   */
  readonly ownTimeoutMs: number;
  /** The clients and operations for a workload of many requests. Absent if the model runs only one transaction. */
  readonly requests?: {
    readonly clients: (count: number) => readonly string[];
    readonly operation: (nth: number) => Operation;
  };
  /** Whether an effect starts (`isStart`) or ends (`isEnd`) the timed interval. */
  readonly isStart: (effect: Executed) => boolean;
  readonly isEnd: (effect: Executed) => boolean;
  /** Message types that are not counted: client traffic, heartbeats, and acknowledgements of the final decision. */
  readonly uncounted: readonly string[];
  /** The leader's message that reveals the outcome. To measure failover, the leader crashes just before sending it. */
  readonly lastMessage: { readonly message: string; readonly nth: number };
  /** The property whose violation means that nodes disagree. */
  readonly safety: string;
  /** Returns the time at which these surviving nodes have finished the request. */
  readonly finished: (survivors: readonly NodeId[]) => Observer<number>;
  /** Returns the time at which a new leader acts. Default: `finished`. */
  readonly replaced?: Observer<number>;
}

const isMark = (effect: Executed, name: string): effect is Executed & { type: 'mark' } =>
  effect.type === 'mark' && effect.name === name;

function commitProtocol(name: string, system: AnySystem, leader: NodeId, defaultTimeoutMs: number) {
  return {
    name,
    problem: 'atomic commit',
    system,
    scenario: 'fault-free',
    parameters: (nodes) => ({ participants: nodes, votes: 'yes' }),
    leader,
    sites: (nodes) =>
      participantNames(nodes).map((participant, index) =>
        index === 0 ? [leader, participant] : [participant],
      ),
    ownTimeoutMs: defaultTimeoutMs,
    isStart: (effect) => sentType(effect) === 'PREPARE',
    isEnd: (effect) => isMark(effect, 'decided') && effect.process === leader,
    uncounted: [],
    lastMessage: { message: 'COMMIT', nth: 1 },
    safety: agreement.name,
    finished(survivors) {
      const undecided = new Set(survivors.filter((node) => /^p\d+$/.test(node)));
      return (effect, atMs) => {
        if (isMark(effect, 'decided')) undecided.delete(effect.process);
        return undecided.size === 0 ? atMs : undefined;
      };
    },
  } satisfies Candidate;
}

function replicatedLog(name: string, system: AnySystem, leaderMessages: readonly string[]) {
  return {
    name,
    problem: 'consensus',
    system,
    scenario: 'fault-free',
    leader: 's1',
    sites: (nodes) => serverNames(nodes).map((server) => [server]),
    requests: {
      clients: (count) => Array.from({ length: count }, (_, index) => `c${index + 1}`),
      operation: (nth) => ({ type: 'SUBMIT', command: `x${nth}` }),
    },
    // Clients have no latency to the servers, so a client's start and end times equal the leader's.
    isStart: (effect) => isMark(effect, 'invoked'),
    isEnd: (effect) => isMark(effect, 'returned'),
    safety: logAgreement.name,
    finished: () => (effect, atMs) => (isMark(effect, 'returned') ? atMs : undefined),
    // Detect a new leader by its first message. The response to the client would be a worse signal, since its time also
    // depends on the client's retry timer.
    replaced: (effect, atMs) =>
      effect.type === 'send' &&
      effect.envelope.from !== 's1' &&
      leaderMessages.includes(sentType(effect) ?? '')
        ? atMs
        : undefined,
  } satisfies Partial<Candidate>;
}

/** F, the number of failures that 2F + 1 of these nodes tolerate. */
const toleratedFailures = (nodes: number): number => Math.floor((nodes - 1) / 2);

export const candidates: readonly Candidate[] = [
  { ...commitProtocol('Two-phase commit', twoPhaseCommit, 'coordinator', 150), uncounted: ['ACK'] },
  commitProtocol('Three-phase commit', threePhaseCommit, 'coordinator', 300),
  {
    ...commitProtocol('Paxos Commit', paxosCommit, 'leader1', 150),
    parameters: (nodes) => ({
      participants: nodes,
      votes: 'yes',
      acceptorFailures: toleratedFailures(nodes),
      leaders: toleratedFailures(nodes) + 1,
    }),
    sites: (nodes) =>
      participantNames(nodes).map((participant, index) => [
        ...(index <= toleratedFailures(nodes) ? [`leader${index + 1}`] : []),
        ...(index <= 2 * toleratedFailures(nodes) ? [`a${index + 1}`] : []),
        participant,
      ]),
  },
  {
    ...replicatedLog('Multi-Paxos', multiPaxos, ['HEARTBEAT', '2a']),
    parameters: (servers, clients) => ({ servers, clients, firstLeader: true }),
    ownTimeoutMs: 250,
    uncounted: ['REQUEST', 'REPLY', 'HEARTBEAT'],
    lastMessage: { message: 'REPLY', nth: 1 },
  },
  {
    ...replicatedLog('Raft', raft, ['AppendEntries']),
    parameters: (servers, clients) => ({
      servers,
      clients,
      // s1 leads the first term; any server may lead the later ones.
      standing: ['s1', ...Array(30).fill(serverNames(servers).join())].join(' '),
    }),
    ownTimeoutMs: 150,
    uncounted: ['Request', 'Response'],
    lastMessage: { message: 'Response', nth: 1 },
  },
  {
    name: 'Saga',
    problem: 'workflow',
    system: orderSystem,
    scenario: 'done',
    parameters: () => ({ coordination: 'saga', refusedBy: 'nobody' }),
    leader: 'shop',
    sites: () => [['shop', 'stock'], ['payment'], ['shipping']],
    ownTimeoutMs: 500,
    requests: {
      clients: () => ['shop/desk'],
      operation: (nth) => ({ type: 'ORDER', call: `o${nth}`, item: `i${nth}` }),
    },
    isStart: (effect) => isMark(effect, 'invoked'),
    isEnd: (effect) => isMark(effect, 'returned') || isMark(effect, 'failed'),
    uncounted: [],
    lastMessage: { message: 'EXECUTE', nth: 3 },
    safety: 'all or nothing',
    finished: () => (effect, atMs) => (isMark(effect, 'ended') ? atMs : undefined),
  },
];
