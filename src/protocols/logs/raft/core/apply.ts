/**
 * Applies committed commands to the replicated state machine in log order, and responds with their results. Commands
 * are opaque to Raft.
 */
import { mark, send } from '../../../../model/machine/effects.ts';
import type { StateMachine } from '../../key-value-store/state-machine.ts';
import type { Entry } from '../messages.ts';
import { entryAt, lastIndex } from './log.ts';
import { type RuleArgs, type ServerContext, serverSetup } from './state.ts';

export const applyGuards = {
  hasUnapplied: ({ context: { applied: lastApplied, commit: commitIndex, log } }: RuleArgs) =>
    lastApplied < Math.min(commitIndex, lastIndex(log)),
};

/** The actions for entry lastApplied + 1: emit a mark, respond to its client (on the leader), and apply it. */
export function applyActions(machine: StateMachine) {
  const executeNext = (context: ServerContext) => {
    const entry = nextEntry(context);
    if (entry.type !== 'command')
      return { state: context.state, result: entry.type === 'configuration' ? 'done' : null };
    const { command, client, serial } = entry;
    return machine.apply(context.state, command, { index: context.applied + 1, client, serial });
  };
  return {
    markApplied: serverSetup.emit(({ context }) => {
      const entry = nextEntry(context);
      return mark('applied', {
        index: context.applied + 1,
        term: entry.term,
        command: entry.type === 'command' ? entry.command : null,
        ...(entry.type === 'configuration' && { voters: entry.voters }),
        ...('isInitial' in entry && { isInitial: true }),
        // The server's currentTerm. The first server to apply an entry is the leader that committed it.
        during: context.term,
      });
    }),
    /** The leader responds only after the command has been applied (5.3). */
    answerClient: serverSetup.emit(({ context }) => {
      const entry = nextEntry(context);
      const hasClient = entry.type !== 'no-op' && entry.client !== null && !isJointEntry(entry);
      return send(hasClient ? [entry.client] : [], {
        type: 'Response' as const,
        serial: hasClient ? entry.serial : 0,
        result: executeNext(context).result,
      });
    }),
    applyEntry: serverSetup.assign(({ context }) => ({
      state: executeNext(context).state,
      applied: context.applied + 1,
    })),
  };
}

/** A joint entry gets no response: the change is complete only when C_new is committed. */
const isJointEntry = (entry: Entry): boolean =>
  entry.type === 'configuration' && entry.voters.length > 1;

function nextEntry({ log, applied: lastApplied }: ServerContext): Entry {
  const entry = entryAt(log, lastApplied + 1);
  if (entry === undefined)
    throw new Error('invariant broken: a committed entry is missing from the log');
  return entry;
}
