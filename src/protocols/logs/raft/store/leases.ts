/**
 * Reads within a lease (dissertation 6.4.1). Servers that have answered a leader vote for no other candidate before the
 * shortest election timeout is over. So a leader that a majority has answered may answer reads alone for that time,
 * counted by its own clock from the sending of the answered message, and shortened by the drift of clocks.
 * A leader gives its lease up before it tells another server to take over (6.4.1), and holds none again in its term:
 * that message may arrive at any time, also after the transfer has been given up.
 *
 * A lease rests on a promise: a server that has heard a leader ignores candidates for that timeout, unless the leader
 * itself has chosen them. It keeps this promise when it hears of a higher term, and when it restarts.
 */
import { send } from '../../../../model/machine/effects.ts';
import type { StateMachine } from '../../key-value-store/state-machine.ts';
import {
  base,
  configurationOf,
  type RuleArgs,
  type ServerContext,
  type ServerEvent,
  senderOf,
} from '../core/state.ts';
import { restartLeaderTimeout } from '../core/timers.ts';
import { reachedByQuorum } from '../membership/configuration.ts';
import { readOf } from './read-index.ts';

/**
 * How long a lease lasts by the clock of who holds it, where clocks run at most `driftPercent` fast or slow: the
 * election timeout by the ratio of the slowest clock to the fastest one (the clock drift bound of 6.4.1).
 */
export function leaseMs(electionMinMs: number, driftPercent: number): number {
  return Math.floor((electionMinMs * (100 - driftPercent)) / (100 + driftPercent));
}

/** What the server's clock shows, where it looks at it. */
const clockOf = (event: ServerEvent): number =>
  (event as { readonly now?: number }).now ?? Number.POSITIVE_INFINITY;

/** When the leader sent what a majority, itself included, has answered since; undefined before that. */
export function renewedAt(context: ServerContext): number | undefined {
  const { self, renewed } = context;
  if (renewed === null) return undefined;
  const at = reachedByQuorum(configurationOf(context).voters, (voter) =>
    voter === self ? Number.POSITIVE_INFINITY : (renewed[voter] ?? Number.NEGATIVE_INFINITY),
  );
  return at === Number.NEGATIVE_INFINITY ? undefined : at;
}

export const leaseGuards = {
  holdsLease: ({ context, event }: RuleArgs) => {
    const since = renewedAt(context);
    return context.leaseMs > 0 && since !== undefined && clockOf(event) < since + context.leaseMs;
  },
};

export const leaseActions = {
  /** The latest of what each has answered: answers may overtake each other. */
  noteRenewal: base.assign(({ context: { renewed }, event }) => {
    const sentAt = 'sentAt' in event ? event.sentAt : undefined;
    if (sentAt === undefined || renewed === null || sentAt <= (renewed[senderOf(event)] ?? -1))
      return {};
    return { renewed: { ...renewed, [senderOf(event)]: sentAt } };
  }),
  giveUpLease: base.assign({ renewed: null }),
  /** After a restart it may have promised what it does not remember. */
  waitOutLeases: base.enqueueActions(({ context, enqueue }) => {
    if (context.leaseMs > 0 && context.hearsLeader) enqueue(restartLeaderTimeout);
  }),
};

/** Answers a read from the state that is applied, which is all that is committed. */
export const leaseReadActions = ({ read }: StateMachine) => ({
  answerRead: base.emit(({ context, event }) => {
    const { client, serial, query } = readOf(event);
    return send(client, {
      type: 'Response' as const,
      serial,
      result: read(context.state, query),
    });
  }),
});

type SentAt = { readonly sentAt?: number };

/** What a leader writes on each message, so that the answer says how old the promise is. */
export const stampSentAt = ({ leaseMs: held }: ServerContext, event: ServerEvent): SentAt =>
  held > 0 ? { sentAt: clockOf(event) } : {};

/** What its receiver copies from it. */
export const echoSentAt = (event: ServerEvent): SentAt =>
  'sentAt' in event && event.sentAt !== undefined ? { sentAt: event.sentAt } : {};
