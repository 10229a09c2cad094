/**
 * A Multi-Paxos server with a state machine. It executes commands in log order and returns the results. A retried
 * command gets its cached result from the session table.
 */
import { assign, emit } from 'xstate';
import type { PlainData } from '../../../model/data/plain-data.ts';
import { send } from '../../../model/machine/effects.ts';
import type { SessionStateMachine } from '../key-value-store/sessions.ts';
import { server } from './server.ts';
import { type RuleArgs, requestedCommand, type ServerContext } from './server-state.ts';

/**
 * Creates a server that runs the given state machine. The server's input field `initial` supplies the initial state.
 */
export function storeServerOf(machine: SessionStateMachine) {
  /** Executes the command of the last applied slot; a no-op changes nothing. */
  const executeLast = ({ log, state }: ServerContext): ReturnType<SessionStateMachine['apply']> => {
    const command = log.at(-1) ?? null;
    if (command === null) return { state, result: null };
    return machine.apply(state, command, { index: log.length, client: null, serial: 0 });
  };
  const cachedResult = ({ context, event }: RuleArgs): PlainData | undefined =>
    event.type === 'REQUEST' ? machine.answered(context.state, event.command) : undefined;
  return server.provide({
    guards: {
      /**
       * Deduplicate by the session table. Searching the log instead would not be enough, because two leaders can get
       * the same command chosen in two slots.
       */
      isApplied: (args) => cachedResult(args) !== undefined,
    },
    actions: {
      execute: assign({ state: ({ context }) => executeLast(context).state }),
      /**
       * Computes the result by applying the command to the current state, so it must run before `execute` updates that
       * state.
       */
      replyToClient: emit(({ context }) =>
        send(context.clients[context.log.length] ?? [], {
          type: 'REPLY',
          command: context.log.at(-1) ?? null,
          result: executeLast(context).result,
        }),
      ),
      replyAgain: emit((args) =>
        send(args.event.from, {
          type: 'REPLY',
          command: requestedCommand(args.event),
          result: cachedResult(args) ?? null,
        }),
      ),
    },
  });
}
