/**
 * The changes that replicate the coordinator of two-phase commit. Where it would force its decision to disk, it proposes
 * the record to the Raft log, and it acts only on a decision that the log has committed. Counting votes, resending the
 * decision, acknowledgements and forgetting are unchanged.
 */
import { and, assign, emit } from 'xstate';
import { type Address, send } from '../../../../model/machine/effects.ts';
import type { MachineConfigData, Variation } from '../../../../model/system/system.ts';
import type { CoordinatorContext } from '../coordinator.ts';
import type { DecisionRecord, LogEvent } from './messages.ts';

interface RuleArgs {
  readonly context: CoordinatorContext;
  readonly event: Extract<LogEvent, { readonly type: 'APPLIED' }> & { readonly from: Address };
}

/** The changes of the coordinators at these addresses. */
export const replicatedCoordinator = (replicas: readonly Address[]): Variation => ({
  patch: { coordinator: withReplicatedDecision },
  provide: {
    coordinator: {
      guards: { isCommit: ({ event }: RuleArgs) => event.decision.record === 'commit' },
      actions: {
        proposeCommit: propose(({ awaiting }) => ({ record: 'commit', notify: awaiting })),
        proposeAbort: propose(({ awaiting }) => ({ record: 'abort', notify: awaiting })),
        /**
         * A replica without the votes cannot presume abort: an earlier leader may have proposed commit, and only the log
         * tells which proposal counts.
         */
        proposePresumed: propose(({ participants }) => ({ record: 'abort', notify: participants })),
        adoptDecision: assign({ awaiting: ({ event }) => event.decision.notify }),
        requestDecision: emit(send(replicas, { type: 'RESOLVE' })),
      },
    },
  },
});

/** A participant acknowledges a decision to the replica that sent it, which may not be the one that got its vote. */
export const acknowledgeToSender: Variation = {
  provide: {
    participant: {
      actions: { acknowledgeCommit: acknowledge(), acknowledgeAbort: acknowledge() },
    },
  },
};

function acknowledge() {
  return emit(({ event }: Pick<RuleArgs, 'event'>) => send(event.from, { type: 'ACK' }));
}

/** Only a leader accepts the proposal. */
function propose(recordOf: (context: CoordinatorContext) => DecisionRecord) {
  return emit(({ context }: Pick<RuleArgs, 'context'>) =>
    send('server', { type: 'PROPOSE', command: recordOf(context) }),
  );
}

function withReplicatedDecision(config: MachineConfigData): MachineConfigData {
  const { idle = {}, collecting = {}, committing, aborting, forgotten } = config.states ?? {};
  const proposeAbort = { target: 'replicating', actions: ['awaitAllButNoVoters', 'proposeAbort'] };
  const resolve = {
    INQUIRE: { actions: 'proposePresumed' },
    RESOLVE: { actions: 'proposePresumed' },
  };
  const states = {
    /** A restarted replica learns the decision when its server applies the log again. */
    starting: { always: [{ guard: 'foundEnd', target: 'forgotten' }, { target: 'idle' }] },
    idle: { on: { ...idle.on, ...resolve, APPLIED: learn(false) } },
    collecting: {
      always: [
        {
          guard: and(['allVotesIn', 'allVotedYes']),
          target: 'replicating',
          actions: ['awaitEveryone', 'proposeCommit'],
        },
        { guard: 'allVotesIn', ...proposeAbort },
      ],
      on: { ...collecting.on, APPLIED: learn(true) },
      after: { voteTimeout: proposeAbort },
    },
    /** The proposal can be lost with its leader, so the coordinator keeps asking for a decision with RESOLVE. */
    replicating: {
      on: { ...resolve, APPLIED: learn(true) },
      after: { resend: { target: 'replicating', reenter: true, actions: 'requestDecision' } },
    },
    /** Any replica that knows the decision responds to inquiries. Only a leader sends it unasked. */
    committed: { on: { INQUIRE: { actions: 'tellCommit' }, LEADS: 'committing' } },
    aborted: { on: { INQUIRE: { actions: 'tellAbort' }, LEADS: 'aborting' } },
    committing,
    aborting,
    forgotten,
  };
  return { ...config, states } as MachineConfigData;
}

/** The transitions on the decision of the log. The replica that got the client's request responds to it. */
const learn = (hasClient: boolean) => [
  {
    guard: 'isCommit',
    target: 'committed',
    actions: ['adoptDecision', 'markCommit', ...(hasClient ? ['returnCommit'] : [])],
  },
  {
    target: 'aborted',
    actions: ['adoptDecision', 'markAbort', ...(hasClient ? ['returnAbort'] : [])],
  },
];
