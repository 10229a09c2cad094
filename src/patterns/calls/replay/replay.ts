/**
 * Replays a path of the call level on the real engine: a best-first search of the message level that follows the path,
 * and may deviate from it in ways that change no service. Only the result counts, which the real property confirms.
 */
import { isEqualData } from '../../../model/data/plain-data.ts';
import type { Decision } from '../../../model/relation/decision.ts';
import { initialState } from '../../../model/relation/relation.ts';
import { stateKey } from '../../../model/relation/state-key.ts';
import { viewOf } from '../../../model/relation/state-view.ts';
import type { Instance } from '../../../model/system/instance.ts';
import type { Property } from '../../../model/system/property.ts';
import type { FullScope } from '../../../model/system/scope.ts';
import type { State } from '../../../model/system/state.ts';
import { isApproximate, type PathStep } from '../engines/explicit/space.ts';
import type { CallModel, Visible } from '../model.ts';
import { fulfils, type Hint, hintsFor, mayOpen } from './hints.ts';
import { lastState, type Move, messageMoves } from './moves.ts';
import { type RunTimes, runTimes } from './run-times.ts';

interface Candidate {
  readonly move: Move;
  readonly parent: Candidate | undefined;
  /** The number of hints that have been followed or skipped, and the number of deviations from them. */
  readonly progress: number;
  readonly deviations: number;
  /** Whether the next hint has been tried, so that only the deviations are left. */
  readonly isTried?: boolean;
  /** The hint that the move follows. */
  readonly hint?: Hint | undefined;
}

export interface Replayed {
  readonly decisions: readonly Decision[];
  readonly isFaithful: boolean;
  /** The number of decisions that replay the steps before the cycle of a lasso. */
  readonly repeatsFrom: number;
  /** Present if the path has times. */
  readonly times: RunTimes | undefined;
}

/** The budget of a replay. A path that can be followed directly needs about two moves for each step. */
const maxMoves = 4000;

/** A deviation is tried only when this many more hints cannot be followed without one. */
const deviationCost = 3;

/**
 * The decisions of an execution that decides the property as the path does, or undefined if none was found. It is
 * faithful if it ends with the same states and outcomes. No finite execution shows a violation of the other kinds of
 * properties, so for those the replay must take every step of the path.
 */
export function replayPath(
  {
    instance,
    scope,
    model,
  }: { readonly instance: Instance; readonly scope: FullScope; readonly model: CallModel },
  property: Property,
  path: readonly PathStep[],
  loopsFrom = path.length,
): Replayed | undefined {
  const decidingIndex = decider(instance, property);
  const maySkip = decidingIndex !== undefined;
  if (!maySkip && path.some(isApproximate)) return undefined;
  const moves = messageMoves(instance, scope, model.services);
  const hints = hintsFor(path);
  const project = (state: State) => model.project(viewOf(instance, state));
  const queue = new PriorityStack<Candidate>();
  const push = (candidate: Candidate, penalty = 0): void =>
    queue.push(
      hints.length - candidate.progress + deviationCost * (candidate.deviations + penalty),
      candidate,
    );
  const initial = initialState(instance, { copies: scope.copies }).state;
  const end = path.at(-1)?.after ?? project(initial);
  // The effect of the last call can decide the property before its response changes the memory of the caller.
  const [before, last] = [path.at(-2)?.after ?? project(initial), path.at(-1)];
  const isCall = last?.of === 'caller' && last.step.type === 'call';
  const ends = isCall ? [end, { ...end, outcomes: before.outcomes }] : [end];
  const isEnd = (state: State) => ends.some((one) => isEqualData(project(state), one));
  for (const move of moves.start(initial))
    push({ move, parent: undefined, progress: 0, deviations: 0 });
  /** The execution up to this many decisions of the last move. */
  const replayed = (last: Candidate, count: number, isFaithful: boolean): Replayed => {
    const taken = [{ decisions: last.move.decisions.slice(0, count), hint: last.hint }];
    const prefixHints = hintsFor(path.slice(0, loopsFrom)).length;
    let repeatsFrom = last.progress <= prefixHints ? count : 0;
    for (let at = last.parent; at !== undefined; at = at.parent) {
      taken.unshift({ decisions: [...at.move.decisions], hint: at.hint });
      if (at.progress <= prefixHints) repeatsFrom += at.move.decisions.length;
    }
    const times = runTimes({ instance, scope }, property, taken, path.at(-1)?.atMs);
    return {
      decisions: taken.flatMap(({ decisions }) => decisions),
      isFaithful,
      repeatsFrom,
      times,
    };
  };
  const seen = new Set<string>();
  let budget = maxMoves + 4 * hints.length;
  /** The candidates after each move that begins with the decision, with their services' states. */
  const successors = (parent: Candidate, decision: Decision) => {
    budget--;
    const { progress, deviations } = parent;
    return moves.take(lastState(parent.move), decision).map((move) => ({
      next: { move, parent, progress, deviations },
      states: project(lastState(move)).states,
    }));
  };

  /** Queues the moves that do what the hint expects. */
  function follow(from: Candidate, hint: Hint, visible: Visible): void {
    const expected = hint.states ?? visible.states;
    for (const { kind, decision } of moves.openings(lastState(from.move))) {
      if (kind !== hint.kind || !mayOpen(hint, decision)) continue;
      for (const { next, states } of successors(from, decision))
        if (isEqualData(states, expected) && fulfils(hint, next.move))
          push({ ...next, hint, progress: from.progress + 1 });
    }
  }

  /** Queues the deviations: to skip the hint, to change no service, or to get its effect otherwise. */
  function deviate(from: Candidate, hint: Hint | undefined, visible: Visible): void {
    const expected = hint?.states ?? visible.states;
    const progress = from.progress + 1;
    const deviations = from.deviations + 1;
    if (maySkip && hint !== undefined && isEqualData(expected, visible.states))
      push({ ...from, progress, deviations, isTried: false });
    for (const { decision } of moves.openings(lastState(from.move)))
      for (const { next, states } of successors(from, decision)) {
        if (isEqualData(states, visible.states)) push({ ...next, deviations });
        else if (maySkip && isEqualData(states, expected))
          push({ ...next, hint, progress, deviations });
      }
  }

  for (let at = queue.pop(); at !== undefined && budget > 0; at = queue.pop()) {
    const state = lastState(at.move);
    const hint = hints[at.progress];
    const visible = project(state);
    if (at.isTried === true) {
      deviate(at, hint, visible);
      continue;
    }
    const index = decidingIndex?.(at.move.states) ?? -1;
    if (index >= 0) return replayed(at, index, isEnd(at.move.states[index] as State));
    if (!maySkip && hint === undefined && isEqualData(visible, end))
      return replayed(at, at.move.decisions.length, true);
    const key = `${at.progress} ${stateKey(instance, state)}`;
    if (seen.has(key)) continue;
    seen.add(key);
    push({ ...at, isTried: true }, 1);
    if (hint !== undefined) follow(at, hint, visible);
  }
  return undefined;
}

/** For a property that a finite execution decides: finds the first of these successive states that does so, or -1. */
function decider(instance: Instance, property: Property) {
  const view = (state: State) => viewOf(instance, state);
  switch (property.kind) {
    case 'invariant':
    case 'reachable':
      return (states: readonly State[]) =>
        states.findIndex(
          (state) => property.holds(view(state)) === (property.kind === 'reachable'),
        );
    case 'transition':
      return (states: readonly State[]) =>
        states.findIndex(
          (state, at) => at > 0 && !property.allows(view(states[at - 1] as State), view(state)),
        );
    default:
      return undefined;
  }
}

/** A priority queue for small whole numbers. Of equal priorities, the newest item comes first. */
class PriorityStack<T> {
  readonly #stacks: T[][] = [];

  push(priority: number, item: T): void {
    this.#stacks[priority] ??= [];
    this.#stacks[priority].push(item);
  }

  pop(): T | undefined {
    return this.#stacks.find((stack) => stack !== undefined && stack.length > 0)?.pop();
  }
}
