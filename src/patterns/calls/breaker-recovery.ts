/**
 * Whether a breaker stops rejecting calls. Faults are counted, and fairness assumes that transient errors end. From then on,
 * a probe closes the breaker for good unless it fails, is abandoned, or outlasts the probe timeout. An error that the breaker
 * ignores leaves it half-open, where it rejects only calls that overlap.
 */
import { boundsOf } from '../../model/system/ticks.ts';
import type { ResolvedBreakerOptions } from '../resilience/breaker-machine.ts';
import type { Policy } from '../resilience/policy.ts';
import type { TimeoutOptions } from '../resilience/timeout.ts';
import { includesError } from '../resilience/validation.ts';
import type { Call, Durations } from './model.ts';
import type { OpenCall } from './semantics/caller-state.ts';
import { bulkheadAbove, hasQueue } from './semantics/policies.ts';
import { byOption, reroutes } from './semantics/routes.ts';
import { abandons, type CallerStep, isFreeFor } from './semantics/step.ts';

/** Whether the breaker at this layer may not get the result of this call in time, even from a service that never blocks. */
export function mayMissProbe(call: Call, layer: number, durations: Durations | undefined): boolean {
  const { policies, service, minServiceMs = 0 } = call;
  const { probe } = (policies[layer] as Policy).options as ResolvedBreakerOptions;
  if (service.isPool) return true;
  if (probe === null)
    return (
      bulkheadAbove(policies, layer) >= 0 ||
      policies.some(({ options }) => (options as TimeoutOptions).cancelLosers === false)
    );
  return (
    (durations?.callsWithinMs ?? minServiceMs) >= boundsOf(probe)[0] ||
    policies.slice(layer).some((one) => one.kind === 'rate-limit' && hasQueue(one))
  );
}

/** The state in which the step can keep the breaker, if it ends or delays every probe. */
export function keptBy(
  step: CallerStep,
  open: OpenCall,
  breaker: Policy,
): 'open' | 'half-open' | undefined {
  const { key, type, cost, result, limit, gate } = step;
  if (key !== open.call.key) return cost === undefined && abandons(step, open) ? 'open' : undefined;
  const policy = limit && 'kind' in limit ? limit : gate?.policy;
  if (policy && hasQueue(policy) && (type !== 'admit' || step.isQueued)) return 'open';
  if (type === 'timeout') return isFreeFor(step, open) && !step.whileBlocked ? 'open' : undefined;
  const isTransient = step.isFailure === true && limit === undefined;
  if (type === 'respond' || policy === breaker || isTransient) return undefined;
  if (result === undefined || !('error' in result)) return undefined;
  const { on } = breaker.options as ResolvedBreakerOptions;
  // A probe that is tried again can outlast its timeout.
  const { policies } = open.call;
  const mayRepeat = policies
    .slice(policies.indexOf(breaker))
    .some((one) => one.kind === 'retry' || reroutes(one));
  if (mayRepeat || byOption(() => includesError(on, result.error))) return 'open';
  // A refill lets a later probe through.
  return policy?.kind === 'rate-limit' ? undefined : 'half-open';
}
