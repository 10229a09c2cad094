/** The voting parameters of commit protocols, the participants' possible votes, and vote counting. */

import { integer, oneOf } from '../../model/data/parameters.ts';
import type { Address } from '../../model/machine/effects.ts';

/** The parameters that all commit protocols share. */
export const votingParameters = {
  participants: integer(3, { min: 1, max: 50, description: 'participants, named p1, p2, ...' }),
  votes: oneOf(
    ['any', 'yes', 'one-no'],
    'any: each may vote no; yes: all vote yes; one-no: the last votes no',
  ),
} as const;

export function participantNames(participants: number): readonly string[] {
  return Array.from({ length: participants }, (_, index) => `p${index + 1}`);
}

/** The possible votes of the participant with that index, counted from 1. */
export function voteChoices(
  { participants, votes }: { readonly participants: number; readonly votes: string },
  index: number,
) {
  const mayVoteNo = votes === 'any' || (votes === 'one-no' && index === participants);
  const mayVoteYes = votes !== 'one-no' || index < participants;
  return [
    { event: { type: 'CAN_COMMIT' }, weight: mayVoteYes ? 9 : 0 },
    { event: { type: 'CANNOT_COMMIT' }, weight: mayVoteNo ? 1 : 0 },
  ] as const;
}

/** The votes that a coordinator has received so far. */
export interface VoteCount {
  readonly participants: readonly Address[];
  readonly yes: readonly Address[];
  readonly no: readonly Address[];
}

/** The participants whose vote is missing. */
export const missingVoters = ({ participants, yes, no }: VoteCount): readonly Address[] =>
  participants.filter((participant) => !yes.includes(participant) && !no.includes(participant));

/** Adds a member to a set that is stored as a list in `order`, so that equal sets are equal lists. */
export const withMember = (
  members: readonly Address[],
  member: Address,
  order: readonly Address[],
): readonly Address[] => order.filter((address) => address === member || members.includes(address));

/** The sender of a message; empty for an event that is not a message. */
export function senderOf(event: { readonly type: string; readonly from?: Address }): Address {
  return event.from ?? '';
}
