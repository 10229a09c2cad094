/**
 * Where the constraint cuts an execution, no cycle can show that a call waits forever: a worker that
 * counts takes every fair execution out of the bounds. So each call that waits there must be seen to end
 * on some path beyond them. Seeded walks look for that path.
 */
import { pollBudget } from '../../../checker/search/budget.ts';
import { isUserError } from '../../../model/data/errors.ts';
import { actorOf, type Call, type CallerModel, type CallFaults } from '../model.ts';
import type { CallerState } from '../semantics/caller-state.ts';
import { hasUnlimitedAttempts, timeoutsToExhaust } from '../semantics/policies.ts';
import type { Step, Tables } from '../tables.ts';
import type { EngineVerdict } from './engine.ts';
import { CallSpace, isApproximate } from './explicit/space.ts';

/** The length of each walk. The last can follow a worker through thousands of rounds. */
const walks = [400, 400, 400, 400, 10_000];

/** The open calls that have to end, and that no timeout ends. */
export const unlimitedWaits = (caller: CallerModel, { position }: CallerState): readonly Call[] =>
  position.calls.filter(
    ({ key, isLocal, isUnlimited, policies }) =>
      isLocal !== true &&
      actorOf(caller, key).kind !== 'worker' &&
      (isUnlimited === true || timeoutsToExhaust(policies) === 0 || hasUnlimitedAttempts(policies)),
  );

/** Whether the call ends in a step that fairness can force. */
export const endsWait = (step: Step, caller: CallerModel, { key }: Call): boolean =>
  isOrdinary(step) &&
  step.of === 'caller' &&
  step.caller === caller &&
  !step.step.next.position.calls.some((call) => call.key === key);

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
      const state = states[row[tables.services.length + at] as number] as CallerState;
      const call = unlimitedWaits(caller, state).find(
        (one) => !walker.seesEnd(space.addState(Array.from(row)), caller, one),
      );
      if (call)
        return { ...verdict, cutWait: `${actorOf(caller, call.key).id} waits in ${call.text}` };
    }
  const { reason: _, ...others } = verdict;
  return { ...others, verdict: 'holds' };
}

class Walker {
  readonly #space: CallSpace;
  /** For each call, the states from which it can end. */
  readonly #canEnd = new Map<Call, Set<number>>();
  #seed = 1;

  constructor(space: CallSpace) {
    this.#space = space;
  }

  seesEnd(start: number, caller: CallerModel, call: Call): boolean {
    const known = this.#canEnd.get(call) ?? new Set();
    this.#canEnd.set(call, known);
    const isEnd = (target: number, step: Step) => known.has(target) || endsWait(step, caller, call);
    for (let walk = 0; walk < walks.length && !known.has(start); walk++)
      for (const state of this.#pathTo(isEnd, start, walk)) known.add(state);
    return known.has(start);
  }

  /** Empty if the walk finds no such step. Timers that fire early can keep all work from ending. */
  #pathTo(isEnd: (target: number, step: Step) => boolean, start: number, walk: number) {
    const delaysTimers = walk % 2 === 0;
    const path = [start];
    while (path.length < (walks[walk] as number)) {
      const steps = this.#stepsOf(path.at(-1) as number);
      if (steps.some(({ target, step }) => isEnd(target, step))) return path;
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
