/**
 * Lease reads (dissertation 6.4.1). A server that has heard from a leader votes for no other candidate during the
 * minimum election timeout. So once a majority has acknowledged a message, the leader can serve reads locally for that
 * long, measured on its own clock from when it sent the message and reduced by the clock drift bound.
 *
 * A leader gives up its lease before it sends TimeoutNow and takes none again in that term, because the message can
 * arrive at any time, even after the transfer was aborted. A follower keeps its promise not to vote when it sees a
 * higher term and when it restarts.
 */
import { send } from '../../../../model/machine/effects.ts';
import type { StateMachine } from '../../key-value-store/state-machine.ts';
import {
  configurationOf,
  type RuleArgs,
  type ServerContext,
  type ServerEvent,
  senderOf,
  serverSetup,
} from '../core/state.ts';
import { restartLeaderTimeout } from '../core/timers.ts';
import { reachedByQuorum } from '../membership/configuration.ts';
import { readOf } from './read-index.ts';

/**
 * The lease duration on the leader's clock if clocks run at most `driftPercent` fast or slow: the election timeout
 * times the ratio of the slowest clock rate to the fastest (the clock drift bound of 6.4.1).
 */
export function leaseMs(electionMinMs: number, driftPercent: number): number {
  return Math.floor((electionMinMs * (100 - driftPercent)) / (100 + driftPercent));
}

/**
 * The server's clock reading, taken from the event. Without leases, events carry no reading and the result is infinity.
 */
const clockOf = (event: ServerEvent): number =>
  (event as { readonly now?: number }).now ?? Number.POSITIVE_INFINITY;

/**
 * The start of the current lease: the latest send time that a majority, including the leader, has acknowledged.
 * Undefined if there is none.
 */
export function renewedAt(context: ServerContext): number | undefined {
  const { self, renewed } = context;
  if (renewed === null) return undefined;
  const renewedAtMs = reachedByQuorum(configurationOf(context).voters, (voter) =>
    voter === self ? Number.POSITIVE_INFINITY : (renewed[voter] ?? Number.NEGATIVE_INFINITY),
  );
  return renewedAtMs === Number.NEGATIVE_INFINITY ? undefined : renewedAtMs;
}

export const leaseGuards = {
  holdsLease: ({ context, event }: RuleArgs) => {
    const renewedAtMs = renewedAt(context);
    return (
      context.leaseMs > 0 &&
      renewedAtMs !== undefined &&
      clockOf(event) < renewedAtMs + context.leaseMs
    );
  },
};

export const leaseActions = {
  /** Records a lease renewal. It keeps the latest send time per follower, because responses can be reordered. */
  noteRenewal: serverSetup.assign(({ context: { renewed }, event }) => {
    const sentAt = 'sentAt' in event ? event.sentAt : undefined;
    if (sentAt === undefined || renewed === null || sentAt <= (renewed[senderOf(event)] ?? -1))
      return {};
    return { renewed: { ...renewed, [senderOf(event)]: sentAt } };
  }),
  giveUpLease: serverSetup.assign({ renewed: null }),
  /** A restarted server may have forgotten its promise to a lease holder, so it waits one timeout before it votes. */
  waitOutLeases: serverSetup.enqueueActions(({ context, enqueue }) => {
    if (context.leaseMs > 0 && context.hearsLeader) enqueue(restartLeaderTimeout);
  }),
};

/** Serves a read from the state machine, which has applied all committed entries. */
export const leaseReadActions = ({ read }: StateMachine) => ({
  answerRead: serverSetup.emit(({ context, event }) => {
    const { client, serial, query } = readOf(event);
    return send(client, {
      type: 'Response' as const,
      serial,
      result: read(context.state, query),
    });
  }),
});

type SentAt = { readonly sentAt?: number };

/**
 * With leases, adds the leader's clock reading to a request, so that the response shows when the follower's promise
 * began.
 */
export const stampSentAt = ({ leaseMs: durationMs }: ServerContext, event: ServerEvent): SentAt =>
  durationMs > 0 ? { sentAt: clockOf(event) } : {};

/** Copies the leader's `sentAt` timestamp from a request into the follower's response. */
export const echoSentAt = (event: ServerEvent): SentAt =>
  'sentAt' in event && event.sentAt !== undefined ? { sentAt: event.sentAt } : {};
