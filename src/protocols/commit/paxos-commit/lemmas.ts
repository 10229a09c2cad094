/** Invariants from the safety argument of Paxos Commit (Gray and Lamport 2006). */
import { writeAheadLemma } from '../../lemmas/index.ts';
import { commitLemmas } from '../lemmas.ts';
import type { AcceptorRecord, LeaderRecord, Message, ParticipantRecord } from './messages.ts';

const writeAhead = writeAheadLemma<Message, AcceptorRecord | LeaderRecord | ParticipantRecord>(
  'A leader has its ballot on disk before it sends 1a, and an acceptor its promise before it sends 1b.',
  {
    PHASE_1A: ({ ballot }, durable) =>
      durable.some((entry) => entry.record === 'ballot' && entry.ballot === ballot),
    PHASE_1B: ({ ballot }, durable) =>
      durable.some((entry) => 'maxBal' in entry && entry.maxBal >= ballot),
  },
);

export const paxosCommitLemmas = [...commitLemmas, writeAhead];
