/** The interface of the deterministic state machine that a replicated log drives. */
import type { PlainData } from '../../../model/data/plain-data.ts';

/** The index of a command in the log, and the client that sent it, if the protocol knows it. */
export interface CommandOrigin {
  readonly index: number;
  readonly client: string | null;
  readonly serial: number;
}

/** A deterministic state machine over plain data. */
export interface StateMachine {
  readonly initial: PlainData;
  /** The state after a command, and the result for its client. The index and the client identify the command. */
  readonly apply: (
    state: PlainData,
    command: PlainData,
    at: CommandOrigin,
  ) => { readonly state: PlainData; readonly result: PlainData };
  /** Evaluates a read-only query. */
  readonly read: (state: PlainData, query: PlainData) => PlainData;
}

/** A state machine without state, whose result is the log index. */
export const logOnly: StateMachine = {
  initial: null,
  apply: (state, _, { index }) => ({ state, result: index }),
  read: (state) => state,
};
