/**
 * The state of all breakers and rate limits, as one service that no property sees. It runs their real machines. A breaker
 * whose machine has too many states is only counted: once it has seen enough failures, it may reject any call.
 * `policy-state.integration.test.ts` compares with the message level.
 */
import { Interner } from '../../checker/rows/interner.ts';
import type { Distribution } from '../../model/data/distribution.ts';
import { send } from '../../model/machine/effects.ts';
import {
  createStepper,
  type LocalStep,
  type ProcessState,
} from '../../model/machine/local-step.ts';
import { boundsOf } from '../../model/system/ticks.ts';
import type { ResolvedBreakerOptions } from '../resilience/breaker-machine.ts';
import type { Place, Policy } from '../resilience/policy.ts';
import type { ResolvedRetryOptions } from '../resilience/retry-machine.ts';
import type { TimeoutOptions } from '../resilience/timeout.ts';
import { includesError } from '../resilience/validation.ts';
import { exceedsThreshold, readsClock } from '../resilience/window.ts';
import type { CallFaults, Gate, ServiceModel } from './model.ts';
import { dataKey } from './semantics/caller-state.ts';
import { bulkheadAbove, rejectionsOf } from './semantics/policies.ts';
import { byOption, reroutes } from './semantics/routes.ts';

/** The node of workflows is ''. */
export type PolicyEvent = CallEvent | { readonly type: 'crash'; readonly node: string };

interface CallEvent {
  readonly type: 'call' | 'reply' | 'failed' | 'cancel';
  /** The name of the gate. */
  readonly name: string;
  readonly key: string;
  readonly error?: string;
  /** The layer of the timeout that cancels the call, or -1 if the program does. */
  readonly cancelledAt?: number;
}

export type Admission = 'admitted' | 'refused' | 'perhaps refused';

interface State {
  /** The number of the machine's state, or null if only the counts are known. */
  readonly machine: number | null;
  /** Upper bounds on the results in a breaker's window, up to the number that it needs. */
  readonly total: number;
  readonly failed: number;
  readonly inFlight: number;
}

/** By the name of the gate. An initial state is left out. */
type States = Readonly<Record<string, State>>;

type Setting = Pick<CallFaults, 'durations' | 'failover'>;

/** A window of n results has 2^n states. */
const maxWindowSize = 10;

const timerTexts: Readonly<Record<string, string>> = {
  refill: 'is refilled',
  open: 'becomes half-open',
  probe: 'gives up on its probe',
};

/** Whether the steps of the call level tell when each call enters and leaves this policy, and with which result. */
export function canHaveState(policy: Policy, layer: number, stack: readonly Policy[]): boolean {
  const hidesCalls = (other: Policy, at: number) =>
    other.kind === 'hedge' ||
    (other.options as ResolvedRetryOptions).totalTime !== undefined ||
    (at <= layer && rejectionsOf(other).length > 1);
  const hidesResults = ({ kind, options }: Policy, at: number) =>
    at < layer ? (options as TimeoutOptions).cancelLosers === false : kind === 'fallback';
  if (stack.some(hidesCalls)) return false;
  return (
    policy.kind === 'rate-limit' || (policy.kind === 'circuit-breaker' && !stack.some(hidesResults))
  );
}

export type PolicyState = ReturnType<typeof policyState>;

export function policyState(setting: Setting) {
  const instances = new Map<string, ReturnType<typeof instanceOf>>();
  const named = (name: string) => instances.get(name) as ReturnType<typeof instanceOf>;
  const refusing = new Set<string>();

  const withState = (states: States, name: string, state: State): States =>
    Object.fromEntries(
      Object.entries({ ...states, [name]: state })
        .filter(([key, one]) => dataKey(one) !== dataKey(named(key).initial))
        .sort(([a], [b]) => (a < b ? -1 : 1)),
    );

  function outcomesOf(states: States, event: PolicyEvent) {
    if (event.type === 'crash') {
      const others = Object.entries(states).filter(([name]) => named(name).node !== event.node);
      return [{ state: Object.fromEntries(others), result: { output: null } }];
    }
    const { initial, receive } = named(event.name);
    return receive(states[event.name] ?? initial, event).map(([next, output = null]) => {
      if (output !== null && output !== 'admitted') refusing.add(event.name);
      return { state: withState(states, event.name, next), result: { output } };
    });
  }

  const timers = (states: unknown) =>
    Object.entries(states as States).flatMap(([name, state]) =>
      named(name)
        .timers(state)
        .map(({ text, after, next }) => ({
          name: `${name} ${text}`,
          after,
          state: withState(states as States, name, next),
        })),
    );

  const service: ServiceModel = {
    id: 'the policies',
    initial: {},
    isOfPolicies: true,
    failures: [],
    execute: (state, events) =>
      (events as readonly PolicyEvent[]).reduce<ReturnType<ServiceModel['execute']>>(
        (before, event) => before.flatMap((one) => outcomesOf(one.state as States, event)),
        [{ state, result: { output: null } }],
      ),
    timers,
    timerDurations: timers,
    visible: () => null,
  };

  /** The calls of a node through one stack share its policies. Each of several orchestrators would have its own. */
  function gatesOf(node: string, stackName: string, stack: readonly Policy[]): readonly Gate[] {
    return stack.flatMap((policy, layer) => {
      if (!canHaveState(policy, layer, stack) || (node === '' && setting.failover)) return [];
      const isFirst = stack.findIndex(({ kind }) => kind === policy.kind) === layer;
      const kind = policy.kind.replace('-', ' ') + (isFirst ? '' : ` (policy ${layer + 1})`);
      const name = `the ${kind} of ${node || 'the orchestrator'} for ${stackName}`;
      if (!instances.has(name)) instances.set(name, instanceOf(policy, node, stack, setting));
      return { name, layer, policy, service };
    });
  }

  /** The breakers that have rejected no call in any search so far, each with the results that it needs to open. */
  const idleBreakers = () =>
    [...instances].flatMap(([name, { breaker }]) =>
      breaker && !refusing.has(name) ? { name, results: neededBy(breaker) } : [],
    );

  return { service, gatesOf, idleBreakers };
}

/**
 * One policy on one node. An orchestrator's breaker sees a result before that is logged, which is a single step here. So
 * its timers can be off by the time of a call, and it is only counted once two calls overlap or one is abandoned.
 */
function instanceOf(
  policy: Policy,
  node: string,
  stack: readonly Policy[],
  { durations }: Setting,
) {
  const breaker =
    policy.kind === 'circuit-breaker' ? (policy.options as ResolvedBreakerOptions) : undefined;
  const isLogged = breaker !== undefined && node === '';
  // A bulkhead awaits the result of a cancelled call, which passes the breaker in no step of the call level.
  const bulkheadLayer = breaker ? bulkheadAbove(stack, stack.lastIndexOf(policy)) : -1;
  const isLarge = breaker !== undefined && hasManyStates(breaker);
  const place = {
    name: policy.kind,
    family: String,
    below: (message) => send('below', message),
  } as Partial<Place>;
  const stepper = createStepper(policy.parts(place as Place).process, policy.kind);
  const machines = new Interner<ProcessState>();
  const numberOf = ({ state }: LocalStep): number =>
    machines.of(dataKey([state.snapshot.value, state.snapshot.context]), state);
  const step = (machine: number, event: CallEvent) =>
    stepper.step(
      machines.all[machine] as ProcessState,
      { ...event, service: 'below', from: 'above' } as CallEvent,
    );

  function receive(state: State, event: CallEvent): readonly (readonly [State, Admission?])[] {
    const isUnsure =
      (event.cancelledAt ?? Infinity) < bulkheadLayer ||
      (isLogged && (event.type === 'call' ? state.inFlight > 0 : event.cancelledAt === -1));
    const counts =
      breaker && (isLogged || isLarge || bulkheadLayer >= 0)
        ? counted(breaker, state, event, isUnsure)
        : state;
    if (state.machine === null || isUnsure) {
      const next = { ...counts, machine: null };
      if (event.type !== 'call') return [[next]];
      // Only a request to another target can show a rejection before the results that caused it are logged.
      const unlogged = isLogged && stack.some(reroutes) ? state.inFlight : 0;
      const refused = [{ ...state, machine: null }, 'perhaps refused'] as const;
      return [
        [next, 'admitted'],
        ...(breaker && mayBeOpen(breaker, state, unlogged) ? [refused] : []),
      ];
    }
    const taken = step(state.machine, event);
    const machine = numberOf(taken);
    if (event.type !== 'call') return [[{ ...counts, machine }]];
    if (taken.effects.some((one) => one.type === 'send' && one.message.type === 'failed'))
      return [[state, 'refused']];
    // A rate limit only passes a result on, so it need not remember the call.
    return [
      [
        {
          ...counts,
          machine: breaker ? machine : numberOf(step(machine, { ...event, type: 'cancel' })),
        },
        'admitted',
      ],
    ];
  }

  function timers(state: State) {
    const running = machines.all[state.machine ?? -1];
    // The pause of a process also holds the timers of its policies.
    const pauseMs = durations?.pauses ? Infinity : 0;
    const logMs = isLogged ? pauseMs + (durations?.callsWithinMs ?? 0) : 0;
    return (running?.timers ?? []).flatMap((timer) => {
      if (timer.delay === 'probe' && breaker?.probe === null) return [];
      const [minMs, maxMs] = boundsOf(timer.distribution);
      const after: Distribution = {
        kind: 'uniform',
        minMs: Math.max(0, minMs - logMs),
        maxMs: maxMs + logMs + pauseMs,
      };
      const machine = numberOf(stepper.fire(running as ProcessState, timer, timer.event));
      return { text: timerTexts[timer.delay], after, next: { ...state, machine } };
    });
  }

  const machine = isLarge ? null : numberOf(stepper.start(undefined));
  const initial: State = { machine, total: 0, failed: 0, inFlight: 0 };
  return { node, breaker, initial, receive, timers };
}

const hasManyStates = ({ window, open }: ResolvedBreakerOptions): boolean =>
  readsClock(window) ||
  typeof open === 'function' ||
  (window.kind === 'count' && window.size > maxWindowSize);

const neededBy = ({ window }: ResolvedBreakerOptions): number =>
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
