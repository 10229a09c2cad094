/**
 * Ballots are numbered from 1 and assigned round-robin, so each belongs to one proposer. Proposer `index` (from 1) owns
 * `index`, `index + proposers` and so on, one per round.
 */
import type { Ballot, Value, Vote } from './messages.ts';

/** The ballot of a proposer in a round; rounds count from 1. */
export function ballotOf(round: number, index: number, proposers: number): Ballot {
  return (round - 1) * proposers + index;
}

/** The index of the proposer whose ballot it is, from 1. */
export function ownerOf(ballot: Ballot, proposers: number): number {
  return ((ballot - 1) % proposers) + 1;
}

/** The first round after `lastRound` in which the proposer's ballot exceeds every ballot that it has seen. */
export function roundAfter(
  lastRound: number,
  seen: Ballot,
  index: number,
  proposers: number,
): number {
  const firstHigherRound = Math.floor((seen - index) / proposers) + 2;
  return Math.max(lastRound + 1, firstHigherRound, 1);
}

/**
 * P2c of Paxos Made Simple: the value of the highest-numbered vote in the promises. The proposer may use its own value
 * only if no promise reports a vote.
 */
export function choiceOf(reported: readonly (Vote | null)[], ownValue: Value): Value {
  let highest: Vote | null = null;
  for (const vote of reported)
    if (vote !== null && (highest === null || vote.ballot > highest.ballot)) highest = vote;
  return highest?.value ?? ownValue;
}

/** The size of a majority. */
export function majorityOf(acceptors: number): number {
  return Math.floor(acceptors / 2) + 1;
}
