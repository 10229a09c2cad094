/**
 * Requests that a client sends again while its session is known (dissertation 6.3): one that was executed is answered
 * from the table of sessions, and one that is in the log is answered when it is applied. Neither is appended again, so that
 * a client that hears no answer does not fill the log. Without sessions nobody knows, and it is.
 */
import type { PlainData } from '../../../../model/data/plain-data.ts';
import { send } from '../../../../model/machine/effects.ts';
import type { SessionStateMachine } from '../../key-value-store/sessions.ts';
import type { StateMachine } from '../../key-value-store/state-machine.ts';
import { entriesFrom, snapshotIndex } from '../core/log.ts';
import { base, type RuleArgs, senderOf } from '../core/state.ts';
import type { Command } from '../messages.ts';

export function duplicateRequestRules(machine: StateMachine | SessionStateMachine) {
  const hasSessions = 'answered' in machine;
  const answered = (seen: RuleArgs): PlainData | undefined => {
    const { context, event } = seen;
    if (!hasSessions || event.type !== 'Request') return undefined;
    const { type } = (event.command ?? {}) as { readonly type?: unknown };
    if (type !== 'register') return machine.answered(context.state, event.command);
    // The table does not say who has registered, but the log does. A session is known by the index of its entry.
    const index = indexOf(seen);
    return index !== undefined && index <= context.applied ? { session: index } : undefined;
  };
  return {
    guards: {
      isExecuted: (seen: RuleArgs) => answered(seen) !== undefined,
      /** In the log and not applied yet, or waiting for the disk. */
      isUnderWay: (seen: RuleArgs) =>
        hasSessions &&
        (seen.context.waiting.some(isOf(seen)) || (indexOf(seen) ?? 0) > seen.context.applied),
    },
    actions: {
      answerAgain: base.emit((seen) =>
        send(senderOf(seen.event), {
          type: 'Response' as const,
          serial: 'serial' in seen.event ? seen.event.serial : 0,
          result: answered(seen) ?? null,
        }),
      ),
    },
  };
}

/** Whether a command is the one of the request, sent before. */
function isOf({ event }: RuleArgs): (command: Pick<Command, 'client' | 'serial'>) => boolean {
  return ({ client, serial }) =>
    event.type === 'Request' && client === event.from && serial === event.serial;
}

/** The index of the last entry in the log that has the request. */
function indexOf(seen: RuleArgs): number | undefined {
  const { log } = seen.context;
  const first = snapshotIndex(log) + 1;
  const isSame = isOf(seen);
  const place = entriesFrom(log, first).findLastIndex(
    (entry) => entry.type === 'command' && isSame(entry),
  );
  return place < 0 ? undefined : first + place;
}
