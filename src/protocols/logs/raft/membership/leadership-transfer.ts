/**
 * Leadership transfer (dissertation 3.10): the leader takes no more requests, brings the target up to date and
 * tells it to stand at once, without waiting for its timer. If nothing has come of it within an election timeout
 * it goes on as before; safety never depends on any of it.
 */
import { mark, send } from '../../../../model/machine/effects.ts';
import { lastIndex, lastPosition } from '../core/log.ts';
import { base, peers, type RuleArgs, type ServerEvent } from '../core/state.ts';
import { restartTimer } from '../core/timers.ts';
import { adminResponse, orderOf, requesterOf } from './admin-requests.ts';

export const transferGuards = {
  isTransferOrder: ({ event }: RuleArgs) => orderOf(event)?.kind === 'transfer',
  /** Requests that come meanwhile are not taken: the target would never have all. */
  isTransferring: ({ context }: RuleArgs) => context.transfer !== null,
  mayBeginTransfer: ({ context }: RuleArgs) => context.transfer === null && context.change === null,
  /** Told earlier, it would stand with a log that others do not vote for. */
  isTargetUpToDate: ({ context: { transfer, match, log, waiting } }: RuleArgs) =>
    transfer !== null &&
    !transfer.isSent &&
    waiting.length === 0 &&
    (match[transfer.to] ?? 0) === lastIndex(log),
};

export const transferActions = {
  beginTransfer: base.assign(({ event }) => {
    const order = orderOf(event);
    return order?.kind === 'transfer'
      ? { transfer: { to: order.to, isSent: false, ...requesterOf(event) } }
      : {};
  }),
  watchTransfer: restartTimer('transferTimeout', 'TRANSFER_TIMEOUT'),
  stopTransfer: base.cancel('transferTimeout'),
  sendTimeoutNow: base.emit(({ context: { term, transfer } }) =>
    send(transfer === null ? [] : [transfer.to], { type: 'TimeoutNow' as const, term }),
  ),
  noteSent: base.assign(({ context: { transfer } }) =>
    transfer === null ? {} : { transfer: { ...transfer, isSent: true } },
  ),
  markTransferGivenUp: base.emit(({ context: { transfer } }) =>
    mark('transfer given up', { to: transfer?.to ?? '' }),
  ),
  answerTransferGivenUp: base.emit(({ context: { transfer } }) =>
    adminResponse(transfer ?? { client: null, serial: 0 }, 'given up'),
  ),
  endTransfer: base.assign({ transfer: null }),
  /** A server that hears the leader votes only for the candidate that this leader has chosen. */
  requestVotesAtOnce: base.emit(({ context }) =>
    send(peers(context), {
      type: 'RequestVote' as const,
      term: context.term,
      last: lastPosition(context.log),
      transfer: true as const,
    }),
  ),
};

/** Whether the leader itself wants the election. */
export const isByTransfer = (event: ServerEvent): boolean =>
  event.type === 'RequestVote' && event.transfer === true;
