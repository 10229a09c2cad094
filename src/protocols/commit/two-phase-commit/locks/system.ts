/** Transactions over locked rows as a system: clients that coordinate, participants that hold the rows. */

import { constant, uniform } from '../../../../model/data/distribution.ts';
import { integer, oneOf } from '../../../../model/data/parameters.ts';
import { defineProcess, replicate } from '../../../../model/machine/process.ts';
import { defineSystem } from '../../../../model/system/system.ts';
import { withRequests } from '../../../lemmas/index.ts';
import { type CoordinatorInput, coordinator } from './coordinator.ts';
import { locksDisplay } from './display.ts';
import { locksLemmas } from './lemmas.ts';
import type { OpenTransaction } from './locking.ts';
import type { Access, CoordinatorRecord, ParticipantRecord } from './messages.ts';
import { type ParticipantInput, participant } from './participant.ts';
import {
  agreement,
  balanceConserved,
  blocked,
  lockExclusion,
  locksReleased,
  nonTriviality,
  observer,
  serializability,
  settled,
  strictness,
  termination,
} from './properties.ts';
import { scenarios } from './scenarios.ts';

interface Shape {
  readonly participants: number;
  readonly rows: number;
  readonly order: 'same' | 'opposite';
}

/** The n-th transaction of the k-th client transfers 1 from one participant to the next. */
function transfer({ participants, rows, order }: Shape, client: number, nth: number): Access[] {
  const row = `r${1 + ((client + nth) % rows)}`;
  const [from, to] = [(client - 1) % participants, client % participants];
  const steps = [
    { at: from, add: -1 },
    { at: to, add: 1 },
  ].sort((a, b) => a.at - b.at);
  if (order === 'opposite' && client % 2 === 0) steps.reverse();
  return steps.map(({ at, add }) => ({ participant: `p${at + 1}`, row, mode: 'write', add }));
}

/** An audit transaction, which reads one row at every participant. The values must sum to 0. */
function audit({ participants, rows }: Shape, client: number, nth: number): Access[] {
  const row = `r${1 + ((client + nth) % rows)}`;
  return Array.from({ length: participants }, (_, index) => ({
    participant: `p${index + 1}`,
    row,
    mode: 'read',
    add: 0,
  }));
}

/** The commit record without a later `end` record, if there is one. */
function unfinishedCommit(records: readonly CoordinatorRecord[]): CoordinatorInput {
  const last = records.at(-1);
  return last?.record === 'commit'
    ? { recovered: { transaction: last.transaction, notify: last.notify } }
    : {};
}

/** Recovers the committed values, and the transactions in doubt with their locks. */
function recoverTable(records: readonly ParticipantRecord[]): ParticipantInput {
  const rows: Record<string, number> = {};
  const open: Record<string, OpenTransaction> = {};
  for (const entry of records) {
    const { transaction } = entry;
    if (entry.record === 'prepared') {
      const { coordinator, locks, writes } = entry;
      open[transaction] = { coordinator, locks, writes, prepared: true, aged: false };
      continue;
    }
    if (entry.record === 'commit') Object.assign(rows, open[transaction]?.writes);
    delete open[transaction];
  }
  return { recovered: { rows, open } };
}

/** Two-phase commit, presumed abort, over rows under strict two-phase locking. */
export const lockedCommit = defineSystem({
  name: 'two-phase-commit/locks',
  description:
    'Concurrent transactions with row locks: the locks of an in-doubt transaction block the others.',
  parameters: {
    clients: integer(2, { min: 1, max: 20, description: 'clients, c1, c2, ...: coordinators' }),
    participants: integer(2, { min: 2, max: 20, description: 'participants that hold rows' }),
    transactions: integer(1, {
      min: 1,
      max: 100,
      description: 'sequential transactions per client',
    }),
    rows: integer(1, {
      min: 1,
      max: 100,
      description: 'rows of each participant; with a row for each client there are no conflicts',
    }),
    order: oneOf(
      ['same', 'opposite'],
      'same: all clients lock in one order; opposite: every second client locks in reverse, which deadlocks',
    ),
    audit: {
      kind: 'parameter',
      default: false,
      description: 'the last client reads a row at every participant instead of moving money',
    },
    lockTimeoutMs: integer(150, {
      min: 1,
      max: 100_000,
      description:
        'the lock timeout: the minimum wait of the oldest request before its transaction aborts',
    }),
  },
  nodes: ({ clients, transactions, audit: withAudit, lockTimeoutMs, ...shape }) => ({
    ...replicate('c', clients, (id, client) => {
      const isAudit = withAudit && client === clients;
      return defineProcess({
        machine: coordinator,
        input: {},
        delays: {
          // Longer than the lock timeout plus a round trip.
          answerTimeout: constant(1.5 * lockTimeoutMs + 150),
          voteTimeout: constant(100),
          resend: constant(100),
        },
        suspects: {
          answerTimeout: ({ context }) => {
            const access = context.accesses[context.done];
            return access === undefined ? [] : [access.participant];
          },
          voteTimeout: ({ context }) =>
            context.accesses
              .map((access) => access.participant)
              .filter((address) => !context.yes.includes(address)),
        },
        operations: Array.from({ length: transactions }, (_, index) => ({
          type: 'BEGIN' as const,
          transaction: `${id}.${index + 1}`,
          accesses: (isAudit ? audit : transfer)(shape, client, index + 1),
        })),
        recover: unfinishedCommit,
      });
    }),
    ...replicate('p', shape.participants, () =>
      defineProcess({
        machine: participant,
        input: {},
        delays: {
          // The timeout is random, so that the two transactions of a deadlock do not time out together.
          lockTimeout: uniform(lockTimeoutMs, 1.5 * lockTimeoutMs),
          doubt: constant(2 * lockTimeoutMs),
        },
        recover: recoverTable,
      }),
    ),
  }),
  // As on a connection-based transport, messages can be lost or reordered but not duplicated.
  network: { order: 'unordered', loss: true, duplication: false },
  timing: 'asynchronous',
  scope: { crashes: 1, loss: false },
  observe: observer,
  properties: [
    agreement,
    serializability,
    strictness,
    lockExclusion,
    locksReleased,
    balanceConserved,
    nonTriviality,
    termination,
  ],
  lemmas: locksLemmas,
  observeForLemmas: withRequests,
  settled,
  blocked,
  primaries: ({ parameters }) => Array.from({ length: parameters.clients }, (_, i) => `c${i + 1}`),
  spans: {
    inDoubt: { from: 'uncertain', to: 'certain' },
    lockWait: { from: 'asked', to: 'answered' },
  },
  scenarios,
  fuzz: { parameters: { clients: [3], transactions: [2], order: ['opposite'], audit: [true] } },
  display: locksDisplay,
  stages: [{ description: 'synchronous timing', timing: 'synchronous' }],
  benchmark: {
    timeoutMs: 300,
    operation: (nth) => ({
      type: 'BEGIN',
      transaction: `t${nth}`,
      accesses: transfer({ participants: 2, rows: 1, order: 'same' }, 1, nth),
    }),
  },
});
