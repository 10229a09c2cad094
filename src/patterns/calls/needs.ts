/**
 * What a check needs for the calls that it has seen so far: its default bound on timeouts, and whether it has to look for
 * a workflow or job that waits forever. The calls of a program are known only once it has made them.
 */
import { isUserError } from '../../model/data/errors.ts';
import { type Actor, actorOf, type Call, type CallerModel, type Position } from './model.ts';
import { type CallerState, requestKey } from './semantics/caller-state.ts';
import {
  hasUnlimitedAttempts,
  hasUnlimitedFallback,
  timeoutsToExhaust,
  timeoutsToReroute,
} from './semantics/policies.ts';
import { reroutes } from './semantics/routes.ts';

/** One outage exhausts at most so many different calls of a process. */
const maxCallsInOutage = 4;

/** A loop that repeats a call more often than this counts as unlimited, and so as two attempts. */
const maxRepetitions = 10;

/** How far ahead a loop is followed. */
const maxLoopSteps = 100;

export class Needs {
  /** Whether a workflow or job has a call that may never end. If none has, fairness lets each of them end. */
  mayWaitForever = false;
  /** The default bound: each workflow and job, and one worker, exhausts one call, and one of them a whole outage. */
  timeouts = 0;
  readonly #callers = new Map<Actor, { oneCall: number; outage: number }>();
  readonly #seen = new WeakSet<Position>();
  /** The keys of the requests that have had to wait, and of those that a workflow or job awaits without a timeout. */
  readonly #blocked = new Set<string>();
  readonly #awaited = new Set<string>();

  noteBlocked(call: Call): void {
    this.#blocked.add(requestKey(call));
    this.mayWaitForever ||= this.#awaited.has(requestKey(call));
  }

  /** `mayRepeat`: whether a resend of the call makes a difference. It counts as a timeout. */
  noteState(caller: CallerModel, { position }: CallerState, mayRepeat: (call: Call) => boolean) {
    if (this.#seen.has(position)) return;
    this.#seen.add(position);
    for (const call of position.calls) {
      if (call.isLocal === true) continue;
      const actor = actorOf(caller, call.key);
      // The executions of a handler count as one.
      const counted = actor.isExecution === true ? caller : actor;
      const needed = this.#callers.get(counted) ?? { oneCall: 0, outage: 0 };
      this.#callers.set(counted, needed);
      const toExhaust = timeoutsToExhaust(call.policies);
      const toReroute = timeoutsToReroute(call.policies);
      needed.oneCall = Math.max(needed.oneCall, toExhaust, toReroute, mayRepeat(call) ? 1 : 0);
      if (toExhaust > 0) needed.outage = Math.max(needed.outage, this.#outage(position, call));
      if (actor.kind === 'worker') continue;
      if (toExhaust === 0) this.#awaited.add(requestKey(call));
      this.mayWaitForever ||=
        call.halves !== undefined ||
        hasUnlimitedAttempts(call.policies) ||
        hasUnlimitedFallback(call.policies) ||
        (toExhaust === 0 && (this.#blocked.has(requestKey(call)) || call.policies.some(reroutes)));
    }
    let [sum, ofWorkers, extra] = [0, 0, 0];
    for (const [{ kind }, { oneCall, outage }] of this.#callers)
      if (kind === 'worker') ofWorkers = Math.max(ofWorkers, oneCall);
      else [sum, extra] = [sum + oneCall, Math.max(extra, outage - oneCall)];
    for (const [{ kind }, { outage }] of this.#callers)
      if (kind === 'worker') extra = Math.max(extra, outage - ofWorkers);
    this.timeouts = Math.max(this.timeouts, sum + ofWorkers + extra);
  }

  readonly #endless = new Map<string, boolean>();

  /** The timeouts that have exhausted calls on the way to this position, and those that exhaust this one too. */
  #outage(position: Position, next: Call): number {
    const repetitions = new Map<string, Call[]>();
    for (const call of [...(position.timedOut ?? []), next])
      repetitions.set(requestKey(call), [...(repetitions.get(requestKey(call)) ?? []), call]);
    const key = requestKey(next);
    if (repetitions.get(key)?.length === 3 && !this.#endless.has(key))
      this.#endless.set(key, isRepeatedWithoutLimit(position, key));
    return [...repetitions]
      .slice(0, maxCallsInOutage)
      .flatMap(([key, calls]) => calls.slice(0, this.#endless.get(key) ? 2 : maxRepetitions))
      .reduce((sum, { policies }) => sum + timeoutsToExhaust(policies), 0);
  }
}

/** Whether the program keeps making a request, which has timed out twice, while every call times out. */
function isRepeatedWithoutLimit(start: Position, key: string): boolean {
  let [position, made] = [start, 2];
  try {
    for (let steps = 0; steps < maxLoopSteps; steps++) {
      const call = position.calls.find(({ policies }) => timeoutsToExhaust(policies) > 0);
      const step = call ?? position.sleeps[0];
      if (step === undefined) return false;
      if (call !== undefined && requestKey(call) === key && ++made > maxRepetitions) return true;
      position = position.resume(step.key, call ? { error: 'timeout' } : { output: null });
    }
  } catch (error) {
    // The bound then lets the search reach the same mistake, and report it with its path.
    if (!isUserError(error)) throw error;
  }
  return false;
}
