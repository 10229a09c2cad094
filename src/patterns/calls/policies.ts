/**
 * Resilience policies at the call level. Retries, timeouts and fallbacks to a value are exact. A policy whose state is
 * shared by calls is over-approximated: a breaker, bulkhead or rate limit may reject any call, and a retry with a budget
 * may give up after any attempt.
 */

import { isPlainRetry } from '../orchestrators/failures.ts';
import type { ResolvedFallbackOptions } from '../resilience/fallback-machine.ts';
import { isCalleeFailure, isRejection, type Policy } from '../resilience/policy.ts';
import type { ResolvedRetryOptions } from '../resilience/retry-machine.ts';
import type { TimeoutOptions } from '../resilience/timeout.ts';
import { includesError } from '../resilience/validation.ts';
import type { Result } from './call-data.ts';
import type { Call } from './model.ts';

/** Thrown for a system or a call that the call level cannot represent. The message says why. */
export class Unsupported extends Error {}

/** The number of retries that each policy of a call has made. */
export type Retries = readonly number[];

/** What the policies do with a result: start another attempt, or end the call. */
export type Continuation = ({ readonly retries: Retries } | { readonly result: Result }) & {
  readonly isApproximate?: boolean;
};

const limiterErrors: Readonly<Record<string, readonly [full: string, waited: string]>> = {
  bulkhead: ['bulkhead-full', 'bulkhead-waited'],
  'rate-limit': ['rate-limited', 'rate-waited'],
};

/** Throws {@link Unsupported} for a policy that sends requests of its own, computes a reply, or awaits a cancellation. */
export function validatePolicies({ policies, service }: Call): void {
  for (const { kind, options } of policies) {
    if (kind === 'timeout' && (options as TimeoutOptions).mode === 'cooperate')
      throw new Unsupported(`a call of ${service.id} has a timeout with the mode "cooperate"`);
    const replacement = kind === 'fallback' && (options as ResolvedFallbackOptions).value.kind;
    if (replacement === 'value') continue;
    if (['retry', 'timeout', 'circuit-breaker'].includes(kind) || kind in limiterErrors) continue;
    const policy = replacement === false ? kind : `${kind} of the kind "${replacement}"`;
    throw new Unsupported(`a call of ${service.id} has the policy ${policy}`);
  }
}

/** The errors with which a policy can reject a call without passing it on. */
export function rejectionsOf({ kind, options }: Policy): readonly string[] {
  if (kind === 'circuit-breaker') return ['breaker-open'];
  const errors = limiterErrors[kind];
  if (errors === undefined) return [];
  return (options as { readonly queue: number | null }).queue === 0 ? [errors[0]] : errors;
}

/** Passes a result up through the policies, starting with the one above `layer`. */
export function passUp(
  call: Call,
  retries: Retries,
  layer: number,
  result: Result,
): readonly Continuation[] {
  const policy = call.policies[layer - 1];
  if (policy === undefined || 'output' in result) return [{ result }];
  const { error } = result;
  const above = () => passUp(call, retries, layer - 1, result);
  if (policy.kind === 'fallback') {
    const { on, onRejection, value } = policy.options as ResolvedFallbackOptions;
    const isHandled = includesError(on, error) && (onRejection || isCalleeFailure(error));
    if (!isHandled || error === 'cancelled') return above();
    return [{ result: { output: (value as { readonly value: unknown }).value ?? null } }];
  }
  if (policy.kind !== 'retry') return above();
  const { attempts, on, onRejection } = policy.options as ResolvedRetryOptions;
  const made = retries[layer - 1] as number;
  const isFinal = ['breaker-open', 'cancelled'].includes(error) || !includesError(on, error);
  if (isFinal || (isRejection(error) && !onRejection) || made + 1 >= (attempts ?? Infinity))
    return above();
  const count = attempts === null ? 0 : made + 1;
  const retry = { retries: retries.map((n, at) => (at < layer - 1 ? n : at < layer ? count : 0)) };
  const mayGiveUp = !isPlainRetry({
    ...policy,
    options: { ...policy.options, onRejection: false },
  });
  return mayGiveUp
    ? [retry, ...above().map((next) => ({ ...next, isApproximate: true }))]
    : [retry];
}

/** The number of timeouts that exhausts the attempts of a call. Two attempts stand for an unlimited number. */
export function timeoutsToExhaust(policies: readonly Policy[]): number {
  const innermost = policies.findLastIndex(({ kind }) => kind === 'timeout');
  if (innermost < 0) return 0;
  return policies
    .slice(0, innermost)
    .filter(({ kind }) => kind === 'retry')
    .reduce(
      (product, { options }) => product * ((options as ResolvedRetryOptions).attempts ?? 2),
      1,
    );
}

export const hasUnlimitedAttempts = (policies: readonly Policy[]): boolean =>
  policies.some(
    ({ kind, options }) => kind === 'retry' && (options as ResolvedRetryOptions).attempts === null,
  );
