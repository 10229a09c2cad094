/** Decides whether a bulkhead can still hold a permit for a step that has ended, or grant it one later. */
import type { BulkheadOptions } from '../resilience/bulkhead.ts';
import type { Policy } from '../resilience/policy.ts';
import type { TimeoutOptions } from '../resilience/timeout.ts';

const isBulkhead = ({ kind }: Policy): boolean => kind === 'bulkhead';
const hasQueue = ({ options }: Policy): boolean =>
  ![0, undefined].some((none) => none === (options as BulkheadOptions).queue);
const sendsLater = (policy: Policy): boolean =>
  hasQueue(policy) || ['retry', 'hedge', 'failover', 'fallback'].includes(policy.kind);

const isAroundBulkhead = (
  policies: readonly Policy[],
  matches: (policy: Policy, inner: readonly Policy[]) => boolean,
): boolean =>
  policies.some((policy, layer) => {
    const inner = policies.slice(layer + 1);
    return inner.some(isBulkhead) && matches(policy, inner);
  });

export const hasBulkhead = (policies: readonly Policy[]): boolean => policies.some(isBulkhead);

/** Whether a permit can outlast the result. The winner of a hedge hands its own to a queued copy. */
export const outlastsResult = (policies: readonly Policy[], hasOpenAttempts: boolean): boolean =>
  isAroundBulkhead(
    policies,
    ({ kind }, inner) =>
      (kind === 'timeout' && hasOpenAttempts) ||
      (kind === 'hedge' && (hasOpenAttempts || inner.some(hasQueue))),
  );

/** Whether a call that nobody has cancelled can still become an attempt, at any time. */
export const leavesCalls = (policies: readonly Policy[], mayHaveTimedOut: boolean): boolean =>
  isAroundBulkhead(
    policies,
    ({ kind, options }, inner) =>
      (options as TimeoutOptions).cancelLosers === false &&
      (kind === 'hedge' || mayHaveTimedOut) &&
      inner.some(sendsLater),
  );
