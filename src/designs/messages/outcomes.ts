/** Tells business rejections from failures, and finds the executions whose response is degraded. */
import type { RequestOutcome } from '../../model/system/meter.ts';
import { builtInErrors } from '../../patterns/composition/plan.ts';
import type { Rejection } from '../../patterns/resilience/policy.ts';
import type { Failure } from '../../patterns/services/messages.ts';

const errorsOfServicesAndPolicies: Record<Exclude<Failure | Rejection, 'cancelled'>, true> = {
  full: true,
  unavailable: true,
  waited: true,
  shed: true,
  error: true,
  'breaker-open': true,
  'bulkhead-full': true,
  'bulkhead-waited': true,
  'rate-limited': true,
  'rate-waited': true,
  'all-ejected': true,
  timeout: true,
};

const failureCodes = new Set([
  ...Object.keys(errorsOfServicesAndPolicies),
  builtInErrors.outcomeUnknown,
  'serialization-failure',
  'transaction-aborted',
  'transaction-timeout',
]);

/** Any code that no service, policy or database gives by itself comes from `reject`. */
export const outcomeOfError = (code: string): RequestOutcome =>
  failureCodes.has(code) ? 'failed' : 'rejected';

/** What the calls of one execution of a workflow or handler have met. */
export class CallOutcomes {
  isDegraded = false;
  /** The keys of the calls that have had no response but failures so far. */
  readonly #unserved = new Set<string>();
  readonly #rejections = new Set<string>();

  add(key: string, outcome: RequestOutcome, code: string): void {
    if (outcome === 'failed' || outcome === 'cancelled') this.#unserved.add(key);
    else this.#unserved.delete(key);
    if (outcome === 'degraded') this.isDegraded = true;
    if (outcome === 'rejected') this.#rejections.add(code);
  }

  get isTroubled(): boolean {
    return this.isDegraded || this.#unserved.size > 0;
  }

  /** A body that catches a timeout and rejects with a code of its own has failed, whatever it calls that. */
  outcomeOfError(code: string): RequestOutcome {
    return this.#unserved.size > 0 && !this.#rejections.has(code) ? 'failed' : outcomeOfError(code);
  }
}
