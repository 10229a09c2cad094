/**
 * Errors thrown by a user's predicate, guard or action. The message names the function and the state; a run or a search
 * adds how that state was reached.
 */
import type { ErrorCode } from './error-codes.ts';
import { isUserError, UserError } from './errors.ts';

/** A user error that occurs in one state of a system, rather than in its definition. */
export class StateError extends UserError {
  /** A real service that fails keeps its own code. */
  override readonly code: ErrorCode =
    isUserError(this.cause) && this.cause.code === 'real-service-failed'
      ? this.cause.code
      : 'user-code-failed';
}

/** A mistake whose message names the user's own code, so that the machine which ran it is beside the point. */
export class SourceError extends UserError {}

/** Appends how the state was reached to a {@link StateError}. Other errors are returned unchanged. */
export function withPathToState(error: unknown, describePath: () => string): unknown {
  return error instanceof StateError
    ? new UserError([error.message, describePath()].filter(Boolean).join('; '), error.code)
    : error;
}
