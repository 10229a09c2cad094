/** Grades one submission: points for each requirement, and the reason for each failure. */
import { isUserError, UserError } from '../index.ts';
import { closestName } from '../model/data/errors.ts';
import type { Failure, Lab, LabTest, Rules } from './lab.ts';

export interface Grade {
  readonly title: string;
  readonly points: number;
  readonly maxPoints: number;
  readonly requirements: readonly RequirementResult[];
  /** Why the submission could not be graded. */
  readonly error?: string;
}

export interface RequirementResult {
  readonly title: string;
  readonly points: number;
  readonly maxPoints: number;
  readonly failure?: GradedFailure;
}

interface GradedFailure extends Failure {
  /** The index of the test that failed. */
  readonly test: number;
  /** The requirement's hint for the student. Absent if the rule threw or returned an invalid value. */
  readonly hint?: string;
}

/**
 * Grades the exported rules. Throws a {@link UserError} that names the file `source` if a rule is missing. `calls` lets
 * another thread detect an infinite loop: element 0 is the number of the running rule (from 1), and element 1 counts
 * the calls.
 */
export function grade(
  lab: Lab,
  exported: Rules,
  source: string,
  calls: Int32Array = new Int32Array(2),
): Grade {
  const { rules, takeError } = monitorRules(lab, exported, source, calls);
  const requirements = lab.requirements.map(({ title, hint, points, tests }): RequirementResult => {
    const failure = firstFailure(tests(rules), hint, takeError);
    return failure === undefined
      ? { title, points, maxPoints: points }
      : { title, points: 0, maxPoints: points, failure };
  });
  const maxPoints = totalPoints(lab.requirements);
  return { title: lab.title, points: totalPoints(requirements), maxPoints, requirements };
}

/** The grade of a submission that cannot be loaded or does not terminate. */
export function ungraded({ title, requirements }: Lab, error: string): Grade {
  return { title, points: 0, maxPoints: totalPoints(requirements), requirements: [], error };
}

const totalPoints = (items: readonly { readonly points: number }[]): number =>
  items.reduce((sum, { points }) => sum + points, 0);

function firstFailure(
  tests: readonly LabTest[],
  hint: string,
  takeError: () => string | undefined,
): GradedFailure | undefined {
  for (const [test, { run }] of tests.entries()) {
    try {
      const failure = run();
      if (failure !== undefined) return { ...failure, test, hint };
    } catch (error) {
      // XState wraps errors that a guard throws, so use the original error that `monitorRules` recorded.
      const reason = takeError() ?? (isUserError(error) ? error.message : undefined);
      if (reason === undefined) throw error;
      return { reason, test };
    }
  }
  return undefined;
}

/** The message of the error that the stub rules in a starter file throw. */
const notImplementedMessage = 'not written yet';

/** Wraps the rules to validate their results and to record their first error. */
function monitorRules(lab: Lab, exported: Rules, source: string, calls: Int32Array) {
  let firstError: string | undefined;
  const rules = Object.entries(lab.returns).map(([name, check], index) => {
    const { isValid, expected, mayThrow } = check;
    const rule: unknown = exported[name];
    if (typeof rule !== 'function')
      throw new UserError(missingRule(name, exported, source), 'invalid-usage');
    const monitored = <T>(call: () => T): T => {
      calls[0] = index + 1;
      calls[1] = (calls[1] ?? 0) + 1;
      try {
        return call();
      } catch (error) {
        if (mayThrow?.(error) !== true) firstError ??= describeThrown(name, error);
        throw error;
      } finally {
        calls[0] = 0;
      }
    };
    const wrapper = (...args: readonly unknown[]): unknown => {
      const value: unknown = monitored(() => rule(...args));
      if (isValid(value))
        return mayThrow === undefined ? value : monitorSteps(value as Iterable<unknown>, monitored);
      const formatted =
        value instanceof Promise ? 'a promise' : (JSON.stringify(value) ?? 'undefined');
      firstError ??= `${name} returned ${formatted}; it must return ${expected}.`;
      throw new Error(firstError);
    };
    return [name, wrapper] as const;
  });
  const takeError = (): string | undefined => {
    const error = firstError;
    firstError = undefined;
    return error;
  };
  return { rules: Object.fromEntries(rules) as Rules, takeError };
}

function describeThrown(name: string, error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return message === notImplementedMessage ? `${name} is ${message}.` : `${name} threw: ${message}`;
}

/** The same steps, with each resumption of their generator passed through `monitored`. */
function monitorSteps(steps: Iterable<unknown>, monitored: <T>(call: () => T) => T) {
  return {
    [Symbol.iterator](): Iterator<unknown> {
      const inner = steps[Symbol.iterator]() as Generator;
      return {
        next: (value) => monitored(() => inner.next(value)),
        throw: (error) => monitored(() => inner.throw(error)),
      };
    },
  };
}

function missingRule(name: string, exported: Rules, source: string): string {
  const fix = `write \`export function ${name}(...) { ... }\``;
  if (exported[name] !== undefined)
    return `${source} exports a ${name} that is not a function; ${fix}`;
  const closest = closestName(name, Object.keys(exported));
  return closest === undefined
    ? `${source} does not export ${name}; ${fix}`
    : `${source} does not export ${name}, but ${closest}; rename it to ${name}`;
}
