/**
 * The state of a circuit breaker, from its real machine. One that has too many states is only counted: once it has seen
 * enough failures, it may reject any call. So is an orchestrator's once two calls overlap or one is abandoned.
 */
import type { ResolvedBreakerOptions } from '../../resilience/breaker-machine.ts';
import { includesError } from '../../resilience/validation.ts';
import { exceedsThreshold, readsClock, type Window } from '../../resilience/window.ts';
import { bulkheadAbove } from '../semantics/policies.ts';
import { byOption, reroutes } from '../semantics/routes.ts';
import {
  type CallEvent,
  durationOf,
  type GateRules,
  type GateSetting,
  machineOf,
  type Outcomes,
} from './gate.ts';

interface State {
  /** The number of the machine's state, or null if only the counts are known. */
  readonly machine: number | null;
  /** Upper bounds on the results in a breaker's window, up to the number that it needs. */
  readonly total: number;
  readonly failed: number;
  readonly inFlight: number;
}

/** A window of n results has 2^n states. */
const maxWindowSize = 10;

export function breakerRules(setting: GateSetting): GateRules<State> {
  const { policy, layer, stack, isLogged } = setting;
  const breaker = policy.options as ResolvedBreakerOptions;
  // A bulkhead awaits the result of a cancelled call, which passes the breaker in no step of the call level.
  const bulkheadLayer = bulkheadAbove(stack, layer);
  const isLarge = hasManyStates(breaker.window) || typeof breaker.open === 'function';
  const machine = machineOf(policy);

  function receive(state: State, event: CallEvent): Outcomes<State> {
    const isUnsure =
      (event.cancelledAt ?? Infinity) < bulkheadLayer ||
      (isLogged && (event.type === 'call' ? state.inFlight > 0 : event.cancelledAt === -1));
    const counts =
      isLogged || isLarge || bulkheadLayer >= 0 ? counted(breaker, state, event, isUnsure) : state;
    if (state.machine === null || isUnsure) {
      const next = { ...counts, machine: null };
      if (event.type !== 'call') return [[next]];
      // Only a request to another target can show a rejection before the results that caused it are logged.
      const unlogged = isLogged && stack.some(reroutes) ? state.inFlight : 0;
      if (!mayBeOpen(breaker, state, unlogged)) return [[next, 'admitted']];
      setting.onInexact();
      return [
        [next, 'admitted'],
        [{ ...state, machine: null }, 'perhaps refused'],
      ];
    }
    const { next, sent } = machine.step(state.machine, event);
    if (event.type !== 'call') return [[{ ...counts, machine: next }]];
    return [
      sent?.type === 'failed' ? [state, 'refused'] : [{ ...counts, machine: next }, 'admitted'],
    ];
  }

  const timers = (state: State) =>
    (state.machine === null ? [] : machine.timers(state.machine))
      .filter(({ delay }) => delay !== 'probe' || breaker.probe !== null)
      .map(({ delay, distribution, fire }) => ({
        text: delay === 'open' ? 'becomes half-open' : 'gives up on its probe',
        after: durationOf(distribution, setting),
        next: { ...state, machine: fire() },
      }));

  const initial = { machine: isLarge ? null : machine.start(), total: 0, failed: 0, inFlight: 0 };
  return { initial, receive, timers };
}

export const hasManyStates = (window: Window): boolean =>
  readsClock(window) || (window.kind === 'count' && window.size > maxWindowSize);

/** The fewest results that reach the threshold. */
export const neededBy = ({ window }: { readonly window: Window }): number =>
  window.kind === 'consecutive' ? window.failures : (window.minimum ?? 1);

/** With `isUnsure`, a cancelled call may have failed. */
function counted(
  breaker: ResolvedBreakerOptions,
  state: State,
  { type, error }: CallEvent,
  isUnsure: boolean,
): State {
  if (type === 'call') return { ...state, inFlight: state.inFlight + 1 };
  const isFailure =
    isUnsure || (error !== undefined && byOption(() => includesError(breaker.on, error)));
  const isResult = isFailure || (type === 'reply' && breaker.window.kind !== 'consecutive');
  return {
    ...state,
    total: Math.min(state.total + Number(isResult), neededBy(breaker)),
    failed: Math.min(state.failed + Number(isFailure), neededBy(breaker)),
    inFlight: state.inFlight - 1,
  };
}

/** The worst window is the smallest that counts, with all failures in it. Any call may have been slow. */
function mayBeOpen(breaker: ResolvedBreakerOptions, state: State, unlogged: number): boolean {
  const total = Math.min(state.total + unlogged, neededBy(breaker));
  const worst = { total, failed: state.failed + unlogged, slow: total };
  return exceedsThreshold(breaker.window, [worst], breaker.above);
}
