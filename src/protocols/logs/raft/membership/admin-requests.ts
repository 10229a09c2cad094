/**
 * Admin requests to a leader (the type `AdminRequest`): add or remove a server, replace all voters, or transfer leadership.
 * They are idempotent: a request that is already satisfied gets `done` immediately. One that cannot start yet gets no
 * response, and the client retries.
 */

import { type Address, mark, send } from '../../../../model/machine/effects.ts';
import type { Requester } from '../core/state.ts';
import {
  configurationOf,
  type RuleArgs,
  type ServerContext,
  type ServerEvent,
  serverSetup,
} from '../core/state.ts';
import type { AdminRequest } from '../messages.ts';
import { isJoint, isVoter } from './configuration.ts';

/**
 * Guards for admin requests. A request results in `done`, in `refused` if it is invalid, or in `given up` if it is
 * aborted.
 */
export const adminGuards = {
  isChangeOrder: ({ event }: RuleArgs) => adminRequestOf(event)?.kind !== 'transfer',
  /** The requested configuration is already committed, or the transfer target is already the leader. */
  isDone: ({ context, event }: RuleArgs) => {
    const request = adminRequestOf(event);
    if (request?.kind === 'transfer') return request.to === context.self;
    const { voters, index } = configurationOf(context);
    const requested = requestedVoters(context, request);
    return index <= context.commit && !isJoint(voters) && isSameSet(requested, voters[0] ?? []);
  },
  /** The request is invalid: it would leave no voter, or the transfer target is not a voter. */
  isSenseless: ({ context, event }: RuleArgs) => {
    const request = adminRequestOf(event);
    return request?.kind === 'transfer'
      ? !isVoter(configurationOf(context).voters, request.to)
      : requestedVoters(context, request).length === 0;
  },
};

export const adminActions = {
  markOrdered: serverSetup.emit(({ event }) =>
    mark('ordered', { order: { ...adminRequestOf(event) } }),
  ),
  answerDone: serverSetup.emit(({ event }) => adminResponse(requesterOf(event), 'done')),
  refuseOrder: serverSetup.emit(({ event }) => adminResponse(requesterOf(event), 'refused')),
};

/** The requests that a leader can respond to immediately. */
export const adminTransitions = [
  { guard: 'isDone', actions: 'answerDone' },
  { guard: 'isSenseless', actions: 'refuseOrder' },
] as const;

export function adminResponse(
  { client, serial }: Requester,
  result: 'done' | 'refused' | 'given up',
) {
  return send(client === null ? [] : [client], { type: 'Response' as const, serial, result });
}

export function requesterOf(event: ServerEvent): Requester {
  return event.type === 'Order'
    ? { client: event.from, serial: event.serial }
    : { client: null, serial: 0 };
}

export function adminRequestOf(event: ServerEvent): AdminRequest | undefined {
  return event.type === 'Order' || event.type === 'ADMINISTER' ? event.order : undefined;
}

/** The voters after the request has been applied. */
export function requestedVoters(
  context: ServerContext,
  request: AdminRequest | undefined,
): readonly Address[] {
  const currentVoters = configurationOf(context).voters.at(-1) ?? [];
  switch (request?.kind) {
    case 'add':
      return currentVoters.includes(request.server)
        ? currentVoters
        : [...currentVoters, request.server];
    case 'remove':
      return currentVoters.filter((server) => server !== request.server);
    case 'replace':
      return request.voters;
    default:
      return currentVoters;
  }
}

const isSameSet = (a: readonly Address[], b: readonly Address[]): boolean =>
  a.length === b.length && a.every((server) => b.includes(server));
