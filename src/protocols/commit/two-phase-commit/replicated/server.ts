/**
 * The changes that make Raft's server the log of a coordinator: it starts with an elected leader, appends at most one
 * decision, and reports what it applies. Elections, replication and the commit rule are unchanged.
 */
import { enqueueActions } from 'xstate';
import { send } from '../../../../model/machine/effects.ts';
import type { MachineConfigData, Variation } from '../../../../model/system/system.ts';
import { logOnly } from '../../../logs/key-value-store/state-machine.ts';
import { applyActions } from '../../../logs/raft/core/apply.ts';
import { entriesFrom, entryAt } from '../../../logs/raft/core/log.ts';
import type { RuleArgs, ServerContext, ServerInput } from '../../../logs/raft/core/state.ts';
import type { DecisionRecord, LogEvent } from './messages.ts';

const { applyEntry } = applyActions(logOnly);

export const decisionLog: Variation = {
  patch: { server: (config) => withOneDecision(withFirstLeader(config)) },
  provide: {
    server: {
      guards: {
        isFirstLeader: ({ context }: RuleArgs) => context.leader === context.self,
        /** The coordinator stops proposing once a decision is applied, so only the rest of the log is searched. */
        hasPendingDecision: ({ context: { log, applied, waiting } }: RuleArgs) =>
          waiting.length > 0 ||
          entriesFrom(log, applied + 1).some(({ type }) => type === 'command'),
      },
      actions: {
        applyEntry: enqueueActions(({ context, enqueue }) => {
          const { log, applied, leader, self } = context as ServerContext;
          const entry = entryAt(log, applied + 1);
          const report = (event: LogEvent) => enqueue.emit(send('coordinator', event));
          enqueue(applyEntry as never);
          if (entry?.type === 'command')
            report({ type: 'APPLIED', decision: entry.command as DecisionRecord });
          if (leader === self) report({ type: 'LEADS' });
        }),
      },
    },
  },
};

/** The disk of every server after the first has won term 1. */
export const afterFirstElection = (servers: readonly string[]) => ({
  term: 1,
  votedFor: servers[0] ?? null,
  log: [],
});

/**
 * Starts the cluster after its first election, as a transaction would find it. The first leader needs no no-op, because
 * there are no entries of earlier terms to commit.
 */
function withFirstLeader(config: MachineConfigData): MachineConfigData {
  const { leader = {} } = config.states ?? {};
  const onElection = leader.entry as readonly string[];
  const initialContext = config.context as (args: { input: ServerInput }) => ServerContext;
  return {
    ...config,
    context: ({ input }: { input: ServerInput }) => ({
      ...initialContext({ input }),
      leader: input.isRestarted === true ? null : input.durable.votedFor,
    }),
    initial: 'starting',
    states: {
      starting: { always: [{ guard: 'isFirstLeader', target: 'leader' }, { target: 'follower' }] },
      ...config.states,
      leader: {
        ...leader,
        entry: enqueueActions(({ context, enqueue }) => {
          const actions = context.term === 1 ? ['stopElectionTimer', 'lead'] : onElection;
          for (const action of actions) enqueue(action as never);
        }),
      },
    },
  } as MachineConfigData;
}

/** Ignores a proposal while a decision is being replicated. Repeated inquiries would otherwise grow the log. */
function withOneDecision(config: MachineConfigData): MachineConfigData {
  const { leader = {} } = config.states ?? {};
  const { PROPOSE } = leader.on as { readonly PROPOSE: readonly object[] };
  const on = { ...leader.on, PROPOSE: [{ guard: 'hasPendingDecision' }, ...PROPOSE] };
  return {
    ...config,
    states: { ...config.states, leader: { ...leader, on } },
  } as MachineConfigData;
}
