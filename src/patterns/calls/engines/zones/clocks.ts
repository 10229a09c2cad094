/** The clocks of a caller: one for each thing that it waits for. docs/call-level.md states their bounds. */
import { constant, type Distribution } from '../../../../model/data/distribution.ts';
import { boundsOf } from '../../../../model/system/ticks.ts';
import { delayAt } from '../../../resilience/backoff.ts';
import type { Policy } from '../../../resilience/policy.ts';
import type { ResolvedRetryOptions } from '../../../resilience/retry-machine.ts';
import type { TimeoutOptions } from '../../../resilience/timeout.ts';
import { actorOf, type Call, type CallerModel, type Durations } from '../../model.ts';
import { awaitedOf, isUnderWay } from '../../semantics/attempts.ts';
import {
  type CallerState,
  type LateRequest,
  type OpenCall,
  requestKey,
} from '../../semantics/caller-state.ts';
import { passUp } from '../../semantics/policies.ts';
import { depthOf, replacementOf, reroutes } from '../../semantics/routes.ts';
import type { CallerStep } from '../../semantics/step.ts';
import { endedRound } from '../../semantics/timed-steps.ts';

/** A wait that can end once its clock shows `minMs`, and must end before it passes `maxMs`. */
export interface Wait {
  readonly name: string;
  readonly minMs: number;
  readonly maxMs: number;
  /** The wait has no clock while this request is blocked at its service. */
  readonly unlessBlocked?: Call;
  /** Whether the clock only goes on if it is running, and does not start. */
  readonly isKeptOnly?: boolean;
  /** Whether the clock only measures an age, so that no step has to end it. */
  readonly isAge?: boolean;
}

/** How a clock starts in a step. Any other keeps running, or starts at zero if it is new. */
export interface Start {
  /** The clock whose value it takes if that one runs, or else zero. With `isUnknown`, or else any value. */
  readonly from?: string | undefined;
  readonly isUnknown?: boolean;
  /** It is paused if one of these is. */
  readonly pausedWith?: readonly string[];
}

export function waitsOf(caller: CallerModel, state: CallerState, durations: Durations): Wait[] {
  const { callsWithinMs, restartsWithinMs, resendAfter, pauseAfterFailureMs } = durations;
  const { position, open, delay, hasEnded } = state;
  const isDurable = caller.kind === 'workflow';
  const waits: Wait[] = [];
  const add = (name: string, minMs: number, maxMs: number, more: Partial<Wait> = {}) =>
    waits.push({ name, minMs, maxMs, ...more });
  const addAge = (name: string, { retention = constant(0) }: Call) =>
    add(name, boundsOf(retention)[0], Infinity, { isAge: true });

  if (delay === 'start') add('delay', 0, Infinity);
  if (delay === 'restart') add('delay', 0, restartsWithinMs);
  if (delay === 'failure') add('delay', pauseAfterFailureMs, pauseAfterFailureMs);
  if (
    delay === undefined &&
    position.outcome !== undefined &&
    !hasEnded &&
    caller.kind !== 'worker'
  )
    add('end', 0, callsWithinMs);
  // An orchestrator logs the start and the end of a sleep.
  for (const { key, ms = 0 } of position.sleeps)
    if (delay === undefined || (isDurable && delay === 'restart'))
      add(`sleep ${key}`, ms, isDurable ? ms + callsWithinMs : ms, {
        isKeptOnly: delay !== undefined,
      });
  for (const one of open) {
    const { call, idle, stored, response } = one;
    if (stored !== undefined && call.keys === 'expiring') addAge(`key ${call.key}`, call);
    if (delay !== undefined) continue;
    const limits = limitsOf(one);
    for (const { layer, after } of limits) {
      const [name, [minMs, maxMs]] = [`timeout ${call.key} ${layer}`, boundsOf(after)];
      // An orchestrator logs the failure of a call before it goes on, but not that of an attempt.
      const logMs = isDurable && mayEndCall(one, layer) ? callsWithinMs : 0;
      if (call.isUnlimited !== true) add(name, minMs, maxMs + logMs);
      // The next keepalive reveals a loss.
      else if (idle === 'lost') add(name, 0, maxMs + callsWithinMs + restartsWithinMs);
    }
    const isStored = stored !== undefined && call.keys === 'kept';
    const mayBlock = response === undefined && isUnderWay(one) && !isStored;
    const unlessBlocked = mayBlock ? call : awaitedOf(one, isDurable);
    if (idle === undefined)
      add(`call ${call.key}`, 0, callsWithinMs, unlessBlocked && { unlessBlocked });
    // One timeout stands for the loss of all resends before it.
    if (idle === 'lost' && limits.length === 0)
      add(`resend ${call.key}`, 0, boundsOf(resendAfter)[1]);
    if (typeof idle === 'number') add(`backoff ${call.key}`, ...backoffOf(one, idle));
  }
  for (const [name, { call }] of lateOf(state))
    add(`late ${name}`, 0, callsWithinMs, { unlessBlocked: call });
  for (const { call } of state.late)
    if (call.keys === 'expiring') addAge(`late key ${requestKey(call)}`, call);
  return waits;
}

/**
 * Whether the wait is a sleep of a worker that waits for nothing else. A sleep beside another wait can be all that ends a
 * loop, as with a heartbeat in a race with the work.
 */
export function isIdleSleep(caller: CallerModel, state: CallerState, name: string): boolean {
  const { position, open } = state;
  const actor = actorOf(caller, position.sleeps.find(({ key }) => name === `sleep ${key}`)?.key);
  const waits = [...position.sleeps, ...open.map(({ call }) => call)];
  const own = waits.filter(({ key }) => actorOf(caller, key) === actor);
  return actor.kind === 'worker' && own.length === 1;
}

/** The wait that must be over for the step. */
export function guardOf(from: CallerState, step: CallerStep): string | undefined {
  const { type, key, call } = step;
  if (type === 'wake') return `sleep ${key}`;
  if (type === 'timeout') return `timeout ${key} ${step.timeoutLayer}`;
  if (type === 'ready') return key === undefined ? 'delay' : `backoff ${key}`;
  // A call has only one clock for its key, so with several targets a key may expire at any time.
  if (call?.keys !== 'expiring' || call.policies.some(reroutes)) return undefined;
  if (step.isExpired === true) return `key ${call.key}`;
  const isAbandoned = type === 'late' && from.late !== step.next.late;
  return isAbandoned ? `late key ${requestKey(call)}` : undefined;
}

/** The clocks that start again between two states. There is no step if another caller's step or a crash changes this one. */
export function startsOf(
  caller: CallerModel,
  [from, to]: readonly [CallerState, CallerState],
  step: CallerStep | undefined,
): ReadonlyMap<string, Start> {
  const starts = new Map<string, Start>();
  const isNewRound = step !== undefined && endedRound(caller, from, step) !== undefined;
  const own = step?.call?.key;
  if (from.delay !== to.delay) starts.set('delay', {});
  if (isNewRound) for (const { key } of to.position.sleeps) starts.set(`sleep ${key}`, {});
  for (const { call, route } of to.open) {
    const layer = isNewRound ? 0 : call.key === own ? step?.attemptLayer : undefined;
    if (layer === undefined) continue;
    starts.set(`call ${call.key}`, {});
    for (let at = layer; at < route.length; at++) starts.set(`timeout ${call.key} ${at}`, {});
  }
  const isExecution = ['call', 'execute', 'late'].includes(step?.type ?? '');
  if (step?.isExpired === true) starts.set(`key ${own}`, {});
  if (step?.type === 'lose' && step.key !== undefined)
    starts.set(`resend ${own}`, { from: `call ${own}`, pausedWith: [`call ${own}`] });

  // Equal late requests share the clock of the newest.
  const [lateBefore, noted] = [lateOf(from), new Set<string>()];
  for (const one of from.open) {
    const { call } = one;
    const [name, attempt] = [requestKey(call), `call ${call.key}`];
    const after = to.open.find((other) => other.call.key === call.key);
    const isOwn = call.key === own;
    const isOver = after === undefined || after.idle !== undefined || starts.has(attempt);
    const isUsedUp = isOwn && step?.type !== 'late' && (isExecution || step?.type === 'lose');
    const isResent = isOwn && step?.type === 'resend' && one.idle === undefined;
    if (isResent || (isUnderWay(one) && isOver && !isUsedUp)) {
      const earlier = starts.get(`late ${name}`)?.pausedWith ?? [`late ${name}`];
      const isOnly = !lateBefore.has(name) && earlier.length === 1;
      const isSentNow = isResent && caller.kind === 'workflow';
      starts.set(`late ${name}`, {
        from: isOnly && !isSentNow ? attempt : undefined,
        pausedWith: [...earlier, attempt],
      });
    }
    if (copiesOf(to.late, name) <= copiesOf(from.late, name)) continue;
    const isOnly = copiesOf(from.late, name) === 0 && !noted.has(name);
    const isStoredNow = isOwn && isExecution && step?.isStored !== true && !step?.isFailure;
    noted.add(name);
    starts.set(
      `late key ${name}`,
      isOnly && isStoredNow
        ? {}
        : { from: isOnly ? `key ${call.key}` : undefined, isUnknown: true },
    );
  }
  return starts;
}

/** The time limits that run for a call. */
export function limitsOf({ call, route, idle }: OpenCall) {
  const depth = typeof idle === 'number' ? idle : depthOf(route);
  return call.policies.slice(0, depth).flatMap((policy, layer) => {
    const fallback = route[layer] === 0 ? undefined : replacementOf(policy);
    const after =
      policy.kind === 'timeout'
        ? (policy.options as TimeoutOptions).after
        : fallback?.kind === 'service' && fallback.within;
    return after ? [{ layer, after: after as Distribution }] : [];
  });
}

const mayEndCall = (open: OpenCall, timeoutLayer: number): boolean =>
  passUp(open, timeoutLayer + 1, { error: 'timeout' }).some((next) => 'result' in next);

/** With unlimited attempts or decorrelated jitter the state does not tell the wait, so it can be any up to the cap. */
export function backoffOf({ call, route }: OpenCall, layer: number): readonly [number, number] {
  const { backoff, attempts } = (call.policies[layer] as Policy).options as ResolvedRetryOptions;
  if (!('jitter' in backoff))
    return [0, 'capMs' in backoff ? (backoff.capMs as number) : backoff.ms];
  const retries = (route[layer] as number) - 1;
  const [first, last] = attempts === null ? [0, 1e6] : [retries, retries];
  return [delayAt(backoff, first, 0), delayAt(backoff, last, 1)];
}

const lateOf = ({ open, late }: CallerState): ReadonlyMap<string, LateRequest> =>
  new Map(
    [...open.flatMap((one) => [one, ...one.elsewhere]), ...late]
      .filter(({ copies }) => copies > 0)
      .map((request) => [requestKey(request.call), request]),
  );

const copiesOf = (late: readonly LateRequest[], name: string): number =>
  late.find(({ call }) => requestKey(call) === name)?.copies ?? 0;
