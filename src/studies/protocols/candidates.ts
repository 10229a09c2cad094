/**
 * The protocols of the table, placed alike: as in Gray and Lamport's co-located case, site i has the i-th participant,
 * replica or service, with the i-th node of each other role. The leader is in the first site.
 */
import type { NodeId } from '../../model/machine/effects.ts';
import type { Executed } from '../../model/node/node.ts';
import type { Operation } from '../../model/situation/loops.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { steps } from '../../patterns/order/messages.ts';
import { orchestratedOrder } from '../../patterns/order/orchestrated.ts';
import { paxosCommit } from '../../protocols/commit/paxos-commit/system.ts';
import { agreement } from '../../protocols/commit/properties.ts';
import { threePhaseCommit } from '../../protocols/commit/three-phase-commit/system.ts';
import { replicatedCommit } from '../../protocols/commit/two-phase-commit/replicated/system.ts';
import { twoPhaseCommit } from '../../protocols/commit/two-phase-commit/system.ts';
import { participantNames } from '../../protocols/commit/votes.ts';
import { multiPaxos } from '../../protocols/logs/multi-paxos/system.ts';
import { logAgreement } from '../../protocols/logs/properties.ts';
import { serverNames } from '../../protocols/logs/raft/cluster.ts';
import { raft } from '../../protocols/logs/raft/system.ts';
import { type Observer, sentType } from '../run-until.ts';

export type Problem = 'atomic commit' | 'consensus' | 'workflow';

export type Sites = readonly (readonly NodeId[])[];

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
  /** Whether the leader must win an election before the first request. */
  readonly isElected?: true;
  /** The nodes of each site. A site has one region, and the messages within it are free. */
  readonly sites: (nodes: number) => Sites;
  /** The groups of nodes whose tolerated crashes are counted. Default: the sites. */
  readonly faultDomains?: (nodes: number) => Sites;
  /**
   * The system's default timeout for suspecting the leader. The system's timers are scaled by the factor that makes
   * this equal to the deployment's timeout.
   */
  readonly ownTimeoutMs: number;
  /** The clients and their operations. Absent if the system starts its one transaction by itself. */
  readonly requests?: {
    readonly clients: (count: number) => readonly string[];
    readonly operation: (nth: number) => Operation;
    /** Whether the first request does extra work, so that one must precede those that are timed or counted. */
    readonly needsWarmUp?: boolean;
  };
  /** The nodes that wait for the outcome of a request, and the effect by which a node learns it. */
  readonly learners: (nodes: number) => readonly NodeId[];
  readonly isLearnt: (effect: Executed) => boolean;
  /** The leader's message that reveals the outcome. To measure failover, the leader crashes just before sending it. */
  readonly lastMessage: { readonly message: string; readonly nth: number };
  /** The property whose violation means that nodes disagree. */
  readonly safety: string;
  /** Returns the time at which these surviving nodes have finished the request. */
  readonly finished: (survivors: readonly NodeId[]) => Observer<number>;
  /** Returns the time at which a new leader acts. Default: `finished`. */
  readonly replaced?: Observer<number>;
  /** The assumptions and reasons that stand in the row's cells, because a cell would mislead without them. */
  readonly notes?: Readonly<
    Partial<
      Record<'name' | 'tolerated' | 'leaderCrash' | 'partition' | 'failover' | 'underLoss', string>
    >
  >;
}

const isMark = (effect: Executed, name: string): effect is Executed & { type: 'mark' } =>
  effect.type === 'mark' && effect.name === name;

const dataOf = (effect: Executed): Readonly<Record<string, unknown>> =>
  (effect.type === 'mark' && (effect.data as Record<string, unknown> | undefined)) || {};

/** The key of the request that a mark belongs to. A client of a log has one request at a time. */
export const requestOf = (effect: Executed): unknown =>
  dataOf(effect).call ?? (effect.type === 'mark' && effect.process);

/** The warm-up is request number 0. */
const isWarmUp = (effect: Executed): boolean => dataOf(effect).call === 'o0';

/** Whether a request arrives. Its caller has no latency to the leader, so this is also when the leader gets it. */
export const isRequest = (effect: Executed): boolean =>
  isMark(effect, 'invoked') && !isWarmUp(effect);

/** Whether the leader tells the caller the outcome. */
export const isResponse = (effect: Executed): boolean =>
  (isMark(effect, 'returned') || isMark(effect, 'failed')) && !isWarmUp(effect);

/** Whether the effect reports that a transaction is aborted, or a saga compensated. */
export const isAbort = (effect: Executed): boolean =>
  dataOf(effect).decision === 'abort' || isMark(effect, 'failed');

const randomTimeout = 'randomized timeout';
/** The survivors finish the transaction that the crash interrupts, but can only abort later ones. */
const needsEveryVote = 'a new commit needs every participant';

const responded: Observer<number> = (effect, atMs) => (isResponse(effect) ? atMs : undefined);

/** Sites of these nodes, each joined by the nodes that `others` gives for its number, from 1. */
const sitesWith = (names: readonly NodeId[], others: (site: number) => readonly NodeId[]): Sites =>
  names.map((name, index) => [...others(index + 1), name]);

function commitProtocol(name: string, system: AnySystem, leader: NodeId, ownTimeoutMs: number) {
  return {
    name,
    problem: 'atomic commit',
    system,
    scenario: 'fault-free',
    parameters: (nodes) => ({ participants: nodes, votes: 'yes' }),
    leader,
    sites: (nodes) => sitesWith(participantNames(nodes), (site) => (site === 1 ? [leader] : [])),
    ownTimeoutMs,
    learners: participantNames,
    isLearnt: (effect) => effect.type === 'step' && effect.event.type === 'COMMIT',
    lastMessage: { message: 'COMMIT', nth: 1 },
    safety: agreement.name,
    finished(survivors) {
      const undecided = new Set(survivors.filter((node) => /^p\d+$/.test(node)));
      return (effect, atMs) => {
        if (isMark(effect, 'decided')) undecided.delete(effect.process);
        return undecided.size === 0 ? atMs : undefined;
      };
    },
    notes: { tolerated: needsEveryVote },
  } satisfies Candidate;
}

function replicatedLog(name: string, system: AnySystem, leaderMessages: readonly string[]) {
  return {
    name,
    problem: 'consensus',
    system,
    scenario: 'fault-free',
    leader: 's1',
    isElected: true,
    sites: (nodes) => serverNames(nodes).map((server) => [server]),
    requests: {
      clients: (count) => Array.from({ length: count }, (_, index) => `c${index + 1}`),
      operation: (nth) => ({ type: 'SUBMIT', command: `x${nth}` }),
    },
    learners: serverNames,
    isLearnt: (effect) => isMark(effect, 'applied') && dataOf(effect).command !== null,
    safety: logAgreement.name,
    finished: () => responded,
    // Detect a new leader by its first message. The response to the client would be a worse signal, since its time also
    // depends on the client's retry timer.
    replaced: (effect, atMs) =>
      effect.type === 'send' &&
      effect.envelope.from !== 's1' &&
      leaderMessages.includes(sentType(effect) ?? '')
        ? atMs
        : undefined,
    notes: { failover: randomTimeout },
  } satisfies Partial<Candidate>;
}

/**
 * An order that calls three services in turn. The crashes spare the services, because no orchestrator can finish or
 * compensate an order without them. The order has no deadline, so a lost request is retried and never aborts it.
 */
function saga(name: string, coordination: 'central' | 'raft'): Candidate {
  const orchestrators = (nodes: number): Sites =>
    Array.from({ length: coordination === 'raft' ? nodes : 1 }, (_, index) => [
      `orchestrator${index + 1}`,
    ]);
  return {
    name,
    problem: 'workflow',
    system: orchestratedOrder,
    scenario: 'quiet',
    parameters: (nodes) => ({ spans: 'saga', coordination, orchestrators: nodes, withinMs: 1e9 }),
    leader: 'orchestrator1',
    ...(coordination === 'raft' && { isElected: true }),
    sites: (nodes) =>
      Array.from({ length: Math.max(steps.length, orchestrators(nodes).length) }, (_, index) => [
        ...(orchestrators(nodes)[index] ?? []),
        ...steps.slice(index, index + 1),
      ]),
    faultDomains: orchestrators,
    ownTimeoutMs: 150,
    requests: {
      clients: () => ['client1'],
      operation: (nth) => ({
        type: 'REQUEST',
        service: 'order',
        call: `o${nth}`,
        input: { item: `i${nth}` },
      }),
      // A service writes the fencing token of a leader when it first sees it.
      needsWarmUp: coordination === 'raft',
    },
    learners: () => ['client1'],
    isLearnt: isResponse,
    lastMessage: { message: 'reply', nth: 3 },
    safety: 'all or nothing',
    finished: () => responded,
    notes: {
      name: coordination === 'raft' ? 'replicated orchestrator' : 'one orchestrator',
      tolerated: 'orchestrators; needs every service',
      partition: 'needs the isolated service',
      failover: randomTimeout,
    },
  };
}

/** F, the number of failures that 2F + 1 of these nodes tolerate. */
const toleratedFailures = (nodes: number): number => Math.floor((nodes - 1) / 2);

/** The rows of the table. Those that solve the same problem are adjacent. */
export const candidates: readonly Candidate[] = [
  commitProtocol('Two-phase commit', twoPhaseCommit, 'coordinator', 150),
  {
    ...commitProtocol('Two-phase commit over Raft', replicatedCommit, 's1', 150),
    parameters: (nodes) => ({ participants: nodes, replicas: nodes, votes: 'yes' }),
    sites: (nodes) => sitesWith(participantNames(nodes), (site) => [`s${site}`]),
    notes: { name: 'replicated coordinator', tolerated: needsEveryVote, failover: randomTimeout },
  },
  {
    ...commitProtocol('Three-phase commit', threePhaseCommit, 'coordinator', 300),
    notes: {
      tolerated: `only with a perfect failure detector; ${needsEveryVote}`,
      leaderCrash: 'unsafe after a false timeout',
    },
  },
  {
    ...commitProtocol('Paxos Commit', paxosCommit, 'leader1', 150),
    parameters: (nodes) => ({
      participants: nodes,
      votes: 'yes',
      acceptorFailures: toleratedFailures(nodes),
      leaders: toleratedFailures(nodes) + 1,
    }),
    sites: (nodes) =>
      sitesWith(participantNames(nodes), (site) => [
        ...(site <= toleratedFailures(nodes) + 1 ? [`leader${site}`] : []),
        ...(site <= 2 * toleratedFailures(nodes) + 1 ? [`a${site}`] : []),
      ]),
    notes: { tolerated: needsEveryVote, failover: 'two timeouts: asks the old leader first' },
  },
  {
    ...replicatedLog('Multi-Paxos', multiPaxos, ['HEARTBEAT', '2a']),
    parameters: (servers, clients) => ({ servers, clients, groupCommit: true }),
    ownTimeoutMs: 250,
    lastMessage: { message: 'REPLY', nth: 1 },
    notes: { failover: randomTimeout, underLoss: 'resends only on a timer' },
  },
  {
    ...replicatedLog('Raft', raft, ['AppendEntries']),
    parameters: (servers, clients) => ({ servers, clients }),
    ownTimeoutMs: 150,
    lastMessage: { message: 'Response', nth: 1 },
  },
  saga('Saga', 'central'),
  saga('Saga over Raft', 'raft'),
];
