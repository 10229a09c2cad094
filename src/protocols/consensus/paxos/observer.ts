/**
 * The observer of Paxos. Besides proposals and decisions it records every durable vote and every 2a, so properties know
 * what is chosen even if no learner does.
 */
import type { Address } from '../../../model/machine/effects.ts';
import type { Observer } from '../../../model/system/system.ts';
import {
  type ConsensusView,
  consensusObserver,
  type ObservedConsensus,
  observeConsensus,
  withMember,
} from '../properties.ts';
import type { Ballot, Value, Vote } from './messages.ts';
import { type QuorumOptions, type Quorums, quorumSizes } from './quorums.ts';

/** The acceptors that have ever voted for this value in this ballot. */
export interface Votes extends Vote {
  readonly acceptors: readonly Address[];
}

export interface ObservedPaxos extends ObservedConsensus {
  /** The durable votes, sorted by ballot and then by value. */
  readonly votes: readonly Votes[];
  /** The values sent in 2a messages of each ballot. More than one violates an invariant. */
  readonly issued: Readonly<Record<Ballot, readonly Value[]>>;
}

export type PaxosView = ConsensusView<ObservedPaxos>;

export const observer: Observer<ObservedPaxos> = {
  initial: { ...consensusObserver.initial, votes: [], issued: {} },
  on(observed, mark) {
    if (mark.name === 'voted') return withVote(observed, mark.data as Vote, mark.process);
    if (mark.name === 'issued') return withIssued(observed, mark.data as Vote);
    return observeConsensus(observed, mark);
  },
};

function withVote(
  observed: ObservedPaxos,
  { ballot, value }: Vote,
  acceptor: Address,
): ObservedPaxos {
  const isSameVote = (tally: Votes): boolean => tally.ballot === ballot && tally.value === value;
  const before = observed.votes.find(isSameVote)?.acceptors ?? [];
  const acceptors = withMember(before, acceptor);
  if (acceptors === before) return observed;
  const votes = [
    ...observed.votes.filter((tally) => !isSameVote(tally)),
    { ballot, value, acceptors },
  ];
  votes.sort((a, b) => a.ballot - b.ballot || (a.value < b.value ? -1 : 1));
  return { ...observed, votes };
}

function withIssued(observed: ObservedPaxos, { ballot, value }: Vote): ObservedPaxos {
  const before = observed.issued[ballot] ?? [];
  const values = withMember(before, value);
  if (values === before) return observed;
  return { ...observed, issued: { ...observed.issued, [ballot]: values } };
}

/** The quorum sizes given by the system's parameters. */
export function quorumsOf(
  parameters: Readonly<Record<string, unknown>>,
): Quorums & { readonly acceptors: number } {
  const { acceptors } = parameters as { readonly acceptors: number };
  return { acceptors, ...quorumSizes(acceptors, parameters as unknown as QuorumOptions) };
}

/** The chosen values: those that a phase 2 quorum has voted for in one ballot, whether or not a learner knows. */
export function chosenValues(view: Pick<PaxosView, 'observed' | 'parameters'>): readonly Value[] {
  const { phase2 } = quorumsOf(view.parameters);
  const values = new Set<Value>();
  for (const { value, acceptors } of view.observed.votes)
    if (acceptors.length >= phase2) values.add(value);
  return [...values];
}
