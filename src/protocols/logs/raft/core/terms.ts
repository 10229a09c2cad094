/**
 * Terms (Raft 5.1), and the rule for all servers of Figure 2: if an RPC request or response contains a term above
 * currentTerm, set currentTerm to it and convert to follower.
 */
import { and } from 'xstate';
import { replaceRecords } from '../../../../model/machine/effects.ts';
import { noRound } from '../store/read-index.ts';
import { recordsOf } from './persistence.ts';
import { type RuleArgs, serverSetup, termOf } from './state.ts';

/**
 * The transition for a message with a higher term. The server adopts the term, converts to follower, runs the `update`
 * actions, persists all changes in one write, and then runs the `respond` actions.
 */
export function onHigherTerm<
  const Guard extends string = never,
  const Update extends string = never,
  const Response extends string = never,
>({
  when = [],
  update = [],
  respond = [],
}: {
  when?: readonly Guard[];
  update?: readonly Update[];
  respond?: readonly Response[];
} = {}): NoInfer<{
  readonly guard: 'isHigherTerm' | Guard;
  readonly target: '.follower';
  readonly actions: readonly ('adoptTerm' | 'stepDown' | 'forceState' | Update | Response)[];
}> {
  const guards = ['isHigherTerm', ...when] as const;
  return {
    // The cast lets the compiler check the names in `when` against the guards of the machine.
    guard: (when.length === 0 ? guards[0] : and(guards as never)) as 'isHigherTerm' | Guard,
    target: '.follower',
    actions: ['adoptTerm', 'stepDown', ...update, 'forceState', ...respond],
  };
}

export const termGuards = {
  isHigherTerm: ({ context: { term: currentTerm }, event }: RuleArgs) =>
    termOf(event) > currentTerm,
  isCurrentTerm: ({ context: { term: currentTerm }, event }: RuleArgs) =>
    termOf(event) === currentTerm,
  isLowerTerm: ({ context: { term: currentTerm }, event }: RuleArgs) => termOf(event) < currentTerm,
};

export const termActions = {
  adoptTerm: serverSetup.assign(({ context, event }) => ({
    term: termOf(event),
    votedFor: null,
    leader: null,
    // With leases, `hearsLeader` survives the new term, because the old leader's lease may still depend on this
    // server's promise not to vote.
    hearsLeader: context.leaseMs > 0 && context.hearsLeader,
  })),
  /** Clears the volatile state of candidates and leaders. */
  stepDown: serverSetup.assign({
    votes: [],
    next: {},
    match: {},
    saved: 0,
    heard: [],
    renewed: {},
    reads: [],
    round: noRound,
    waiting: [],
    change: null,
    transfer: null,
  }),
  /** Persistent state is updated on stable storage before responding to RPCs (Figure 2). */
  forceState: serverSetup.emit(({ context }) => replaceRecords(recordsOf(context))),
};
