/**
 * Leadership transfer (dissertation 3.10). The leader stops accepting requests, brings the target up to date and sends
 * it TimeoutNow, which starts an election immediately. It aborts the transfer after an election timeout. Safety does
 * not depend on the transfer.
 */
import { mark, send } from '../../../../model/machine/effects.ts';
import { lastIndex, lastPosition } from '../core/log.ts';
import { peers, type RuleArgs, type ServerEvent, serverSetup } from '../core/state.ts';
import { restartTimer } from '../core/timers.ts';
import { adminRequestOf, adminResponse, requesterOf } from './admin-requests.ts';

export const transferGuards = {
  isTransferOrder: ({ event }: RuleArgs) => adminRequestOf(event)?.kind === 'transfer',
  /** Client requests are ignored during a transfer, or the target might never catch up. */
  isTransferring: ({ context }: RuleArgs) => context.transfer !== null,
  mayBeginTransfer: ({ context }: RuleArgs) => context.transfer === null && context.change === null,
  /**
   * Whether the target has the whole log and still needs TimeoutNow. With an incomplete log it could lose the election.
   */
  isTargetUpToDate: ({ context: { transfer, match: matchIndex, log, waiting } }: RuleArgs) =>
    transfer !== null &&
    !transfer.isSent &&
    waiting.length === 0 &&
    (matchIndex[transfer.to] ?? 0) === lastIndex(log),
};

export const transferActions = {
  beginTransfer: serverSetup.assign(({ event }) => {
    const request = adminRequestOf(event);
    return request?.kind === 'transfer'
      ? { transfer: { to: request.to, isSent: false, ...requesterOf(event) } }
      : {};
  }),
  watchTransfer: restartTimer('transferTimeout', 'TRANSFER_TIMEOUT'),
  stopTransfer: serverSetup.cancel('transferTimeout'),
  sendTimeoutNow: serverSetup.emit(({ context: { term, transfer } }) =>
    send(transfer === null ? [] : [transfer.to], { type: 'TimeoutNow' as const, term }),
  ),
  noteSent: serverSetup.assign(({ context: { transfer } }) =>
    transfer === null ? {} : { transfer: { ...transfer, isSent: true } },
  ),
  markTransferGivenUp: serverSetup.emit(({ context: { transfer } }) =>
    mark('transfer given up', { to: transfer?.to ?? '' }),
  ),
  answerTransferGivenUp: serverSetup.emit(({ context: { transfer } }) =>
    adminResponse(transfer ?? { client: null, serial: 0 }, 'given up'),
  ),
  endTransfer: serverSetup.assign({ transfer: null }),
  /** The `transfer` flag lets servers vote although they have a leader. */
  requestVotesAtOnce: serverSetup.emit(({ context }) =>
    send(peers(context), {
      type: 'RequestVote' as const,
      term: context.term,
      last: lastPosition(context.log),
      transfer: true as const,
    }),
  ),
};

/** Whether the election was started by a leadership transfer. */
export const isByTransfer = (event: ServerEvent): boolean =>
  event.type === 'RequestVote' && event.transfer === true;
