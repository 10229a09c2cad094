/** A policy sees single calls, and the database reports a conflict within a response. So its client retries those itself. */
import { delayAt } from '../../patterns/resilience/backoff.ts';
import type { Policy } from '../../patterns/resilience/policy.ts';
import type { ResolvedRetryOptions } from '../../patterns/resilience/retry-machine.ts';
import { includesError } from '../../patterns/resilience/validation.ts';
import { CallError } from '../errors.ts';
import { type Steps, sleep } from '../steps.ts';

const conflicts = ['deadlock', 'serialization-failure'];

/** The body of a transaction can have other effects, so only a policy that names the error repeats it. */
export function* retryingConflicts<R>(
  policies: readonly Policy[],
  subject: 'statement' | 'transaction',
  work: () => Steps<R>,
): Steps<R> {
  const retries = policies.flatMap(({ kind, options }) =>
    kind === 'retry' ? (options as ResolvedRetryOptions) : [],
  );
  for (let attempt = 1; ; attempt++)
    try {
      return yield* work();
    } catch (error) {
      if (!(error instanceof CallError && conflicts.includes(error.code))) throw error;
      const retry = retries.find(
        ({ on }) => (subject === 'statement' || Array.isArray(on)) && includesError(on, error.code),
      );
      if (retry === undefined || attempt >= (retry.attempts ?? Infinity)) throw error;
      yield* sleep(longestBackoff(retry, attempt));
    }
}

function longestBackoff({ backoff }: ResolvedRetryOptions, attempt: number): number {
  if ('jitter' in backoff) return delayAt(backoff, attempt - 1, 1);
  return 'capMs' in backoff ? (backoff.capMs as number) : backoff.ms;
}
