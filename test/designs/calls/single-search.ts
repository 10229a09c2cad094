/** Runs the engines of the call level without the planner and without a replay. */

import { validateCheckOptions } from '../../../src/checker/check.ts';
import { prepareCheck } from '../../../src/designs/calls/prepare.ts';
import type { Design } from '../../../src/designs/design.ts';
import { designOf } from '../../../src/designs/origin.ts';
import type { AnySystem, CheckOptions } from '../../../src/index.ts';
import type { Engine, Outcome, Problem } from '../../../src/patterns/calls/engines/engine.ts';
import { engines } from '../../../src/patterns/calls/engines/index.ts';
import type { Goal } from '../../../src/patterns/calls/plan/task.ts';

export const goalOf = (system: AnySystem, options: CheckOptions = {}): Goal =>
  prepareCheck(system, designOf(system) as Design, validateCheckOptions(options)).request;

/** The outcome at the first precision that is not too coarse, or else at the last. */
export function searchWith(
  problem: Problem,
  engine: Engine = problem.faults.durations ? engines.zones : engines.explicit,
): Outcome {
  const precisions = engine.precisions(problem);
  for (const precision of precisions) {
    const outcome = engine.start(problem, precision)({ states: problem.options.maxStates });
    if (outcome.ending !== 'too coarse' || precision === precisions.at(-1)) return outcome;
  }
  throw new Error('an engine has a precision');
}
