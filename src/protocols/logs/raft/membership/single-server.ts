/**
 * Single-server membership changes (dissertation 4.1 to 4.2.2, with the fix of 2015: a leader must first commit an
 * entry of its own term). Majorities of two configurations that differ by one server always intersect, so one log entry
 * is enough.
 */
import type { Address } from '../../../../model/machine/effects.ts';
import { mark } from '../../../../model/machine/effects.ts';
import { entryAt, lastIndex } from '../core/log.ts';
import {
  configurationOf,
  type Requester,
  type RuleArgs,
  type ServerContext,
  serverSetup,
} from '../core/state.ts';
import type { Entry, Voters } from '../messages.ts';
import { adminRequestOf, requestedVoters, requesterOf } from './admin-requests.ts';
import { noCatchUp } from './catch-up.ts';
import { configurationBefore, isJoint, isVoter } from './configuration.ts';

export const membershipGuards = {
  /**
   * A non-voter does not start elections, nor does a server that knows its removal is committed. Until then, a removed
   * server must still campaign, because it may be the only server whose log is up to date enough to win (4.2.2).
   */
  isElectable: ({ context }: Pick<RuleArgs, 'context'>) => {
    const { self, log, servers, commit: commitIndex } = context;
    const newest = configurationOf(context);
    if (isVoter(newest.voters, self)) return true;
    if (newest.index <= commitIndex) return false;
    return isVoter(configurationBefore(log, servers, newest.index).voters, self);
  },
  mayBeginChange: ({ context: { change, transfer } }: RuleArgs) =>
    change === null && transfer === null,
  bringsNewcomers: ({ context, event }: RuleArgs) => newcomersOf(context, event).length > 0,
  hasChange: ({ context }: RuleArgs) => context.change !== null,
  /** At most one uncommitted configuration: majorities of configurations two changes apart need not intersect (4.1). */
  isConfigurationCommitted: ({ context }: RuleArgs) =>
    configurationOf(context).index <= context.commit,
  /** The change adds or removes at most one server, so it needs no joint configuration. */
  isOneServer: ({ context }: RuleArgs) => {
    const currentVoters = configurationOf(context).voters.at(-1) ?? [];
    const voters = context.change?.voters ?? [];
    return differenceOf(currentVoters, voters) + differenceOf(voters, currentVoters) <= 1;
  },
  /** Whether this server's removal is committed. A removed leader keeps leading until then (4.2.2). */
  isRemoved: ({ context }: RuleArgs) => {
    const { voters, index } = configurationOf(context);
    return index <= context.commit && !isJoint(voters) && !isVoter(voters, context.self);
  },
};

export const membershipActions = {
  beginChange: serverSetup.assign(({ context, event }) => ({
    change: {
      voters: requestedVoters(context, adminRequestOf(event)),
      newcomers: newcomersOf(context, event),
      ...requesterOf(event),
      ...noCatchUp,
      goal: lastIndex(context.log),
    },
  })),
  /** A configuration takes effect when it is appended, not when it is committed. */
  appendConfiguration: serverSetup.assign(({ context }) =>
    context.change === null
      ? {}
      : { log: withConfiguration(context, [context.change.voters], context.change) },
  ),
  endChange: serverSetup.assign({ change: null }),
  markConfiguration: serverSetup.emit(({ context: { log } }) => {
    const entry = entryAt(log, lastIndex(log));
    return mark('configured', { voters: entry?.type === 'configuration' ? entry.voters : [] });
  }),
};

export function withConfiguration(
  { log, term }: ServerContext,
  voters: Voters,
  { client, serial }: Requester,
): ServerContext['log'] {
  return [...log, { term, type: 'configuration', voters, client, serial } satisfies Entry];
}

function newcomersOf(context: ServerContext, event: RuleArgs['event']): readonly Address[] {
  const { voters } = configurationOf(context);
  return requestedVoters(context, adminRequestOf(event)).filter(
    (server) => !isVoter(voters, server),
  );
}

/** The number of servers in `a` that are not in `b`. */
const differenceOf = (a: readonly Address[], b: readonly Address[]): number =>
  a.filter((server) => !b.includes(server)).length;
