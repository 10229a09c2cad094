/** Responses to clients: the result of a command, or a redirect to the leader. */
import { send } from '../../../model/machine/effects.ts';
import type { Command } from './messages.ts';
import {
  base,
  isSame,
  knownBallot,
  leaderOf,
  open,
  type RuleArgs,
  requested,
} from './server-state.ts';

export const servingGuards = {
  isApplied: ({ context, event }: RuleArgs) =>
    context.log.some((one) => isSame(one, requested(event))),
  /** Commands are unique, so an equal one is a retry. */
  isOpen: ({ context, event }: RuleArgs) =>
    open(context).some(({ command }) => isSame(command, requested(event))),
  knowsLeader: ({ context }: RuleArgs) =>
    knownBallot(context) > 0 && leaderOf(context, knownBallot(context)) !== context.self,
};

export const servingActions = {
  /** To the client that waits for the slot that was just applied. */
  replyToClient: base.emit(({ context: { log, clients } }) =>
    send(clients[log.length] ?? [], { type: 'REPLY', command: log.at(-1) as Command }),
  ),
  replyAgain: base.emit(({ event }) =>
    send(event.from, { type: 'REPLY', command: requested(event) }),
  ),
  redirect: base.emit(({ context, event }) =>
    send(event.from, { type: 'REDIRECT', leader: leaderOf(context, knownBallot(context)) }),
  ),
  noteClient: base.assign({
    clients: ({ context, event }) => {
      const slot = open(context).find(({ command }) => isSame(command, requested(event)))?.slot;
      return slot === undefined ? context.clients : { ...context.clients, [slot]: event.from };
    },
  }),
};
