/** Lemmas from the linearizability argument for ReadIndex reads and lease reads (dissertation 6.4). */
import type { Envelope } from '../../../../model/node/node.ts';
import { consumedBy, type LemmaView, sentBy, stepLemma } from '../../../lemmas/index.ts';
import { isMajority } from '../core/state.ts';
import { changedServers, raftLemmas } from '../lemmas.ts';
import type { Message } from '../messages.ts';
import { type LiveServer, liveServers, type RaftView, serversOf, summaryOf } from '../observer.ts';
import { leadersOf } from '../properties.ts';

type StoreView = RaftView & LemmaView;

/** The servers that are leader of the same term before and after the step, and whose context has changed. */
const continuingLeaders = (before: RaftView, after: RaftView) =>
  changedServers(before, after).filter(
    ({ earlier, now }) =>
      earlier.in('leader') && now.in('leader') && earlier.context.term === now.context.term,
  );

const isDeposed = ({ observed }: RaftView, { context }: LiveServer): boolean =>
  Object.keys(observed.leaders).some((term) => Number(term) > context.term);

const readIndexIsCurrent = stepLemma<RaftView>(
  'the read index is current',
  'The newest leader takes a read index that covers every committed entry (6.4).',
  (before, after) =>
    continuingLeaders(before, after).every(({ earlier, now }) => {
      const { round } = now.context;
      const isNewRound = round.number > earlier.context.round.number && round.reads.length > 0;
      if (!isNewRound || isDeposed(after, now)) return true;
      return round.index >= summaryOf(before.observed.entries).lastIndex;
    }),
);

const roundNeedsNewResponses = stepLemma<RaftView>(
  'only new responses confirm a read',
  'A leader counts a response for a round of reads only if it follows a request of that round and term (6.4).',
  (before, after) =>
    continuingLeaders(before, after).every(({ earlier: { context }, now }) => {
      if (context.round.reads.length === 0 || now.context.round === context.round) return true;
      return consumedBy(now.address, before, after).every(({ message }) => {
        const response = message as Message;
        if (response.type !== 'Appended' && response.type !== 'Refused') return true;
        return response.term === context.term && response.round === context.round.number;
      });
    }),
);

const serialOf = ({ message }: Envelope) => (message as { readonly serial?: number }).serial;

/** The leaders that respond to a read in the step in which they receive it. */
function leadersThatUseLease(before: StoreView, after: StoreView): readonly LiveServer[] {
  return leadersOf(before).filter(
    ({ address, context }) =>
      context.leaseMs > 0 &&
      consumedBy(address, before, after).some(
        (read) =>
          read.message.type === 'Read' &&
          sentBy(address, before, after).some(
            (sent) =>
              sent.message.type === 'Response' &&
              sent.to === read.from &&
              serialOf(sent) === serialOf(read),
          ),
      ),
  );
}

const leasesDoNotOverlap = stepLemma<RaftView>(
  'a deposed leader has no lease',
  'No server is elected while an earlier leader serves reads by its lease (6.4.1).',
  (before, after) =>
    !leadersOf(before).some((leader) => isDeposed(before, leader)) ||
    !leadersThatUseLease(before, after).some((leader) => isDeposed(before, leader)),
);

/**
 * Whether a majority has promised not to vote for another candidate. A crashed server counts, since after its restart
 * it waits for any lease to expire.
 */
function isMajorityBound(view: RaftView, { address: leader, context }: LiveServer): boolean {
  const unbound = liveServers(view).filter(
    (server) => server.address !== leader && !server.context.hearsLeader,
  );
  const addresses = serversOf(view).map(({ address }) => address);
  return isMajority(
    context,
    addresses.filter((member) => !unbound.some(({ address }) => address === member)),
  );
}

const leaseHasPromises = stepLemma<RaftView>(
  'a lease rests on a majority',
  'Whenever a leader serves a read by its lease, a majority is still bound not to vote (6.4.1).',
  (before, after) =>
    !leadersOf(before).some(
      (leader) => leader.context.leaseMs > 0 && !isMajorityBound(before, leader),
    ) || leadersThatUseLease(before, after).every((leader) => isMajorityBound(before, leader)),
);

const leasePromiseIsKept = stepLemma<RaftView>(
  'a bound server does not vote',
  'With leases, a server that has recently heard from a leader votes for another server only in a leadership transfer.',
  (before, after) =>
    changedServers(before, after).every(({ earlier: { context }, now }) => {
      const { votedFor, term } = now.context;
      const isNewVote = votedFor !== context.votedFor || term !== context.term;
      if (context.leaseMs === 0 || !context.hearsLeader || !isNewVote) return true;
      return (
        votedFor === null ||
        votedFor === now.address ||
        before.inFlight.some(({ from, message }) => from === votedFor && 'transfer' in message)
      );
    }),
);

const restartKeepsPromise = stepLemma<RaftView>(
  'a restarted server is bound',
  'With leases, a server that restarts assumes that it has promised not to vote.',
  (before, after) =>
    after.faults.restarts === before.faults.restarts ||
    liveServers(after).every(
      ({ node, context }) => before.isUp(node) || context.leaseMs === 0 || context.hearsLeader,
    ),
);

export const storeLemmas = [
  ...raftLemmas,
  readIndexIsCurrent,
  roundNeedsNewResponses,
  leasesDoNotOverlap,
  leaseHasPromises,
  leasePromiseIsKept,
  restartKeepsPromise,
];
