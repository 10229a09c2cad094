/**
 * Changes of membership, one server at a time (dissertation 4.1 to 4.2.2, and the correction of 2015). Any two
 * majorities of configurations that differ in one server have a server in common, so that one entry is enough.
 */
import type { Address } from '../../../../model/machine/effects.ts';
import { mark } from '../../../../model/machine/effects.ts';
import { entryAt, lastIndex } from '../core/log.ts';
import {
  base,
  configurationOf,
  type Requester,
  type RuleArgs,
  type ServerContext,
} from '../core/state.ts';
import type { Entry, Voters } from '../messages.ts';
import { orderedVoters, orderOf, requesterOf } from './admin-requests.ts';
import { noCatchUp } from './catch-up.ts';
import { configurationBefore, isJoint, isVoter } from './configuration.ts';

export const membershipGuards = {
  /**
   * A newcomer does not stand for election, nor does a server that knows that its removal is committed. A removed
   * server that does not know it must stand: perhaps only its log is up to date enough to win (4.2.2).
   */
  isElectable: ({ context }: Pick<RuleArgs, 'context'>) => {
    const { self, log, servers, commit } = context;
    const newest = configurationOf(context);
    if (isVoter(newest.voters, self)) return true;
    if (newest.index <= commit) return false;
    return isVoter(configurationBefore(log, servers, newest.index).voters, self);
  },
  mayBeginChange: ({ context: { change, transfer } }: RuleArgs) =>
    change === null && transfer === null,
  bringsNewcomers: ({ context, event }: RuleArgs) => newcomersOf(context, event).length > 0,
  hasChange: ({ context }: RuleArgs) => context.change !== null,
  /** One uncommitted configuration at a time: majorities of it and of the next but one need not meet (4.1). */
  isConfigurationCommitted: ({ context }: RuleArgs) =>
    configurationOf(context).index <= context.commit,
  /** All that one entry may do without a joint configuration. */
  isOneServer: ({ context }: RuleArgs) => {
    const now = configurationOf(context).voters.at(-1) ?? [];
    const voters = context.change?.voters ?? [];
    return differenceOf(now, voters) + differenceOf(voters, now) <= 1;
  },
  /** A leader that is removed leads until its removal is committed (4.2.2). */
  isRemoved: ({ context }: RuleArgs) => {
    const { voters, index } = configurationOf(context);
    return index <= context.commit && !isJoint(voters) && !isVoter(voters, context.self);
  },
};

export const membershipActions = {
  beginChange: base.assign(({ context, event }) => ({
    change: {
      voters: orderedVoters(context, orderOf(event)),
      newcomers: newcomersOf(context, event),
      ...requesterOf(event),
      ...noCatchUp,
      goal: lastIndex(context.log),
    },
  })),
  /** In force from now on, committed or not. */
  appendConfiguration: base.assign(({ context }) =>
    context.change === null
      ? {}
      : { log: withConfiguration(context, [context.change.voters], context.change) },
  ),
  endChange: base.assign({ change: null }),
  markConfiguration: base.emit(({ context: { log } }) => {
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
  return orderedVoters(context, orderOf(event)).filter((server) => !isVoter(voters, server));
}

/** How many of the first are not among the second. */
const differenceOf = (a: readonly Address[], b: readonly Address[]): number =>
  a.filter((one) => !b.includes(one)).length;
