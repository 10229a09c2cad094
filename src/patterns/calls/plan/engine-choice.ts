/** Chooses the engine, the precision and the budget of the next search for one task. */
import { validateCacheGrowth } from '../caches.ts';
import { engines } from '../engines/index.ts';
import { isWithin } from '../fault-counts.ts';
import { type Attempt, attemptsOn, type Goal, problemOf, type Search, type Task } from './task.ts';
import { remainderOf, standingAttempts, witnessTaskOf } from './task-result.ts';
import { thresholds } from './thresholds.ts';

/** A task's turn: each of its searches may go on until it has used this budget in all. */
export interface Turn {
  readonly task: Task;
  readonly states: number;
  readonly allowsSets?: boolean;
}

/** Undefined if the task is decided, or has used its turn. */
export function searchInTurn(
  goal: Goal,
  turn: Turn,
  attempts: readonly Attempt[],
): Search | undefined {
  const { task } = turn;
  const own = standingAttempts(task, attempts);
  const last = own.at(-1);
  if (last?.ending === 'failed' || last?.ending === 'unsupported') return undefined;
  if (last?.ending === 'outdated') {
    validateCacheGrowth(own.length - 1 - own.findLastIndex(({ ending }) => ending !== 'outdated'));
    return { task, engine: last.engine, precision: last.precision, budget: last.budget };
  }
  const next = (last && refinement(goal, last, attempts)) ?? continuation(goal, turn, attempts);
  if (next !== undefined) return next;
  for (const property of task.properties) {
    const witnessTask = witnessTaskOf(task, property, attempts);
    const search = witnessTask && searchInTurn(goal, { ...turn, task: witnessTask }, attempts);
    if (search !== undefined) return search;
  }
  const remainder = remainderOf(goal, task, attempts);
  return remainder && searchInTurn(goal, { ...turn, task: remainder }, attempts);
}

/** The same search with the next precision, if a witness may be due to the last. */
function refinement(goal: Goal, last: Attempt, attempts: readonly Attempt[]): Search | undefined {
  const { task, engine, witnesses, budget } = last;
  if (witnesses === 'real') return undefined;
  const precisions = engines[engine].precisions(problemOf(goal, task));
  const precision = precisions[precisions.indexOf(last.precision) + 1];
  if (precision === undefined) throw new Error('invariant broken: an exact witness is spurious');
  if (witnesses === 'spurious') return { task, engine, precision, budget };
  if (attemptsOn(task, attempts).some((one) => one.precision === precision)) return undefined;
  return {
    task,
    engine,
    precision,
    budget: { states: Math.min(budget.states, thresholds.unabridged) },
  };
}

/** States are stored one by one first, which gives shortest paths. Then sets and single states take turns. */
function continuation(goal: Goal, turn: Turn, attempts: readonly Attempt[]): Search | undefined {
  const { task } = turn;
  const own = standingAttempts(task, attempts);
  const enumerated = own.findLast(({ engine }) => engine !== 'symbolic');
  const sets = own.findLast(({ engine }) => engine === 'symbolic');
  if (enumerated?.ending === 'finished' || (sets && hasDecided(sets))) return undefined;
  const { engine, precision } = enumerated ?? firstMethod(goal, task);
  const enumerateUpTo = (limit: number): Search | undefined => {
    const states = Math.min(limit, turn.states, goal.options.maxStates);
    const isUsed = enumerated !== undefined && enumerated.budget.states >= states;
    return isUsed ? undefined : { task, engine, precision, budget: { states } };
  };
  const isDue =
    sets === undefined || (sets.ending === 'paused' && sets.budget.states < turn.states);
  if (!turn.allowsSets || !isDue || whyNoSets(goal, task, attempts) !== undefined)
    return enumerateUpTo(Infinity);
  const { beforeSets, beforeSetsIfLarge, localStates } = thresholds;
  const isLarge = setsWithin(task, attempts).length > 0;
  return (
    enumerateUpTo(isLarge ? beforeSetsIfLarge : beforeSets) ?? {
      task,
      engine: 'symbolic',
      precision: 'exact',
      budget: { states: turn.states, localStates },
    }
  );
}

/** A search for a better witness needs one that replays. */
const hasDecided = ({ ending, task, findings }: Attempt): boolean =>
  ending === 'finished' &&
  !(task.isExact && findings.some(({ witness }) => witness && !witness.replay()));

function firstMethod(goal: Goal, task: Task): Pick<Search, 'engine' | 'precision'> {
  const problem = problemOf(goal, task);
  for (const engine of ['explicit', 'zones'] as const) {
    const [precision] = engines[engine].precisions(problem);
    if (precision && engines[engine].whyNot(problem) === undefined) return { engine, precision };
  }
  throw new Error('invariant broken: no engine accepts the task');
}

/** What keeps a task from the symbolic engine, as a clause after "because". */
export function whyNoSets(
  goal: Goal,
  task: Task,
  attempts: readonly Attempt[],
): string | undefined {
  const unsound = engines.symbolic.whyNot(problemOf(goal, task));
  if (unsound !== undefined) return unsound;
  if (goal.options.maxStates <= thresholds.beforeSets)
    return `the budget is ${thresholds.beforeSets.toLocaleString('en')} states or fewer`;
  return setsWithin(task, attempts).find(({ ending }) => ending === 'gave up')?.whyNot;
}

/** The symbolic attempts with at most the faults of this task. */
function setsWithin({ faults }: Task, attempts: readonly Attempt[]): readonly Attempt[] {
  const bounds = { timeouts: faults.timeouts ?? Infinity, crashes: faults.crashes };
  return attempts.filter(({ engine, task }) => {
    if (engine !== 'symbolic') return false;
    const timeouts = Math.max(
      ...attemptsOn(task, attempts).map((one) => one.summary?.timeouts ?? 0),
    );
    return isWithin({ timeouts, crashes: task.faults.crashes }, bounds);
  });
}
