/** The steps that have led to an exception of the user's code. */
import { type AnySystem, isUserError, type RunOptions, runFileOf } from '../../index.ts';
import { explain } from '../../reports/explanation/explain.ts';
import { failureText } from '../../reports/text/trace-text.ts';
import { runUntilError } from '../../simulator/run.ts';
import type { Io } from '../io.ts';

/** A failed run with more messages is not explained, since that keeps all its states in memory. */
export const maxExplainedMessages = 50_000;

/** Empty for another error. */
export function stepsBeforeError(
  system: AnySystem,
  options: RunOptions,
  error: unknown,
  showsAllSteps: boolean,
  io: Io,
): string {
  if (!isUserError(error) || error.code !== 'user-code-failed') return '';
  const before = runUntilError(system, options, error, { isAsDeclared: true });
  if (before.trace.length === 0 || before.metrics.messages.sent > maxExplainedMessages) return '';
  const heading = { title: 'Before the exception', name: 'error', locate: () => undefined };
  return `${failureText(explain(system, runFileOf(before)), { ...heading, showsAllSteps }, io)}\n`;
}
