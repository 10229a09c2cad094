/** Decides whether a run of a design lies within the bounds of a check, with its faults and durations. */

import type { CheckResult } from '../../checker/check-contract.ts';
import type { Executed } from '../../model/node/node.ts';
import type { Fire } from '../../model/relation/decision.ts';
import { apply, initialState } from '../../model/relation/relation.ts';
import { viewOf } from '../../model/relation/state-view.ts';
import type { RunFile } from '../../model/relation/trace.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { State } from '../../model/system/state.ts';
import type {
  BoundsMonitor,
  RunBounds,
  RunStep,
} from '../../patterns/calls/replay/bounds-monitor.ts';
import { startsOf } from '../calls/durations.ts';
import { isOrchestrator, type Parts } from '../design.ts';
import { stateOf } from '../messages/registry.ts';
import { Attempts, hasMark } from './attempts.ts';
import { nodeOf, requestsOf } from './requests.ts';
import { deadlineOf, isArmed, isDeclared, isFirstStart, type TimerDeadline } from './timers.ts';

/** How the run exceeds the bounds, as a clause. Undefined if it lies within them. */
export function excessOf(
  instance: Instance,
  parts: Parts,
  bounds: RunBounds,
  run: RunFile['decisions'],
  network: { readonly copies?: number } = {},
): string | undefined {
  let monitor = boundsMonitor(instance, parts, bounds).offSchedule();
  let before = initialState(instance, network).state;
  for (const { decision, atUs } of run) {
    if (bounds.constraint?.(viewOf(instance, before)) === false) return 'it leaves the constraint';
    const { state, effects } = apply(instance, before, decision, network);
    monitor = monitor.after({ decision, atUs, before, after: state, effects });
    before = state;
  }
  return monitor.excess;
}

/** The bounds that are printed with a result. */
export const printedBounds = ({ scope, calls }: CheckResult): RunBounds => ({
  timeouts: calls?.timeouts ?? Infinity,
  crashes: scope?.crashes ?? 0,
  durations: calls?.durations && {
    ...calls.durations,
    startsWithinMs: startsOf(calls.durations.startsWithinMs),
  },
});

/** What a monitor knows of the run so far. A step changes a copy. */
interface Past {
  readonly attempts: Attempts;
  readonly timers: Map<string, TimerDeadline>;
  /** The time by which each node that is down must restart. */
  readonly restarts: Map<string, number>;
  nowUs: number;
  isOnSchedule: boolean;
  crashes: number;
  /** Whether an orchestrator leads, and none has crashed since it took over. */
  hasLeader: boolean;
  /** The delays that only a pause allows. */
  stalls: readonly string[];
  /** What no bound allows. */
  breach?: string;
  lateTimer?: Fire | undefined;
}

export function boundsMonitor(instance: Instance, parts: Parts, bounds: RunBounds): BoundsMonitor {
  const { durations } = bounds;
  const requests = requestsOf(instance, parts);
  const hasElections = (parts.parameters.engine ?? 'central') !== 'central';

  function passTime(past: Past, { decision, before, isPlanned }: RunStep, toUs: number): void {
    // The zones assume that an election takes no more time than a restart.
    const isElection =
      hasElections && decision.type === 'fire' && !past.timers.has(keyOf(decision));
    past.isOnSchedule &&= isPlanned === true || isElection;
    const withinMs = past.isOnSchedule ? Infinity : (durations?.callsWithinMs ?? Infinity);
    const stalls = new Map<string, string>();
    for (const callee of past.attempts.advance(before, toUs, 1000 * withinMs))
      stalls.set(callee, slowCall(callee));
    const passed = [...past.timers.values()].filter(({ atUs }) => atUs < toUs);
    for (const { fire, isOfPolicy } of passed.sort((a, b) => a.atUs - b.atUs)) {
      past.timers.delete(keyOf(fire));
      if ((past.isOnSchedule && !isOfPolicy) || !isArmed(instance, before, fire)) continue;
      const node = nodeOf(fire.process);
      if (!stalls.has(node)) stalls.set(node, `${node} takes longer than declared`);
      if (isOfPolicy) past.lateTimer ??= fire;
    }
    for (const [node, byUs] of past.isOnSchedule ? [] : past.restarts)
      if (past.nowUs <= byUs && byUs < toUs)
        stalls.set(node, `${node} is down for longer than restartsWithinMs`);
    past.stalls = [...past.stalls, ...stalls.values()];
    past.nowUs = toUs;
  }

  function crash(past: Past, node: string): void {
    const upByUs = durations && past.nowUs + 1000 * durations.restartsWithinMs;
    past.attempts.crash(node, durations?.pauses ? Infinity : upByUs);
    past.hasLeader &&= !isOrchestrator(parts, node);
    if (upByUs === undefined) return;
    past.restarts.set(node, upByUs);
    if (requests.isService(node)) past.breach ??= `the service ${node} crashes`;
  }

  function restart(past: Past, node: string, before: State): void {
    const service = parts.services[node];
    if (
      service?.recovery?.isLikeTimers(stateOf(service, viewOf(instance, before)) as never) === false
    )
      past.breach ??= `a crash of ${node} ends a session or a statement`;
    const { restartsAfterMs = 0, restartsWithinMs = 0 } = durations ?? {};
    const earliestUs = (past.restarts.get(node) ?? 0) - 1000 * (restartsWithinMs - restartsAfterMs);
    if (!past.isOnSchedule && past.nowUs < earliestUs)
      past.breach ??= `${node} is down for less than restartsAfterMs`;
    past.restarts.delete(node);
  }

  function arm({ timers, nowUs }: Past, effects: readonly Executed[], state: State): void {
    if (durations === undefined) return;
    for (const effect of effects)
      if (effect.type === 'cancel') timers.delete(keyOf(effect));
      else if (effect.type === 'arm' && isDeclared(effect.process, effect.timer)) {
        const deadline = deadlineOf(
          effect.process,
          effect.timer,
          nowUs,
          durations.callsWithinMs,
          isOrchestrator(parts, nodeOf(effect.process)),
        );
        const { startsWithinMs = 0 } = durations;
        const isFree = startsWithinMs > 0 && isFirstStart(instance, state, effect.process);
        const atUs = isFree ? 1000 * startsWithinMs : deadline.atUs;
        timers.set(keyOf(deadline.fire), { ...deadline, atUs });
      }
  }

  /** Whether the times of a process depend on when this step is taken, even if it takes no time. */
  const shiftsProcess = ({ decision, before }: RunStep): boolean =>
    durations !== undefined &&
    (decision.type === 'crash' ||
      decision.type === 'restart' ||
      (decision.type === 'fire' && isFirstStart(instance, before, decision.process)));

  function take(past: Past, step: RunStep): void {
    const { decision, effects, before, after, atUs = 0 } = step;
    if (step.isPlanned !== true && shiftsProcess(step)) past.isOnSchedule = false;
    if (atUs > past.nowUs) passTime(past, step, atUs);
    const overdue = decision.type === 'deliver' && past.attempts.overdueAt(decision);
    if (overdue) past.stalls = [...past.stalls, slowCall(overdue)];
    if (decision.type === 'restart') restart(past, decision.node, before);
    if (durations?.pauses === 0)
      past.attempts.countLostPermits(step, 1000 * durations.callsWithinMs);
    past.attempts.take(step);
    arm(past, effects, after);
    past.crashes = after.faults.crashes;
    for (const { id, index } of instance.nodes)
      if (before.nodes[index]?.up && !after.nodes[index]?.up) crash(past, id);
    if (!hasMark(effects, 'took-over')) return;
    if (past.hasLeader) past.attempts.timeouts++;
    past.hasLeader = true;
    if (durations && !past.isOnSchedule)
      past.breach ??= 'an election may have taken longer than callsWithinMs';
  }

  function monitorOf(past: Past): BoundsMonitor {
    const { attempts, crashes, stalls, breach, lateTimer, isOnSchedule } = past;
    const timeouts = attempts.timeouts - (bounds.allowsSlowCalls ? attempts.slowTimeouts : 0);
    const needed = [
      ...(timeouts > bounds.timeouts ? [`timeouts=${timeouts}`] : []),
      ...(crashes > bounds.crashes ? [`crashes=${crashes}`] : []),
    ];
    const faults = needed.length > 0 ? `to cover it, add --scope ${needed.join(' ')}` : undefined;
    return {
      excess: breach ?? stalls[durations?.pauses ?? 0] ?? faults,
      lateTimer,
      key: [timeouts, stalls.length, isOnSchedule].join(),
      offSchedule: () => monitorOf({ ...past, isOnSchedule: false }),
      after(step) {
        const [timers, restarts] = [new Map(past.timers), new Map(past.restarts)];
        const next = { ...past, attempts: attempts.copy(), timers, restarts, lateTimer: undefined };
        take(next, step);
        return monitorOf(next);
      },
    };
  }

  const { effects, state } = initialState(instance);
  const start: Past = {
    attempts: new Attempts(requests),
    timers: new Map(),
    restarts: new Map(),
    nowUs: 0,
    isOnSchedule: true,
    crashes: 0,
    hasLeader: false,
    stalls: [],
  };
  start.attempts.send(effects, 0);
  arm(start, effects, state);
  return monitorOf(start);
}

const keyOf = ({ process, timer }: Pick<Fire, 'process' | 'timer'>) => `${process} ${timer}`;

const slowCall = (callee: string) => `a call of ${callee} takes longer than callsWithinMs`;
