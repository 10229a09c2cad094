/** Responses to clients: the result of a command, or a redirect to the leader. */
import { send } from '../../../model/machine/effects.ts';
import type { Command } from './messages.ts';
import {
  isSameCommand,
  knownBallot,
  leaderOf,
  openEntries,
  type RuleArgs,
  requestedCommand,
  serverSetup,
} from './server-state.ts';

export const servingGuards = {
  isApplied: ({ context, event }: RuleArgs) =>
    context.log.some((applied) => isSameCommand(applied, requestedCommand(event))),
  /** Whether the requested command is already proposed. Commands are unique, so an equal one is a retry. */
  isOpen: ({ context, event }: RuleArgs) =>
    openEntries(context).some(({ command }) => isSameCommand(command, requestedCommand(event))),
  knowsLeader: ({ context }: RuleArgs) =>
    knownBallot(context) > 0 && leaderOf(context, knownBallot(context)) !== context.self,
};

export const servingActions = {
  /** Replies to the client that is waiting for the slot that was just applied. */
  replyToClient: serverSetup.emit(({ context: { log, clients } }) =>
    send(clients[log.length] ?? [], { type: 'REPLY', command: log.at(-1) as Command }),
  ),
  replyAgain: serverSetup.emit(({ event }) =>
    send(event.from, { type: 'REPLY', command: requestedCommand(event) }),
  ),
  redirect: serverSetup.emit(({ context, event }) =>
    send(event.from, { type: 'REDIRECT', leader: leaderOf(context, knownBallot(context)) }),
  ),
  noteClient: serverSetup.assign({
    clients: ({ context, event }) => {
      const slot = openEntries(context).find(({ command }) =>
        isSameCommand(command, requestedCommand(event)),
      )?.slot;
      return slot === undefined ? context.clients : { ...context.clients, [slot]: event.from };
    },
  }),
};
