/** The reference solution of lab 6. */
import { constant } from 'counterpoint';
import { circuitBreaker, fallback, retry, timeout } from 'counterpoint/patterns';

/** Four attempts fit into the second. The breaker sees every attempt, and closes soon after the service is back. */
export function policies() {
  return [
    fallback({ value: { kind: 'value', value: 'an old price' } }),
    retry({ attempts: 4, backoff: { kind: 'constant', ms: 10 } }),
    circuitBreaker({ window: { kind: 'consecutive', failures: 10 }, open: constant(500) }),
    timeout({ after: constant(220) }),
  ];
}
