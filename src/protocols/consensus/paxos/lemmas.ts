/** Additional invariants of Paxos. The invariants of Lamport's proof are in properties.ts. */
import { canonical } from '../../../model/data/plain-data.ts';
import { clientGetsResponse, lemma, writeAheadLemma } from '../../lemmas/index.ts';
import type { AcceptorRecord, Message, ProposerRecord } from './messages.ts';
import { chosenValues, type PaxosView } from './observer.ts';
import { proposers } from './properties.ts';
import type { ProposerContext } from './proposer.ts';

const writeAhead = writeAheadLemma<Message, AcceptorRecord>(
  'An acceptor has its promise on disk before it sends 1b.',
  { '1b': ({ ballot }, durable) => durable.some((entry) => entry.ballot >= ballot) },
);

const roundIsLogged = lemma<PaxosView>(
  'a round is logged',
  'A proposer logs each round after its first, so that it reuses no ballot after a crash.',
  (view) =>
    proposers(view).every((proposer) => {
      if (!proposer.up) return true;
      const { round } = proposer.context as ProposerContext;
      const { durable, tail } = view.records(proposer.address);
      return (
        round <= 1 ||
        [...durable, ...tail].some((entry) => (entry as ProposerRecord).round === round)
      );
    }),
);

const clientGetsValue = clientGetsResponse<PaxosView>(
  'Unless a node crashes, a proposer that has learnt the chosen value has returned it to its client.',
  (response, proposer, _request, view) => {
    if (response === undefined) return !proposer.in('learnt');
    const { value } = response as { readonly value: unknown };
    return chosenValues(view).some((chosen) => canonical(chosen) === canonical(value));
  },
);

export const paxosLemmas = [writeAhead, roundIsLogged, clientGetsValue];
