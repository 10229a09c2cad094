/** The unit in which a trace is laid out: what happened at one time, or in one step. */

export interface Paragraph {
  /** The time (`10 ms`), or the step number (`3.`) in an untimed trace. Empty for a note about repetitions. */
  readonly when: string;
  readonly sentences: readonly string[];
  readonly moments: number;
  /**
   * Whether a shortened trace must keep this paragraph: it has a fault, a failure or a first timeout, or it starts the
   * cycle of a liveness counterexample.
   */
  readonly isNeeded: boolean;
  /** For a cause of a violation: the number of decisions up to its end, and the line of its call if it is one. */
  readonly decisions?: number;
  readonly source?: string;
  /** For folded repetitions: the number of preceding paragraphs that repeat. */
  readonly repeats?: number;
}
