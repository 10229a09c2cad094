/**
 * Joint consensus (Raft 6; dissertation 4.3): an arbitrary membership change goes through C_old,new, which needs a
 * majority of both sets. Once that entry is committed, the current leader appends C_new.
 */

import { entryAt } from '../core/log.ts';
import { configurationOf, type RuleArgs, serverSetup } from '../core/state.ts';
import { isJoint } from './configuration.ts';
import { withConfiguration } from './single-server.ts';

export const jointGuards = {
  isJoint: ({ context }: RuleArgs) => isJoint(configurationOf(context).voters),
};

export const jointActions = {
  appendJoint: serverSetup.assign(({ context }) => {
    const { change } = context;
    if (change === null) return {};
    const currentVoters = configurationOf(context).voters.at(-1) ?? [];
    return { log: withConfiguration(context, [currentVoters, change.voters], change) };
  }),
  /**
   * Appends C_new with the requester of the joint entry. If that entry has been compacted, the requester is unknown,
   * gets no response and retries.
   */
  appendNew: serverSetup.assign(({ context }) => {
    const { voters, index } = configurationOf(context);
    const entry = entryAt(context.log, index);
    const requester = entry?.type === 'configuration' ? entry : { client: null, serial: 0 };
    return { log: withConfiguration(context, voters.slice(-1), requester) };
  }),
};
