/** The deployment of the commit protocols: the co-located case of Gray and Lamport (2006). */
import type { NodeId } from '../../model/machine/effects.ts';
import { participantNames } from './votes.ts';

/** A site for each participant, with the nodes that `others` gives for its number, from 1. */
export const participantSites = (count: number, others: (site: number) => readonly NodeId[]) =>
  participantNames(count).map((name, index) => [...others(index + 1), name]);

/** One transaction in which all vote yes. The coordinator is in the first site. */
export const commitBenchmark = {
  parameters: (participants: number) => ({ participants, votes: 'yes' as const }),
  sites: ({ participants }: { readonly participants: number }) =>
    participantSites(participants, (site) => (site === 1 ? ['coordinator'] : [])),
  once: true,
};
