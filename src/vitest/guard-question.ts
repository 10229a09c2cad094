/** What a matcher and the process of `design-guards.ts` tell each other. */

export interface Question {
  readonly module: string;
  readonly ask: 'verify' | 'fuzz' | 'run' | 'runWalk';
  readonly options: object;
}

/** The exit code for a mistake in the design, whose message is on standard error. */
export const rejectedCode = 2;
