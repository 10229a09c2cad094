/** The transition relation of the call level for one caller. docs/call-level.md states these rules. */

import { fateOf, type Result } from '../../../model/data/call-data.ts';
import type { ResolvedHedgeOptions } from '../../resilience/hedge-machine.ts';
import type { Policy } from '../../resilience/policy.ts';
import { actorOf, type Call, type CallerModel, type CallFaults, type Position } from '../model.ts';
import {
  atTarget,
  awaitedOf,
  currentAttempt,
  eachAttempt,
  eachLateTarget,
  halvesOf,
  isUnderWay,
  ordered,
  withAttempt,
  withEarlierRequests,
  withNextAttempt,
  withoutAttempt,
  withoutSiblings,
} from './attempts.ts';
import {
  type CallerState,
  callerKey,
  type LateRequest,
  type OpenCall,
  openCall,
  type Sibling,
  withCopies,
  withLate,
} from './caller-state.ts';
import { type Ending, endings } from './endings.ts';
import { passUp, rejectionsOf } from './policies.ts';
import {
  callAt,
  choicesAt,
  choosingLayer,
  depthOf,
  hedgeLayer,
  nextCopy,
  replacementOf,
  reroutes,
} from './routes.ts';
import type { CallerStep } from './step.ts';

/** A request that its service can execute now, and the steps for each result. */
export interface Arrival {
  readonly call: Call;
  /** Whether the step matters only if it changes the state of the service. */
  readonly isAbandoned?: boolean;
  steps(result: Result): readonly CallerStep[];
}

export function callerRules(caller: CallerModel, faults: CallFaults) {
  const isDurable = caller.kind === 'workflow';
  const isTimed = faults.durations !== undefined;
  const mayResume = isDurable && (faults.crashes > 0 || faults.failover);
  /** Without a bound on timeouts, a request that can be repeated once can be repeated any number of times. */
  const oneMore = faults.timeouts === Infinity ? Infinity : 1;

  /** Whether a repetition of a request that has no response yet makes a difference. */
  const mayRepeat = ({ keys, isLocal }: Call): boolean =>
    isLocal !== true && (isDurable ? keys !== 'kept' : faults.duplication);
  /**
   * Whether a restart of the orchestrator needs a step for an open call. An idempotent call with only retries and
   * timeouts has one effect however many attempts it makes, and can end in the same ways without the restart.
   */
  const feelsRestart = ({ keys, policies }: Call): boolean =>
    mayResume &&
    (isTimed ||
      keys !== 'kept' ||
      policies.some(({ kind }) => kind !== 'retry' && kind !== 'timeout'));
  const abandon = (late: readonly LateRequest[], open: OpenCall) =>
    open.call.isLocal ? late : withEarlierRequests(late, withoutAttempt(withoutSiblings(open)));

  /** The state at a new position. The calls of `open` that are not open there are abandoned. */
  function enter(
    position: Position,
    open: readonly OpenCall[],
    late: readonly LateRequest[],
    leave = abandon,
  ): CallerState {
    const isOpen = ({ call }: OpenCall) => position.calls.some(({ key }) => key === call.key);
    const left = [...open.filter((one) => !isOpen(one)), ...position.cancelled.map(openCall)];
    const stillLate = left.reduce(leave, late);
    if (caller.kind === 'worker' && position.outcome !== undefined && position !== caller.start)
      return enter(caller.start, [], stillLate);
    const calls = position.calls.map(
      (call) => open.find((one) => one.call.key === call.key) ?? openCall(call),
    );
    return { position, hasEnded: false, open: calls, late: stillLate };
  }

  /**
   * The steps in which the program continues at a position. A worker or handler can abandon calls forever, so a request
   * that then stays under way counts as a timeout.
   */
  function advance(
    step: Omit<CallerStep, 'next'>,
    ...target: [Position, readonly OpenCall[], readonly LateRequest[]]
  ): readonly CallerStep[] {
    const next = enter(...target);
    const { kind, isExecution } = actorOf(caller, step.key);
    if ((kind !== 'worker' && isExecution !== true) || step.cost !== undefined)
      return [{ ...step, next }];
    const withoutRequests = enter(...target, withEarlierRequests);
    if (callerKey(withoutRequests) === callerKey(next)) return [{ ...step, next }];
    return [
      { ...step, next: withoutRequests },
      { ...step, next, cost: 'timeouts' },
    ];
  }

  const withOpen = (state: CallerState, call: OpenCall): CallerState => ({
    ...state,
    open: state.open.map((one) => (one.call.key === call.call.key ? ordered(call) : one)),
  });

  /** The steps in which the policies above `layer` get the result of the current attempt. */
  function conclude(
    state: CallerState,
    open: OpenCall,
    layer: number,
    step: Omit<CallerStep, 'next'> & { readonly result: Result },
  ): readonly CallerStep[] {
    const { call } = open;
    const others = state.open.filter((one) => one.call.key !== call.key);
    return passUp(open, layer, step.result).flatMap((continuation): readonly CallerStep[] => {
      const isApproximate = step.isApproximate === true || continuation.isApproximate === true;
      const isCached = continuation.isCached === true;
      const common = { ...step, call, key: call.key, isApproximate, isCached };
      if ('isDropped' in continuation) {
        const [first, ...siblings] = open.siblings;
        const next = withOpen(state, withAttempt({ ...open, siblings }, first as Sibling));
        return [{ ...common, sequel: 'wait', next }];
      }
      if ('route' in continuation) {
        const next = withOpen(state, withNextAttempt(open, continuation));
        const isRetry = call.policies[continuation.layer]?.kind === 'retry';
        return [
          {
            ...common,
            sequel: isRetry ? 'retry' : 'reroute',
            attemptLayer: continuation.layer,
            next,
          },
        ];
      }
      const { result } = continuation;
      const ended = withoutSiblings(open);
      const doubts = {
        hasDuplication: faults.duplication,
        mayBeResumed: mayResume && !feelsRestart(call),
      };
      const results: readonly Ending[] = isDurable
        ? endings(ended, result, doubts)
        : [{ result, copies: ended.copies }];
      return results.flatMap(({ result: sequel, copies, isFinal, ...approximation }) => {
        const position = state.position.resume(call.key, sequel);
        const late = isFinal ? state.late : withEarlierRequests(state.late, { ...ended, copies });
        return advance({ ...common, sequel, ...approximation }, position, others, late);
      });
    });
  }

  /**
   * The steps in which the service responds to the current attempt. The response is a step of its own only if something
   * can overtake it: another response, a sleep, a restart of the orchestrator, or a declared duration.
   */
  function respond(
    state: CallerState,
    open: OpenCall,
    step: Partial<CallerStep> & { readonly result: Result },
  ): readonly CallerStep[] {
    const { call } = open;
    if (fateOf(step.result) === 'admitted') {
      const next = withOpen(state, { ...open, response: step.result });
      return [{ ...step, type: 'execute', call, key: call.key, next }];
    }
    const atOnce = conclude(state, open, depthOf(open.route), { ...step, type: 'call' });
    // The same local call can follow at once, and is then a new one.
    if (call.isLocal === true) return atOnce.map((one) => ({ ...one, attemptLayer: 0 }));
    const { sleeps, isIndependent = () => state.open.length + sleeps.length === 1 } =
      state.position;
    // A timeout after the effect is one before a late request, unless others can see that the program has gone on.
    const isWatched = state.position.visible !== undefined && !call.isReadOnly;
    const isAlone =
      open.siblings.length === 0 &&
      [...atOnce, ...(isWatched ? expiries(state, open) : [])].every(({ sequel }) =>
        isIndependent(call.key, typeof sequel === 'object' ? sequel : undefined),
      );
    if (isAlone && !isTimed && !feelsRestart(call)) return atOnce;
    const next = withOpen(state, { ...open, response: step.result });
    return [...atOnce, { ...step, type: 'execute', call, key: call.key, next }];
  }

  function executed(open: OpenCall, result: Result): OpenCall {
    const stored = open.call.keys === 'none' ? undefined : result;
    const hasSucceeded = open.hasSucceeded || 'output' in result;
    return withCopies({ ...open, stored, hasSucceeded }, open.copies);
  }

  const isSettled = ({ call, stored }: OpenCall): boolean =>
    stored !== undefined && call.keys === 'kept';

  function arrivals(state: CallerState): readonly Arrival[] {
    const found: Arrival[] = [];
    for (const open of state.open) {
      for (const attempt of eachAttempt(open)) {
        const halves = halvesOf(attempt, isDurable);
        if (halves !== undefined && fateOf(attempt.response) === 'admitted')
          found.push(
            { call: halves.response, steps: (result) => collect(state, attempt, result) },
            { call: halves.withdrawal, steps: () => withdraw(state, attempt, halves.response) },
          );
        if (isSettled(attempt) || !isUnderWay(attempt)) continue;
        const isExpired = attempt.stored !== undefined;
        const steps = (result: Result) =>
          respond(state, executed(attempt, result), { result, isExpired });
        found.push({ call: halves?.request ?? attempt.call, steps });
      }
      for (const target of eachLateTarget(open)) {
        const { call, copies, stored } = target;
        const steps = (result: Result): readonly CallerStep[] => {
          const after = atTarget(executed({ ...target, copies: copies - 1 }, result), open.call);
          const isExpired = stored !== undefined;
          return [{ type: 'late', call, result, isExpired, next: withOpen(state, after) }];
        };
        found.push({ call, steps });
      }
    }
    for (const { call } of state.late) {
      const next = { ...state, late: withLate(state.late, { call, copies: -1 }) };
      found.push({
        call,
        isAbandoned: true,
        steps: (result) => [{ type: 'late', call, result, next }],
      });
    }
    const reset = faults.crashes > 0 ? state.position.crash?.().reset : undefined;
    if (reset !== undefined) found.push({ call: reset, steps: () => [crash(state)] });
    return found;
  }

  /** The steps in which the response of a handler arrives, or turns out to be lost. The crash was the fault then. */
  function collect(state: CallerState, open: OpenCall, result: Result): readonly CallerStep[] {
    const { call, route } = open;
    const unanswered = { ...open, response: undefined };
    const expired = expiries(state, open);
    if (fateOf(result) !== 'lost')
      return [
        ...conclude(state, unanswered, depthOf(route), { type: 'respond', result }),
        ...expired,
      ];
    const step = { call, key: call.key, isLost: true };
    if (isTimed)
      return [{ ...step, type: 'lose', next: withOpen(state, { ...unanswered, idle: 'lost' }) }];
    const resent = withOpen(state, { ...unanswered, isRepeated: true });
    return [
      ...(isDurable ? [{ ...step, type: 'resend', next: resent } as const] : []),
      ...expired.map(({ cost: _, ...free }) => ({ ...free, isLost: true })),
    ];
  }

  /** A call times out without any fault while its handler is at work, and the handler goes on. */
  function withdraw(state: CallerState, open: OpenCall, awaited: Call): readonly CallerStep[] {
    const expired = expiries(state, open);
    if (open.call.isUnlimited === true) return expired;
    return expired.map(({ cost: _, ...free }) => ({ ...free, whileBlocked: true, awaited }));
  }

  const expiries = (state: CallerState, open: OpenCall): readonly CallerStep[] =>
    open.route
      .slice(0, depthOf(open.route))
      .flatMap((_, layer) => [...timeouts(state, open, layer, false)]);

  function crash({ position, open, late }: CallerState): CallerStep {
    const next = enter(position.crash?.().position ?? caller.start, [], open.reduce(abandon, late));
    const [only, other] = open.filter(({ call }) => call.isLocal !== true);
    return { type: 'crash', cost: 'crashes', next, ...(only && !other && { call: only.call }) };
  }

  function* stepsOfAttempt(state: CallerState, open: OpenCall): Generator<CallerStep> {
    const { call, written, route, response, earlier, stored } = open;
    const [depth, choosing] = [depthOf(route), choosingLayer(written, route)];
    if (choosing >= 0) {
      for (const [index, chosen] of choicesAt(written, route, choosing).entries()) {
        const next = withOpen(state, withAttempt(open, { route: chosen }));
        const step = { call: callAt(written, chosen), key: call.key, isApproximate: index > 0 };
        yield { type: 'route', ...step, next };
      }
      for (let layer = 0; layer <= choosing; layer++) yield* rejections(state, open, layer);
      return;
    }
    const isAdmitted = fateOf(response) === 'admitted';
    if (response !== undefined && !isAdmitted)
      yield* conclude(state, open, depth, { type: 'respond', result: response });
    else if (stored !== undefined) yield* respond(state, open, { result: stored, isStored: true });
    for (const [at, result] of earlier.entries()) {
      const accepted = { ...withoutAttempt(open), earlier: earlier.toSpliced(at, 1) };
      const stale = { type: 'respond', result, isStale: true } as const;
      if (fateOf(result) !== 'admitted') yield* conclude(state, accepted, depth, stale);
      else {
        const next = withOpen(state, { ...accepted, response: result });
        yield { ...stale, call, key: call.key, next };
      }
    }
    const isPending = response === undefined && !isSettled(open);
    for (const { error, isApproximate } of isPending ? call.service.failures : [])
      yield* respond(state, open, { result: { error }, isFailure: true, isApproximate });
    for (let layer = 0; layer < depth; layer++) {
      yield* rejections(state, open, layer);
      if (!isAdmitted) yield* timeouts(state, open, layer, isPending);
    }
    yield* hedges(state, open, isPending);
    if ((response !== undefined && !isAdmitted) || !mayRepeat(call)) return;
    const isRepeated = open.isRepeated || (isDurable && call.executesDuplicates);
    const repeated = withCopies({ ...open, isRepeated }, open.copies + oneMore);
    if (repeated.copies !== open.copies || isRepeated !== open.isRepeated)
      yield { type: 'resend', call, cost: 'timeouts', next: withOpen(state, repeated) };
  }

  function* rejections(state: CallerState, open: OpenCall, layer: number): Generator<CallerStep> {
    const { call, route, response } = open;
    const isUnsent = response === undefined && route.slice(layer).every((n) => n === 0);
    if (!isUnsent || (open.hedges > 0 && layer <= hedgeLayer(call))) return;
    for (const error of rejectionsOf(call.policies[layer] as Policy))
      yield* conclude(state, open, layer, {
        type: 'reject',
        result: { error },
        isApproximate: true,
      });
  }

  function* timeouts(state: CallerState, open: OpenCall, layer: number, isPending: boolean) {
    const policy = open.call.policies[layer] as Policy;
    const fallback = open.route[layer] === 0 ? undefined : replacementOf(policy);
    if (policy.kind !== 'timeout' && !(fallback?.kind === 'service' && fallback.within !== null))
      return;
    const timeout = { type: 'timeout', result: { error: 'timeout' }, timeoutLayer: layer } as const;
    const timedOut = { ...open, hasTimedOut: isDurable };
    // A request that waits at its service times out without any fault, and is cancelled there.
    const cancelled = layer < hedgeLayer(open.call) ? { ...timedOut, siblings: [] } : timedOut;
    if (isPending && open.call.isUnlimited !== true)
      yield* conclude(state, cancelled, layer + 1, { ...timeout, whileBlocked: true });
    yield* conclude(state, withoutAttempt(timedOut), layer + 1, { ...timeout, cost: 'timeouts' });
  }

  /** The timer of a hedge is like a timeout, but its attempt goes on. */
  function* hedges(state: CallerState, open: OpenCall, isPending: boolean): Generator<CallerStep> {
    const { call, written, siblings } = open;
    const route = nextCopy(written, open.route, open.hedges);
    if (route === undefined) return;
    const layer = hedgeLayer(call);
    const { after, budget } = (call.policies[layer] as Policy).options as ResolvedHedgeOptions;
    const hedged = { ...open, siblings: [...siblings, currentAttempt(open)] };
    const next = withOpen(state, withNextAttempt(hedged, { route, layer }));
    const isApproximate = budget !== undefined || 'percentile' in after;
    const step = { type: 'hedge', call, key: call.key, isApproximate, next } as const;
    if (isPending) yield { ...step, whileBlocked: true };
    const awaited = awaitedOf(open, isDurable);
    if (awaited !== undefined) yield { ...step, whileBlocked: true, awaited };
    yield { ...step, cost: 'timeouts' };
  }

  /** The steps that leave the services unchanged. */
  function* localSteps(state: CallerState): Generator<CallerStep> {
    const { position, open, late, hasEnded } = state;
    if (hasEnded) return;
    if (position.outcome !== undefined && caller.kind !== 'worker')
      yield { type: 'end', next: { ...state, hasEnded: true } };
    for (const { key } of position.sleeps)
      yield* advance({ type: 'wake', key }, position.resume(key, { output: null }), open, late);
    for (const one of open.flatMap(eachAttempt)) yield* stepsOfAttempt(state, one);
    if (position.cancel !== undefined)
      yield { type: 'cancel', next: enter(position.cancel(), open, late) };
    if (isDurable || caller.kind === 'flow' || faults.crashes === 0) return;
    if (position.crash?.().reset === undefined) yield crash(state);
  }

  /** The losses of late requests. Only a property that asks what is still possible needs them. */
  function* losses(state: CallerState): Generator<CallerStep> {
    for (const open of state.open)
      for (const target of eachLateTarget(open)) {
        const after = atTarget({ ...target, copies: target.copies - 1 }, open.call);
        yield { type: 'lose', call: target.call, next: withOpen(state, after) };
      }
    for (const { call } of state.late)
      yield {
        type: 'lose',
        call,
        next: { ...state, late: withLate(state.late, { call, copies: -1 }) },
      };
  }

  /** The state after a restart of the orchestrator, which forgets attempts and responses, and sends each call again. */
  function afterRestart(state: CallerState): CallerState {
    const resume = (open: OpenCall): OpenCall => {
      const responses = [open, ...open.siblings].flatMap(({ response }) => response ?? []);
      const isStored = isSettled(open) && !open.call.policies.some(reroutes);
      const left = withoutAttempt(withoutSiblings(open));
      return {
        ...withAttempt(left, { route: open.route.map(() => 0) }),
        earlier: isStored ? [] : responses.length > 0 ? responses : open.earlier,
        hedges: 0,
        hasTimedOut: false,
        isRepeated: false,
        isResumed: true,
      };
    };
    return {
      ...state,
      open: state.open.map((one) => (feelsRestart(one.call) ? resume(one) : one)),
    };
  }

  const initial = enter(caller.start, [], []);
  return { initial, arrivals, localSteps, losses, afterRestart, mayRepeat };
}
