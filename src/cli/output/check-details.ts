/** What the text output of `check` needs in addition to the result. */
import type { AnySystem, AnyTransitionSystem } from '../../index.ts';
import type { Confirmation } from '../commands/confirm.ts';
import type { Io } from '../io.ts';
import type { CounterexampleTrace } from './counterexample-trace.ts';

export interface CheckDetails {
  /** The system as named on the command line. */
  readonly typed: string;
  readonly command: string;
  readonly story: CounterexampleTrace | undefined;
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
