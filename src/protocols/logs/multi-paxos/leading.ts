/** The rules of a candidate and a leader: take a ballot, run phase 1 once for all open slots, then phase 2 per slot. */
import { send, write } from '../../../model/machine/effects.ts';
import {
  base,
  lastSlot,
  nextSlot,
  open,
  others,
  ownBallotAbove,
  type RuleArgs,
  requested,
} from './server-state.ts';
import { adopted, withVotes } from './slots.ts';

export const leadingGuards = {
  isOfThisBallot: ({ context, event }: RuleArgs) =>
    'ballot' in event && event.ballot === context.maxBal,
  isRefused: ({ context, event }: RuleArgs) =>
    event.type === 'NACK' && event.promised > context.maxBal,
  mayTakeBallot: ({ context }: Pick<RuleArgs, 'context'>) =>
    ownBallotAbove(context) <= context.ballots,
  hasPhase1Quorum: ({ context }: RuleArgs) => Object.keys(context.reports).length >= context.phase1,
  nothingReported: ({ context }: RuleArgs) =>
    adopted(context.reports, nextSlot(context)).length === 0,
  /** The next slot is chosen: a quorum of distinct servers has voted in it in this ballot. */
  hasPhase2Quorum: ({ context }: RuleArgs) =>
    (context.counts[nextSlot(context)]?.length ?? 0) >= context.phase2,
  hasOpen: ({ context }: RuleArgs) => open(context).length > 0,
};

export const leadingActions = {
  takeBallot: base.assign(({ context }) => ({
    maxBal: ownBallotAbove(context),
    reports: { [context.self]: context.votes.filter(({ slot }) => slot > context.log.length) },
  })),
  send1a: base.emit(({ context }) =>
    send(
      others(context).filter((one) => context.reports[one] === undefined),
      { type: '1a', ballot: context.maxBal, first: nextSlot(context) },
    ),
  ),
  collectPromise: base.assign({
    reports: ({ context, event }) =>
      event.type === '1b' ? { ...context.reports, [event.from]: event.votes } : context.reports,
  }),
  /** Phase 2 of all open slots at once: the highest votes reported, and no-ops in the gaps. */
  adoptVotes: base.assign(({ context }) => {
    const entries = adopted(context.reports, nextSlot(context));
    const counts = Object.fromEntries(entries.map(({ slot }) => [slot, [context.self]]));
    return { votes: withVotes(context.votes, context.maxBal, entries), counts };
  }),
  /** A new command goes into the slot after the last one. */
  append: base.assign(({ context, event }) => {
    const slot = lastSlot(context) + 1;
    const entry = { slot, command: requested(event) };
    return {
      votes: withVotes(context.votes, context.maxBal, [entry]),
      counts: { ...context.counts, [slot]: [context.self] },
      clients: { ...context.clients, [slot]: event.from },
    };
  }),
  send2aOpen: base.emit(({ context }) =>
    send(others(context), {
      type: '2a',
      ballot: context.maxBal,
      entries: open(context),
      chosen: context.log.length,
    }),
  ),
  forceOpen: base.emit(({ context }) =>
    write({ record: 'votes' as const, ballot: context.maxBal, entries: open(context) }, 'forced'),
  ),
  send2aLast: base.emit(({ context }) =>
    send(others(context), {
      type: '2a',
      ballot: context.maxBal,
      entries: open(context).slice(-1),
      chosen: context.log.length,
    }),
  ),
  forceLast: base.emit(({ context }) =>
    write(
      { record: 'votes' as const, ballot: context.maxBal, entries: open(context).slice(-1) },
      'forced',
    ),
  ),
  countVotes: base.assign({
    counts: ({ context, event }) => {
      if (event.type !== '2b') return context.counts;
      const counts = { ...context.counts };
      for (const slot of event.slots) {
        const before = counts[slot];
        if (before !== undefined && !before.includes(event.from))
          counts[slot] = [...before, event.from].sort();
      }
      return counts;
    },
  }),
  heartbeat: base.emit(({ context }) =>
    send(others(context), {
      type: 'HEARTBEAT',
      ballot: context.maxBal,
      chosen: context.log.length,
    }),
  ),
  forgetLeadership: base.assign({ reports: {}, counts: {}, clients: {} }),
  forgetReports: base.assign({ reports: {} }),
  /** Drops the vote count and the client of a slot that has been applied. */
  forgetApplied: base.assign(({ context: { counts, clients, log } }) => ({
    counts: above(counts, log.length),
    clients: above(clients, log.length),
  })),
};

function above<T>(bySlot: Readonly<Record<number, T>>, slot: number): Record<number, T> {
  return Object.fromEntries(Object.entries(bySlot).filter(([key]) => Number(key) > slot));
}
