/**
 * Joint consensus (Raft 6; dissertation 4.3): from any configuration to any other through one in which both must
 * agree. C_old,new is an entry whose voters are both sets. Once it is committed, the leader of that time appends C_new.
 */

import { entryAt } from '../core/log.ts';
import { base, configurationOf, type RuleArgs } from '../core/state.ts';
import { isJoint } from './configuration.ts';
import { withConfiguration } from './single-server.ts';

export const jointGuards = {
  isJoint: ({ context }: RuleArgs) => isJoint(configurationOf(context).voters),
};

export const jointActions = {
  appendJoint: base.assign(({ context }) => {
    const { change } = context;
    if (change === null) return {};
    const now = configurationOf(context).voters.at(-1) ?? [];
    return { log: withConfiguration(context, [now, change.voters], change) };
  }),
  /** To the administrator named in the joint entry; if a snapshot has replaced it, the order is sent again. */
  appendNew: base.assign(({ context }) => {
    const { voters, index } = configurationOf(context);
    const entry = entryAt(context.log, index);
    const asker = entry?.type === 'configuration' ? entry : { client: null, serial: 0 };
    return { log: withConfiguration(context, voters.slice(-1), asker) };
  }),
};
