/** Detects when a run has stopped only because of a model-checking bound. Such a run counts as blocked, not stuck. */
import type { Address } from '../../../model/machine/effects.ts';
import { electionGuards } from './core/election.ts';
import { lastIndex } from './core/log.ts';
import { peers, type ServerContext } from './core/state.ts';
import { membershipGuards } from './membership/single-server.ts';

interface BoundedServer {
  readonly context: ServerContext;
  in(state: 'leader'): boolean;
}

/**
 * Describes the bound that keeps these live servers from making progress. Undefined if there is none, as with the
 * default parameters.
 */
export function exhaustedBound(live: readonly BoundedServer[]): string | undefined {
  const leaders = live.filter((server) => server.in('leader'));
  if (leaders.some(({ context }) => needsHeartbeat(context, live)))
    return 'a follower lags behind the leader, and heartbeats are disabled (heartbeatMs=0)';
  const voters = live.filter((server) => membershipGuards.isElectable(server));
  if (
    leaders.length > 0 ||
    voters.length === 0 ||
    voters.some((server) => electionGuards.mayStand(server))
  )
    return undefined;
  return 'there is no leader, and the bounds on terms and candidates allow no further election';
}

/** Whether a live follower lags behind in a way that only a heartbeat repairs: lost entries or a stale commitIndex. */
function needsHeartbeat(leader: ServerContext, live: readonly BoundedServer[]): boolean {
  const { heartbeats, log, commit: commitIndex, match: matchIndex } = leader;
  const followers: readonly Address[] = peers(leader);
  return (
    !heartbeats &&
    live.some(
      ({ context: { self, commit } }) =>
        followers.includes(self) &&
        ((matchIndex[self] ?? 0) < lastIndex(log) || commit < commitIndex),
    )
  );
}
