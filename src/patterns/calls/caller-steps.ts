/** The transition relation of the call level for one caller. docs/call-level.md states these rules. */

import type { Result } from './call-data.ts';
import {
  type CallerState,
  callerKey,
  type LateRequest,
  type OpenCall,
  openCall,
  withCopies,
  withLate,
  withoutAttempt,
} from './caller-state.ts';
import { endings } from './endings.ts';
import type { Call, CallerModel, CallFaults, Position } from './model.ts';
import { passUp, rejectionsOf } from './policies.ts';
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
  const mayResume = isDurable && (faults.crashes > 0 || faults.failover);
  /** Without a bound on timeouts, a request that can be repeated once can be repeated any number of times. */
  const oneMore = faults.timeouts === Infinity ? Infinity : 1;

  /** Whether a repetition of a request that has no response yet makes a difference. */
  const mayRepeat = ({ keys }: Call): boolean => (isDurable ? keys !== 'kept' : faults.duplication);
  /**
   * Whether a restart of the orchestrator needs a step for an open call. An idempotent call with only retries and
   * timeouts has one effect however many attempts it makes, and can end in the same ways without the restart.
   */
  const feelsRestart = ({ keys, policies }: Call): boolean =>
    mayResume &&
    (keys !== 'kept' || policies.some(({ kind }) => kind !== 'retry' && kind !== 'timeout'));
  const abandon = (late: readonly LateRequest[], open: OpenCall) =>
    withLate(late, withoutAttempt(open));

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
   * The steps in which the program continues at a position. A worker can abandon calls forever, so a request that then
   * stays under way counts as a timeout.
   */
  function advance(
    step: Omit<CallerStep, 'next'>,
    ...target: [Position, readonly OpenCall[], readonly LateRequest[]]
  ): readonly CallerStep[] {
    const next = enter(...target);
    if (caller.kind !== 'worker' || step.cost !== undefined) return [{ ...step, next }];
    const withoutRequests = enter(...target, withLate);
    if (callerKey(withoutRequests) === callerKey(next)) return [{ ...step, next }];
    return [
      { ...step, next: withoutRequests },
      { ...step, next, cost: 'timeouts' },
    ];
  }

  const withOpen = (state: CallerState, call: OpenCall): CallerState => ({
    ...state,
    open: state.open.map((one) => (one.call.key === call.call.key ? call : one)),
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
    return passUp(call, open.retries, layer, step.result).flatMap((continuation) => {
      const isApproximate = step.isApproximate === true || continuation.isApproximate === true;
      const common = { ...step, call, key: call.key, isApproximate };
      if ('retries' in continuation) {
        const retried = { ...open, response: undefined, retries: continuation.retries };
        return [{ ...common, sequel: 'retry', next: withOpen(state, retried) }];
      }
      const { result } = continuation;
      const doubts = {
        hasDuplication: faults.duplication,
        mayBeResumed: mayResume && !feelsRestart(call),
      };
      const results = isDurable ? endings(open, result, doubts) : [{ result, copies: open.copies }];
      return results.flatMap(({ result: sequel, copies, ...approximation }) => {
        const position = state.position.resume(call.key, sequel);
        const late = withLate(state.late, { call, copies });
        return advance({ ...common, sequel, ...approximation }, position, others, late);
      });
    });
  }

  /**
   * The steps in which the service responds to the current attempt. The response is a step of its own only if something
   * can overtake it: another response, a sleep, or a restart of the orchestrator.
   */
  function respond(
    state: CallerState,
    open: OpenCall,
    step: Partial<CallerStep> & { readonly result: Result },
  ): readonly CallerStep[] {
    const { call } = open;
    const atOnce = conclude(state, open, call.policies.length, { ...step, type: 'call' });
    const isAlone = state.open.length + state.position.sleeps.length === 1;
    if (isAlone && !feelsRestart(call)) return atOnce;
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
      if (isSettled(open)) continue;
      const { call } = open;
      const isExpired = open.stored !== undefined;
      const current = (result: Result) =>
        respond(state, executed(open, result), { result, isExpired });
      if (open.response === undefined) found.push({ call, steps: current });
      if (open.copies === 0) continue;
      const earlier = (result: Result): readonly CallerStep[] => {
        const next = withOpen(state, executed({ ...open, copies: open.copies - 1 }, result));
        return [{ type: 'late', call, result, isExpired, next }];
      };
      found.push({ call, steps: earlier });
    }
    for (const { call } of state.late) {
      const next = { ...state, late: withLate(state.late, { call, copies: -1 }) };
      found.push({
        call,
        isAbandoned: true,
        steps: (result) => [{ type: 'late', call, result, next }],
      });
    }
    return found;
  }

  function* stepsOfCall(state: CallerState, open: OpenCall): Generator<CallerStep> {
    const { call, response, earlier, stored } = open;
    const { policies, service } = call;
    if (response !== undefined)
      yield* conclude(state, open, policies.length, { type: 'respond', result: response });
    else if (stored !== undefined) yield* respond(state, open, { result: stored, isStored: true });
    if (earlier !== undefined) {
      const step = { type: 'respond', result: earlier, isStale: true } as const;
      yield* conclude(
        state,
        { ...withoutAttempt(open), earlier: undefined },
        policies.length,
        step,
      );
    }
    const isPending = response === undefined && !isSettled(open);
    for (const { error, isApproximate } of isPending ? service.failures : [])
      yield* respond(state, open, { result: { error }, isFailure: true, isApproximate });
    for (const [layer, policy] of policies.entries()) {
      const isUnsent = response === undefined && open.retries.slice(layer).every((n) => n === 0);
      for (const error of isUnsent ? rejectionsOf(policy) : [])
        yield* conclude(state, open, layer, {
          type: 'reject',
          result: { error },
          isApproximate: true,
        });
      if (policy.kind !== 'timeout') continue;
      const timeout = { type: 'timeout', result: { error: 'timeout' } } as const;
      const timedOut = { ...open, hasTimedOut: isDurable };
      // A request that waits at its service times out without any fault, and is cancelled there.
      if (isPending) yield* conclude(state, timedOut, layer, { ...timeout, whileBlocked: true });
      yield* conclude(state, withoutAttempt(timedOut), layer, { ...timeout, cost: 'timeouts' });
    }
    if (response !== undefined || !mayRepeat(call)) return;
    const isRepeated = isDurable && call.executesDuplicates;
    const repeated = withCopies({ ...open, isRepeated }, open.copies + oneMore);
    if (repeated.copies !== open.copies || isRepeated !== open.isRepeated)
      yield { type: 'resend', call, cost: 'timeouts', next: withOpen(state, repeated) };
  }

  /** The steps that leave the services unchanged. */
  function* localSteps(state: CallerState): Generator<CallerStep> {
    const { position, open, late, hasEnded } = state;
    if (hasEnded) return;
    if (position.outcome !== undefined && caller.kind !== 'worker')
      yield { type: 'end', next: { ...state, hasEnded: true } };
    for (const { key } of position.sleeps)
      yield* advance({ type: 'wake', key }, position.resume(key, { output: null }), open, late);
    for (const one of open) yield* stepsOfCall(state, one);
    if (position.cancel !== undefined)
      yield { type: 'cancel', next: enter(position.cancel(), open, late) };
    if (isDurable || caller.kind === 'flow' || faults.crashes === 0) return;
    const next = enter(caller.start, [], open.reduce(abandon, late));
    yield {
      type: 'crash',
      cost: 'crashes',
      next,
      ...(open.length === 1 && { call: open[0]?.call as Call }),
    };
  }

  /** The losses of late requests. Only a property that asks what is still possible needs them. */
  function* losses(state: CallerState): Generator<CallerStep> {
    for (const open of state.open)
      if (open.copies > 0)
        yield {
          type: 'lose',
          call: open.call,
          next: withOpen(state, { ...open, copies: open.copies - 1 }),
        };
    for (const { call } of state.late)
      yield {
        type: 'lose',
        call,
        next: { ...state, late: withLate(state.late, { call, copies: -1 }) },
      };
  }

  /** The state after a restart of the orchestrator, which forgets attempts and responses, and sends each call again. */
  function afterRestart(state: CallerState): CallerState {
    const resume = (open: OpenCall): OpenCall => ({
      ...withoutAttempt(open),
      earlier: isSettled(open) ? undefined : (open.response ?? open.earlier),
      retries: open.retries.map(() => 0),
      hasTimedOut: false,
      isRepeated: false,
      isResumed: true,
    });
    return {
      ...state,
      open: state.open.map((one) => (feelsRestart(one.call) ? resume(one) : one)),
    };
  }

  const initial = enter(caller.start, [], []);
  return { initial, arrivals, localSteps, losses, afterRestart, mayRepeat };
}
