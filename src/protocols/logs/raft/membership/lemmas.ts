/** Invariants from the argument that membership changes are safe and complete (dissertation 4.1 to 4.3). */
import type { Address } from '../../../../model/machine/effects.ts';
import { clientGetsResponse, consumedBy, lemma, stepLemma } from '../../../lemmas/index.ts';
import { termAt } from '../core/log.ts';
import { configurationOf } from '../core/state.ts';
import { changedServers, logLemmas } from '../lemmas.ts';
import type { AdminRequest, Voters } from '../messages.ts';
import { liveServers, type RaftView } from '../observer.ts';
import { leadersOf } from '../properties.ts';
import { configurationBefore, isJoint, isVoter } from './configuration.ts';
import { initialMembers } from './properties.ts';

const oneChangeAtATime = lemma<RaftView>(
  'one configuration change at a time',
  'A leader appends a configuration only after the previous one and an entry of its own term are committed (4.1, with the fix of 2015).',
  (view) =>
    leadersOf(view).every(({ context }) => {
      const { log, servers, term, commit: commitIndex } = context;
      const { index } = configurationOf(context);
      if (index <= commitIndex || termAt(log, index) !== term) return true;
      const previous = configurationBefore(log, servers, index);
      return previous.index <= commitIndex && termAt(log, commitIndex) === term;
    }),
);

const missingFrom = (a: readonly Address[], b: readonly Address[]): number =>
  b.filter((server) => !a.includes(server)).length;
const distance = (a: readonly Address[] = [], b: readonly Address[] = []): number =>
  missingFrom(a, b) + missingFrom(b, a);

/** Whether the change adds or removes one server, enters a joint configuration, or leaves it for C_new. */
function isValidChange(from: Voters, to: Voters): boolean {
  if (to.some(({ length }) => length === 0)) return false;
  if (isJoint(from)) return !isJoint(to) && distance(from[1], to[0]) === 0;
  return distance(from[0], to[0]) === (isJoint(to) ? 0 : 1);
}

const quorumsOverlap = lemma<RaftView>(
  'successive configurations overlap',
  'A leader adds or removes one server, or goes through a joint configuration, so that successive quorums intersect.',
  (view) =>
    leadersOf(view).every(({ context }) => {
      const { log, servers, term, commit: commitIndex } = context;
      const { index, voters } = configurationOf(context);
      if (index <= commitIndex || termAt(log, index) !== term) return true;
      return isValidChange(configurationBefore(log, servers, index).voters, voters);
    }),
);

const onlyMembersCampaign = lemma<RaftView>(
  'only members campaign or lead',
  'A candidate or leader is a voter, or was one before a configuration that it does not know to be committed (4.2.2).',
  (view) =>
    liveServers(view).every((server) => {
      if (server.in('follower')) return true;
      const { self, log, servers, commit: commitIndex } = server.context;
      const { index, voters } = configurationOf(server.context);
      if (isVoter(voters, self)) return true;
      return index > commitIndex && isVoter(configurationBefore(log, servers, index).voters, self);
    }),
);

const changeIsNotAbandoned = stepLemma<RaftView>(
  'a change is given up only after a timeout',
  'A leader that has begun a change appends its configuration, unless a catch-up round has timed out (4.2.1).',
  (before, after) =>
    changedServers(before, after).every(({ earlier: { context }, now }) => {
      const hasEnded = context.change !== null && now.context.change === null && now.in('leader');
      if (!hasEnded || context.change.isSlow) return true;
      const isTimeout = consumedBy(now.address, before, after).length === 0;
      return isTimeout || configurationOf(now.context).index > configurationOf(context).index;
    }),
);

/** Whether this result is a correct response to the admin request, given these voters. */
function justifies(voters: readonly Address[], request: AdminRequest, result: unknown): boolean {
  switch (request.kind) {
    case 'add':
      return result === 'done' && voters.includes(request.server);
    case 'remove':
      return result === 'done'
        ? !voters.includes(request.server)
        : distance(voters, [request.server]) === 0;
    case 'replace':
      return result === 'done'
        ? distance(voters, request.voters) === 0
        : request.voters.length === 0;
    default:
      return result === 'refused' && !voters.includes(request.to);
  }
}

/**
 * A deposed leader responds based on its own configuration, so a response is correct if any configuration that was ever
 * committed justifies it.
 */
const responsesAreTrue = clientGetsResponse<RaftView>(
  'Unless a node crashes, the responses `done` and `refused` to an admin request were true at some time.',
  (response, _administrator, request, view) => {
    const { result } = (response ?? {}) as { readonly result?: unknown };
    const { order } = request as { readonly order?: AdminRequest };
    if (order === undefined || (result !== 'done' && result !== 'refused')) return true;
    const { entries, leaders } = view.observed;
    if (order.kind === 'transfer' && result === 'done')
      return Object.values(leaders).includes(order.to);
    const inLogs = liveServers(view).flatMap(({ context }) => configurationOf(context).voters);
    const applied = Object.values(entries).flatMap(({ voters = [] }) => voters);
    return [initialMembers(view), ...applied, ...(result === 'refused' ? inLogs : [])].some(
      (voters) => justifies(voters, order, result),
    );
  },
);

export const membershipLemmas = [
  ...logLemmas,
  oneChangeAtATime,
  quorumsOverlap,
  onlyMembersCampaign,
  changeIsNotAbandoned,
  responsesAreTrue,
];
