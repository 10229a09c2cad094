/** Lab 6: policies for an availability objective. Choose the list below. */
import { constant } from 'counterpoint';
import { type Policy, timeout } from 'counterpoint/patterns';

/**
 * The policies between the shop and the price service, the outermost first. 'counterpoint/patterns'
 * also has retry, circuitBreaker, fallback, bulkhead, hedge and rateLimit.
 */
export function policies(): readonly Policy[] {
  return [timeout({ after: constant(1000) })];
}
