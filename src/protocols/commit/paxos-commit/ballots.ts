/**
 * The consensus rules that leaders and participants share (Lamport 1998; Gray and Lamport 2006): ballot ownership,
 * chosen values and safe proposals. Pure functions over the acceptors' messages.
 */
import type { Address } from '../../../model/machine/effects.ts';
import type { LastVote, Value, Values } from './messages.ts';

/** The addresses of all processes. Leaders and acceptors are ordered; the first leader learns the votes of ballot 0. */
export interface Sites {
  readonly participants: readonly Address[];
  readonly acceptors: readonly Address[];
  readonly leaders: readonly Address[];
}

/** A majority of 2F + 1 acceptors; any two intersect. */
export function quorumOf(acceptors: number): number {
  return Math.floor(acceptors / 2) + 1;
}

/** The lowest ballot owned by the leader at `index` that is greater than `above`. */
export function nextBallot(index: number, leaders: number, above: number): number {
  const first = index + 1;
  return above < first ? first : first + leaders * (Math.floor((above - first) / leaders) + 1);
}

/** The index of the leader that owns the ballot. Ballot 0 belongs to the participants. */
export function ownerOf(ballot: number, leaders: number): number {
  return (ballot - 1) % leaders;
}

/** Whether a quorum has accepted the value for the instance, all in one ballot. */
export function isChosen(
  accepted: Readonly<Record<Address, Values>>,
  quorum: number,
  instance: Address,
  value: Value,
): boolean {
  let votes = 0;
  for (const acceptor in accepted) if (accepted[acceptor]?.[instance] === value) votes += 1;
  return votes >= quorum;
}

/** The value of the highest ballot that the promises report for the instance, if there is one. */
export function highestReported(
  promises: Readonly<Record<Address, LastVote>>,
  instance: Address,
): Value | undefined {
  let highest: LastVote | undefined;
  for (const acceptor in promises) {
    const vote = promises[acceptor] as LastVote;
    if (vote.values[instance] === undefined) continue;
    if (highest === undefined || vote.maxVBal > highest.maxVBal) highest = vote;
  }
  return highest?.values[instance];
}
