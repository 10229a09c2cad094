/** The rules of a candidate and a leader: take a ballot, run phase 1 once for all open slots, then phase 2 per slot. */
import { send, write } from '../../../model/machine/effects.ts';
import {
  emptyBatch,
  lastSlot,
  nextSlot,
  openEntries,
  otherServers,
  ownBallotAbove,
  type RuleArgs,
  requestedCommand,
  serverSetup,
  withVoter,
} from './server-state.ts';
import { adoptProposals, withVotes } from './slots.ts';

export const leadingGuards = {
  isOfThisBallot: ({ context, event }: RuleArgs) =>
    'ballot' in event && event.ballot === context.maxBal,
  isRefused: ({ context, event }: RuleArgs) =>
    event.type === 'NACK' && event.promised > context.maxBal,
  mayTakeBallot: ({ context }: Pick<RuleArgs, 'context'>) =>
    ownBallotAbove(context) <= context.ballots,
  hasPhase1Quorum: ({ context }: RuleArgs) => Object.keys(context.reports).length >= context.phase1,
  nothingReported: ({ context }: RuleArgs) =>
    adoptProposals(context.reports, nextSlot(context)).length === 0,
  /** Whether the next slot is chosen: a phase 2 quorum of distinct servers has voted for it in this ballot. */
  hasPhase2Quorum: ({ context }: RuleArgs) =>
    (context.counts[nextSlot(context)]?.length ?? 0) >= context.phase2,
  hasOpen: ({ context }: RuleArgs) => openEntries(context).length > 0,
};

export const leadingActions = {
  takeBallot: serverSetup.assign(({ context }) => ({
    maxBal: ownBallotAbove(context),
    reports: { [context.self]: context.votes.filter(({ slot }) => slot > context.log.length) },
  })),
  send1a: serverSetup.emit(({ context }) =>
    send(
      otherServers(context).filter((server) => context.reports[server] === undefined),
      { type: '1a', ballot: context.maxBal, first: nextSlot(context) },
    ),
  ),
  collectPromise: serverSetup.assign({
    reports: ({ context, event }) =>
      event.type === '1b' ? { ...context.reports, [event.from]: event.votes } : context.reports,
  }),
  /** Starts phase 2 for all open slots: adopts the highest reported vote of each, and fills gaps with no-ops. */
  adoptVotes: serverSetup.assign(({ context }) => {
    const entries = adoptProposals(context.reports, nextSlot(context));
    const counts = Object.fromEntries(entries.map(({ slot }) => [slot, [context.self]]));
    return { votes: withVotes(context.votes, context.maxBal, entries), counts };
  }),
  /** A new command goes into the slot after the last one. */
  append: serverSetup.assign(({ context, event }) => {
    const slot = lastSlot(context) + 1;
    const entry = { slot, command: requestedCommand(event) };
    return {
      votes: withVotes(context.votes, context.maxBal, [entry]),
      counts: { ...context.counts, [slot]: [context.self] },
      clients: { ...context.clients, [slot]: event.from },
    };
  }),
  send2aOpen: serverSetup.emit(({ context }) =>
    send(otherServers(context), {
      type: '2a',
      ballot: context.maxBal,
      entries: openEntries(context),
      chosen: context.log.length,
    }),
  ),
  forceOpen: serverSetup.emit(({ context }) =>
    write(
      { record: 'votes' as const, ballot: context.maxBal, entries: openEntries(context) },
      'forced',
    ),
  ),
  send2aLast: serverSetup.emit(({ context }) =>
    send(otherServers(context), {
      type: '2a',
      ballot: context.maxBal,
      entries: openEntries(context).slice(-1),
      chosen: context.log.length,
    }),
  ),
  forceLast: serverSetup.emit(({ context }) =>
    write(
      { record: 'votes' as const, ballot: context.maxBal, entries: openEntries(context).slice(-1) },
      'forced',
    ),
  ),
  countVotes: serverSetup.assign({
    counts: ({ context, event }) =>
      event.type === '2b' ? withVoter(context.counts, event.slots, event.from) : context.counts,
  }),
  heartbeat: serverSetup.emit(({ context }) =>
    send(otherServers(context), {
      type: 'HEARTBEAT',
      ballot: context.maxBal,
      chosen: context.log.length,
    }),
  ),
  forgetLeadership: serverSetup.assign(({ context }) => ({
    reports: {},
    counts: {},
    clients: {},
    ...(context.batch && { batch: emptyBatch }),
  })),
  forgetReports: serverSetup.assign({ reports: {} }),
  /** Drops the vote count and the client of a slot that has been applied. */
  forgetApplied: serverSetup.assign(({ context: { counts, clients, log } }) => ({
    counts: slotsAbove(counts, log.length),
    clients: slotsAbove(clients, log.length),
  })),
};

function slotsAbove<T>(bySlot: Readonly<Record<number, T>>, slot: number): Record<number, T> {
  const above: Record<number, T> = {};
  for (const key of Object.keys(bySlot).map(Number)) if (key > slot) above[key] = bySlot[key] as T;
  return above;
}
