/**
 * An execution of a design or of real services in its user's terms: who called what, with which result, what changed, and
 * at which source line. It is plain data, which the terminal, Mermaid and the pages render.
 */
import type { SourceLine } from '../data/source-line.ts';

export type { SourceLine };

export interface CallTrace {
  /** The callers and the services that take part, in the order of their first steps. */
  readonly lanes: readonly Lane[];
  /** The first state of each service, and the memory of each node, by name. Of a real store, the tables or keys that matter. */
  readonly initial: Readonly<Record<string, unknown>>;
  readonly steps: readonly TraceStep[];
  /** The steps from this index on repeat forever. */
  readonly loopsFrom?: number;
  /** The calls that never return, if the run is stuck or misses a goal. */
  readonly waits: readonly Wait[];
  /** Absent if the run neither violates a property nor is stuck. */
  readonly violation?: Violation;
}

export interface Lane {
  /** Unique: `book:1`, `relay`, `checkout#1`, `seats`; a connection is `shop #2`. */
  readonly name: string;
  readonly kind: 'workflow' | 'job' | 'worker' | 'handler' | 'program' | 'connection' | 'service';
  /** The workflow, handler or program of which it is one execution or connection. */
  readonly owner?: string;
}

export interface TraceStep {
  /**
   * A `call` stands where it takes effect, with its result. A `request` or `response` is one half of a call whose halves are
   * apart. A `wait` is a call that is blocked, and appears again when it ends. An `event` is anything else in one lane: a
   * timer, the end of an execution, a line of a log.
   */
  readonly kind:
    | 'call'
    | 'request'
    | 'response'
    | 'wait'
    | 'commit'
    | 'rollback'
    | 'timeout'
    | 'fault'
    | 'event';
  /** Absent for a fault of the network or of the orchestrator. */
  readonly lane?: string;
  /** The lane of the callee. For a `response`, that of its sender. */
  readonly target?: string;
  /** The call with its arguments: `seats.take("a")`, `UPDATE stock SET n = '0'`, `POST /orders {"id":1}`. */
  readonly call?: string;
  /** The value or error that the callee answers: `1`, `ok`, `sold out`, `UPDATE 1`, `201 Created`. */
  readonly result?: string;
  readonly isError?: true;
  /** What else happens to the call: `the response is delayed`, `deduplicated`, `120 ms late`. */
  readonly remark?: string;
  /** What stands before `text` in a sentence, if that is not the lane and a colon: `shop → db:`. */
  readonly subject?: string;
  /** The whole step without its lane: `seats.take() returns 0`. */
  readonly text: string;
  readonly changes: readonly Change[];
  /** For a `wait`: the lanes that hold the lock, if they are known. */
  readonly waitsFor?: readonly string[];
  /** For a stale read of a real store: the index of the step that changes its result before the reader acts. */
  readonly misses?: number;
  /** Where the caller makes the call. */
  readonly source?: SourceLine;
  /** Absent if the run has no clock. */
  readonly atMs?: number;
  /** The number of the run's decisions that have been applied after this step. */
  readonly decisions: number;
  /** How often the step occurs, if it is idle polling, which appears once. */
  readonly repeats?: number;
  /** Whether a short rendering leaves the step out, because the trace is long and the violation hardly depends on it. */
  readonly isMinor?: true;
}

/**
 * A value of the state that a step has added (no `before`), removed (no `after`) or replaced. In a list, adding and removing
 * shift the later items, so the changes of a step apply in their order.
 */
export interface Change {
  /** It starts with a key of `initial`: `['db', 'orders', 0, 'status']`. */
  readonly path: readonly (string | number)[];
  readonly before?: unknown;
  readonly after?: unknown;
  /** If the path leads to a row that has a key, or into one: the path with that key, `db.orders[id="a"].status`. */
  readonly name?: string;
}

export interface Wait {
  readonly lane: string;
  readonly call: string;
  readonly target?: string;
  /** The lanes that hold what it waits for: a lock, or the units of a handler. */
  readonly waitsFor: readonly string[];
  /** The message of the call that is lost or still under way. */
  readonly missing?: 'request' | 'response';
  readonly source?: SourceLine;
}

export interface Violation {
  /** Absent if the run is stuck or throws. */
  readonly property?: string;
  /** What the property claims, in its author's words. */
  readonly description?: string;
  /** The offending values or rows: `seats.free = -1`. */
  readonly facts: readonly string[];
  /** What else the last state shows: that it is stuck, or lasts forever. */
  readonly conclusion: readonly string[];
}
