/** Sends errors between threads. */
import type { ErrorCode } from '../../model/data/error-codes.ts';
import { isUserError, UserError } from '../../model/data/errors.ts';

/** A serialized error, since errors lose their class when they are sent between threads. */
export interface SerializedError {
  readonly kind: 'failed';
  /** Present for a user error. */
  readonly code: ErrorCode | undefined;
  readonly error: Error;
}

export function deserializeError({ code, error }: SerializedError): Error {
  return code === undefined ? error : new UserError(error.message, code);
}

export function serializeError(error: unknown): SerializedError {
  return {
    kind: 'failed',
    code: isUserError(error) ? (error.code ?? 'invalid-input') : undefined,
    error: error instanceof Error ? error : new Error(String(error)),
  };
}
