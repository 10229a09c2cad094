/** What the text output of `check` needs in addition to the result. */
import type { AnySystem, AnyTransitionSystem } from '../../index.ts';
import type { ExplainedReplay } from '../../reports/story/causes.ts';
import type { CheckChanges } from '../arguments/check-arguments.ts';
import type { Confirmation } from '../commands/confirm.ts';
import type { Io } from '../io.ts';

export interface CheckDetails {
  /** The system as named on the command line. */
  readonly typed: string;
  readonly command: string;
  readonly commandWith: (changes: CheckChanges) => string;
  /** The command that samples the same system. */
  readonly fuzzCommand: string;
  /** The first counterexample, if it is a run. */
  readonly explained: ExplainedReplay | undefined;
  /** Gives the file and line of a property. */
  readonly locate: (property: string) => string | undefined;
  /** Whether to print remarks on the checker's internals. */
  readonly isVerbose: boolean;
  /** Sentences on what the result for the user's own code rests on. */
  readonly notes: readonly string[];
  /** The checked system. A transition system can supply descriptions of its states. */
  readonly system: AnySystem | AnyTransitionSystem;
  /** Whether to print every step of a counterexample. */
  readonly showsAllSteps: boolean;
  /** Where a counterexample was written, if there was one. */
  readonly trace: string | undefined;
  /** The checkpoint file from which the same command resumes, if the check ended early. */
  readonly saved: string | undefined;
  /** The properties that `--skip` names. */
  readonly skipped: readonly string[];
  /** Whether `check` without options would proceed in stages. */
  readonly hasStages: boolean;
  /** Whether the check can be repeated with `--counterexamples`, to continue past the first violation. */
  readonly canContinue: boolean;
  /** The result of cross-checking the same model with Spin. */
  readonly confirmation: Confirmation | undefined;
  readonly io: Io;
}
