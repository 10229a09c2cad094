/**
 * Where the constraint cuts an execution, no cycle can show that a call waits forever: a worker that
 * counts takes every fair execution out of the bounds. So each call that waits there must be seen to end
 * on some path beyond them, and so must the later waits of its program. Seeded walks look for that path.
 */
import { pollBudget } from '../../../checker/search/budget.ts';
import { isUserError } from '../../../model/data/errors.ts';
import { actorOf, type Call, type CallerModel, type CallFaults } from '../model.ts';
import type { CallerState } from '../semantics/caller-state.ts';
import { hasUnlimitedAttempts, timeoutsToExhaust } from '../semantics/policies.ts';
import { remainingAfter } from '../semantics/step.ts';
import type { Step, Tables } from '../tables.ts';
import type { EngineVerdict } from './engine.ts';
import { CallSpace, isApproximate } from './explicit/space.ts';

/** The length of each walk. The last can follow a worker through thousands of rounds. */
const walks = [400, 400, 400, 400, 10_000];

/** A program is followed through this many of its steps, since it can loop. */
const maxLaterSteps = 50;

/** The open calls that have to end, and that no timeout ends. */
export const unlimitedWaits = (caller: CallerModel, { position }: CallerState): readonly Call[] =>
  position.calls.filter(
    ({ key, isLocal, isUnlimited, policies }) =>
      isLocal !== true &&
      actorOf(caller, key).kind !== 'worker' &&
      (isUnlimited === true || timeoutsToExhaust(policies) === 0 || hasUnlimitedAttempts(policies)),
  );

/** Whether the call or sleep ends in a step that fairness can force. */
export const endsWait = (step: Step, caller: CallerModel, { key }: Pick<Call, 'key'>): boolean =>
  isOrdinary(step) &&
  step.of === 'caller' &&
  step.caller === caller &&
  !remainingAfter(caller, step.step).some((wait) => wait.key === key);

const waitsAt = ({ position }: CallerState) => [...position.calls, ...position.sleeps];

const isOrdinary = (step: Step): boolean =>
  step.of !== 'caller' ||
  !(isApproximate(step) || step.step.cost || step.step.isFailure || step.step.type === 'cancel');

/** Replaces a verdict on termination that depends on the states beyond the constraint, which are `rows`. */
export function withCutWaitsFollowed(
  verdict: EngineVerdict,
  tables: Tables,
  faults: CallFaults,
  rows: Iterable<ArrayLike<number>>,
): EngineVerdict {
  const options = { subsumes: true, stutters: false, admits: () => true };
  const space = new CallSpace(tables, { ...faults, timeouts: 0, crashes: 0 }, options);
  const walker = new Walker(space);
  for (const row of rows)
    for (const [at, { caller, states }] of tables.callers.entries()) {
      const stateIn = (values: ArrayLike<number>) =>
        states[values[tables.services.length + at] as number] as CallerState;
      const [call] = unlimitedWaits(caller, stateIn(row)).flatMap(
        (first) =>
          walker.endlessWait(space.addState(Array.from(row)), caller, first, stateIn) ?? [],
      );
      if (call)
        return { ...verdict, cutWait: `${actorOf(caller, call.key).id} waits in ${call.text}` };
    }
  const { reason: _, ...others } = verdict;
  return { ...others, verdict: 'holds' };
}

class Walker {
  readonly #space: CallSpace;
  /** For each call or sleep, the states from which it has been followed. */
  readonly #followed = new Map<object, Set<number>>();
  #seed = 1;

  constructor(space: CallSpace) {
    this.#space = space;
  }

  /** The first wait of a program, from this call on, that no walk has ended. */
  endlessWait(
    start: number,
    caller: CallerModel,
    first: Call,
    stateIn: (values: ArrayLike<number>) => CallerState,
  ): Call | undefined {
    const actor = actorOf(caller, first.key);
    const own = (state: number) => stateIn(this.#space.values(state));
    let wait: Pick<Call, 'key'> | undefined = first;
    for (let [state, count] = [start, 0]; wait && count < maxLaterSteps; count++) {
      const end = this.#endOf(state, caller, wait);
      if (end === 'followed') break;
      if (end === undefined) return unlimitedWaits(caller, own(state)).find((one) => one === wait);
      state = end;
      wait = waitsAt(own(state)).find(({ key }) => actorOf(caller, key) === actor);
    }
    return undefined;
  }

  /** The state after the wait, unless the walk meets an earlier one. */
  #endOf(start: number, caller: CallerModel, wait: Pick<Call, 'key'>) {
    const known = this.#followed.get(wait) ?? new Set();
    this.#followed.set(wait, known);
    if (known.has(start)) return 'followed';
    const isEnd = (target: number, step: Step) => known.has(target) || endsWait(step, caller, wait);
    for (const walk of walks.keys()) {
      const path = this.#pathTo(isEnd, start, walk);
      const end = path.pop();
      for (const state of path) known.add(state);
      if (end !== undefined) return known.has(end) ? 'followed' : end;
    }
    return undefined;
  }

  /** Empty if the walk finds no such step. Timers that fire early can keep all work from ending. */
  #pathTo(isEnd: (target: number, step: Step) => boolean, start: number, walk: number) {
    const delaysTimers = walk % 2 === 0;
    const path = [start];
    while (path.length < (walks[walk] as number)) {
      const steps = this.#stepsOf(path.at(-1) as number);
      const end = steps.find(({ target, step }) => isEnd(target, step));
      if (end !== undefined) return [...path, end.target];
      const work = steps.filter(({ step }) => step.of === 'caller' && step.blocked === undefined);
      const choices = delaysTimers && work.length > 0 && path.length % 32 > 0 ? work : steps;
      this.#seed = (this.#seed * 48_271) % 2_147_483_647;
      const next = choices[this.#seed % choices.length];
      if (next === undefined) break;
      path.push(next.target);
    }
    return [];
  }

  #stepsOf(state: number) {
    const steps: { target: number; step: Step }[] = [];
    pollBudget(8);
    try {
      this.#space.expand(state, (target, _, step) => {
        if (target >= 0 && target !== state && isOrdinary(step)) steps.push({ target, step });
      });
    } catch (error) {
      // The design need not work beyond its constraint.
      if (!isUserError(error)) throw error;
    }
    return steps;
  }
}
