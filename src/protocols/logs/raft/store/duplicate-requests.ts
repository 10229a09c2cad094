/**
 * Deduplicates retried requests of a client with a session (dissertation 6.3). An executed request gets the cached
 * result, and one that is already in the log gets its response when it is applied. Neither is appended again, so
 * retries do not fill the log. Without sessions a retry cannot be recognised and is appended.
 */
import type { PlainData } from '../../../../model/data/plain-data.ts';
import { send } from '../../../../model/machine/effects.ts';
import type { SessionStateMachine } from '../../key-value-store/sessions.ts';
import type { StateMachine } from '../../key-value-store/state-machine.ts';
import { entriesFrom, snapshotIndex } from '../core/log.ts';
import { type RuleArgs, senderOf, serverSetup } from '../core/state.ts';
import type { Command } from '../messages.ts';

export function duplicateRequestRules(machine: StateMachine | SessionStateMachine) {
  const hasSessions = 'answered' in machine;
  const cachedResult = (args: RuleArgs): PlainData | undefined => {
    const { context, event } = args;
    if (!hasSessions || event.type !== 'Request') return undefined;
    const { type } = (event.command ?? {}) as { readonly type?: unknown };
    if (type !== 'register') return machine.answered(context.state, event.command);
    // For a registration, look in the log for the earlier request. The session id is the index of that entry.
    const index = indexOfRequest(args);
    return index !== undefined && index <= context.applied ? { session: index } : undefined;
  };
  return {
    guards: {
      isExecuted: (args: RuleArgs) => cachedResult(args) !== undefined,
      /** Whether the request is in the log but not applied yet, or is waiting for the current disk write. */
      isUnderWay: (args: RuleArgs) =>
        hasSessions &&
        (args.context.waiting.some(matchesRequest(args)) ||
          indexOfRequest(args, args.context.applied) !== undefined),
    },
    actions: {
      answerAgain: serverSetup.emit((args) =>
        send(senderOf(args.event), {
          type: 'Response' as const,
          serial: 'serial' in args.event ? args.event.serial : 0,
          result: cachedResult(args) ?? null,
        }),
      ),
    },
  };
}

/** Returns a predicate that matches the command of an earlier copy of this request. */
function matchesRequest({
  event,
}: RuleArgs): (command: Pick<Command, 'client' | 'serial'>) => boolean {
  return ({ client, serial }) =>
    event.type === 'Request' && client === event.from && serial === event.serial;
}

/** The index of the last entry that holds this request, among the entries after index `after`. */
function indexOfRequest(args: RuleArgs, after = 0): number | undefined {
  const { log } = args.context;
  const first = Math.max(after, snapshotIndex(log)) + 1;
  const isSameRequest = matchesRequest(args);
  const offset = entriesFrom(log, first).findLastIndex(
    (entry) => entry.type === 'command' && isSameRequest(entry),
  );
  return offset < 0 ? undefined : first + offset;
}
