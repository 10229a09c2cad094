/**
 * The intended changes of behaviour that make runs of earlier releases diverge. `replay` calls a divergence corrected
 * only if an entry describes it. Any other one is unexplained, and may be a regression.
 *
 * Keep an entry as narrow as the change, and add a file of the earlier release to test/cli/stored.
 */
import type { RunFile } from '../../model/relation/trace.ts';
import type { Difference } from './first-difference.ts';

export interface BehaviourChange {
  /** The first release with the new behaviour. The entry applies only to runs of earlier releases. */
  readonly release: string;
  /** Matches the name of a built-in system, or the path of a user's file. */
  readonly system: RegExp;
  /** What differs first. */
  readonly field: Difference['field'];
  /** Matches the `kind` of the difference, for the fields that have one. */
  readonly kind?: RegExp;
  /** Matches the JSON of some recorded decision, for a change that concerns only the runs that use a feature. */
  readonly decision?: RegExp;
  /** Matches the id of some timer that the replay arms, for a feature that no decision shows. */
  readonly timer?: RegExp;
  /** The type of some message that the replay sends within a node, for the same purpose. */
  readonly localMessage?: string;
  /** The type of some message that the replay sends over the network, for the same purpose. */
  readonly sentMessage?: string;
  /** The name of some mark of the replay, for the same purpose. */
  readonly mark?: string;
  /** Matches one of the `unsolicitedMessages` of the difference, for the same purpose. */
  readonly unsolicitedMessage?: RegExp;
  /** Completes the sentence "Since 0.2.0, ...". */
  readonly change: string;
}

const groupOfOrchestrators = /^(distributed-orchestrator|orchestrated-order)(\/|$)/;

/** The components of designs and the stand-ins of real services, by a request that only they get. */
const changedComponents = [
  {
    release: '0.4.0',
    decision:
      /"service":"[^"]+\.(statement|execute|query)".*"table":|"table":.*"service":"[^"]+\.(statement|execute|query)"/,
    change:
      'a database treats waits, nulls and isolation as PostgreSQL does, and keeps its transactions in another form',
  },
  {
    release: '0.4.0',
    decision: /"service":"[^"]+\.receive"/,
    change: 'a FIFO queue keeps track of its receipts, and rejects an expired one',
  },
  {
    release: '0.5.0',
    decision:
      /^(?=.*"service":"[^"]+\.(begin|execute)").*("table":|"input":"(read-committed|snapshot|serializable)")/,
    change: 'a database has ordered connections, and locks the rows of a statement one by one',
  },
  {
    release: '0.5.0',
    decision: /^(?=.*"from":"orchestrator).*"service":"[^"]+\.handle"/,
    change: 'a resend joins the request that a handler still has',
  },
  {
    release: '0.5.0',
    decision: /^(?=.*"key":"[^"]*:\d+\.\d+\.\d+).*"service":"[^"]+\.receive"/,
    change: 'parallel branches have their own receipts of a FIFO queue',
  },
  {
    release: '0.5.0',
    decision: /"type":"Redis ([hsz]?scan|spop|xautoclaim)\b/,
    change: 'the scans of Redis have pages, and SPOP and XAUTOCLAIM act as on a plain server',
  },
  {
    release: '0.5.0',
    decision: /^(?=.*"type":"SQL ).*uuidv7/i,
    change: 'the ids of uuidv7() ascend',
  },
  {
    release: '0.5.0',
    decision: /"type":"SQL (lock|truncate)\b/,
    change: 'a condition is evaluated even while its table is locked',
  },
  {
    release: '0.5.0',
    decision: /"type":"HTTP 415"/,
    change: 'a modelled service gets XML and multipart bodies as text',
  },
  {
    release: '0.6.0',
    mark: 'substituted',
    // An error, or a statement with a parameter that lacks the qualified names of a generated one.
    decision: /"type":"SQL error"|^(?=.*"type":"SQL )(?!.*\\"\.\\").*\$1/,
    change:
      'Prisma types the parameters of raw queries and reports errors as its native engine does',
  },
].flatMap((change) =>
  (['step', 'states', 'data', 'verdict'] as const).map((field) => ({
    ...change,
    system: /\.[cm]?[jt]s(#|$)/,
    field,
  })),
);

export const behaviourChanges: readonly BehaviourChange[] = [
  {
    release: '0.2.0',
    system: /\.(json|ya?ml)(#|$)/,
    field: 'data',
    change: 'the engine of a workflow file keeps its state in another form',
  },
  {
    release: '0.2.0',
    system: /^service$/,
    field: 'data',
    change: 'a service keeps its state in another form',
  },
  {
    release: '0.2.0',
    system: /^central-orchestrator$/,
    field: 'outcome',
    kind: /^not stuck, now stuck$/,
    change: 'an orchestrator with an unfinished workflow has not settled',
  },
  {
    release: '0.2.0',
    system: groupOfOrchestrators,
    field: 'step',
    kind: /^(deliver ACK|fire \S*heartbeat\S*): \S+ waits for a forced write$/,
    change: 'a group of orchestrators forces other records to its logs',
  },
  {
    release: '0.2.0',
    system: groupOfOrchestrators,
    field: 'step',
    kind: /^deliver (Vote|AppendEntries): it is not the first message of its queue$/,
    change: 'a group of orchestrators sends other messages between its members',
  },
  {
    release: '0.2.0',
    system: /^kv-raft(\/|$)/,
    field: 'step',
    kind: /^invoke (PUT|APPEND|GET): \S+ waits for a forced write$/,
    change: 'a restarted client forces its incarnation number to disk before its next request',
  },
  {
    release: '0.2.0',
    system: /./,
    field: 'definition',
    kind: /has no field|unknown option/,
    change: 'unknown options are rejected',
  },
  {
    release: '0.3.0',
    system: /./,
    field: 'definition',
    kind: /withCompositions: (unknown option|options is)/,
    change: 'an invalid argument that was ignored is rejected',
  },
  {
    release: '0.3.0',
    system: /./,
    field: 'outcome',
    kind: /^stuck, now (recovered|unknown)\b/,
    change: 'a run is stuck only if it makes no progress when it is continued',
  },
  {
    release: '0.3.0',
    system: /./,
    field: 'outcome',
    kind: /^blocked, now stuck: .* is locked by the finished workflow/,
    change: 'a wait for a lock that nobody will release is stuck',
  },
  ...changedComponents,
  {
    release: '0.4.0',
    system: /\.[cm]?[jt]s(#|$)/,
    field: 'step',
    kind: /^durable: \S+ has no forced write in progress$/,
    decision: /"type":"SQL (?!session|result|error|notification)/,
    change: 'the commit of a function or of DDL takes time, as that of any other write',
  },
  ...(['step', 'states', 'data', 'verdict'] as const).map((field) => ({
    release: '0.5.0',
    system: /\.[cm]?[jt]s(#|$)/,
    field,
    timer: /^timer\.work \{"file":/,
    change: 'an asynchronous file call of a real program takes time',
  })),
  {
    release: '0.5.0',
    system: /\.[cm]?[jt]s(#|$)/,
    field: 'outcome',
    kind: /^stuck, now recovered: the pending work is finished within/,
    change: 'real services have until lookAheadMs to meet their end conditions',
  },
  ...(['step', 'states', 'data', 'verdict'] as const).map((field) => ({
    release: '0.5.0',
    system: /./,
    field,
    localMessage: 'DRAIN_STEP',
    change: 'a bulkhead gets back the permit of a call that a workflow has abandoned',
  })),
  ...(['step', 'states', 'data', 'verdict'] as const).map((field) => ({
    release: '0.6.0',
    system: /./,
    field,
    localMessage: 'CRASH_RECOVERY',
    change: 'a crash of a database rolls back its open transactions',
  })),
  {
    release: '0.6.0',
    system: /\.[cm]?[jt]s(#|$)/,
    field: 'outcome',
    kind: /^stuck, now unknown: .* the undisturbed run does not finish/,
    change: 'work of real services that is also unfinished without faults needs settleWithinMs',
  },
  ...(
    [{ field: 'step', kind: /^\w+ (Request|Read|Order|REQUEST):/ }, { field: 'data' }] as const
  ).map((difference) => ({
    ...difference,
    release: '0.7.0',
    system: /^(raft|raft-members|kv-raft|kv-multi-paxos)(\/|$)/,
    unsolicitedMessage: /^(Response|REPLY)$/,
    change: 'a client sends its next request to the server that responded',
  })),
  ...[
    {
      sentMessage: 'blocked',
      change: 'a service reports and ends a wait with the default timeout',
    },
    {
      localMessage: 'DRAIN_STEP',
      change: 'a workflow does not cancel the requests that its policies keep',
    },
    {
      mark: 'asked-again',
      decision: /"type":"cancel"/,
      change: 'a cancellation removes the resent copies of its request',
    },
    { mark: 'half-opened', change: 'the probe of a circuit breaker has no time limit by default' },
  ].flatMap((change) =>
    (['step', 'states', 'data', 'verdict'] as const).map((field) => ({
      ...change,
      release: '0.9.0',
      system: /./,
      field,
    })),
  ),
];

/** The declared change that explains why a run of this system, recorded by this release, has this difference. */
export function declaredChange(
  system: string,
  recordedBy: string,
  {
    field,
    kind = '',
    timers = [],
    localMessages = [],
    sentMessages = [],
    marks = [],
    unsolicitedMessages = [],
  }: Difference,
  decisions: RunFile['decisions'] = [],
): BehaviourChange | undefined {
  return behaviourChanges.find(
    (entry) =>
      entry.release.localeCompare(recordedBy, 'en', { numeric: true }) > 0 &&
      entry.system.test(system) &&
      entry.field === field &&
      (entry.kind?.test(kind) ?? true) &&
      (entry.timer === undefined || timers.some((id) => entry.timer?.test(id))) &&
      (entry.localMessage === undefined || localMessages.includes(entry.localMessage)) &&
      (entry.sentMessage === undefined || sentMessages.includes(entry.sentMessage)) &&
      (entry.mark === undefined || marks.includes(entry.mark)) &&
      (entry.unsolicitedMessage === undefined ||
        unsolicitedMessages.some((type) => entry.unsolicitedMessage?.test(type))) &&
      (entry.decision === undefined ||
        decisions.some(({ decision }) => entry.decision?.test(JSON.stringify(decision)))),
  );
}
