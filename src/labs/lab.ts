/**
 * A lab consists of rules that a student writes, and requirements that are worth points. Most tests of a requirement
 * model-check a small system in which the student's rules replace the real ones.
 */
import { type AnySystem, check, type Replay, type RunFile, replay } from '../index.ts';
import { story } from '../reports/story/story.ts';

export type Rules = Readonly<Record<string, (...args: never[]) => unknown>>;

export interface Lab<R extends Rules = Rules> {
  readonly title: string;
  /** Validates the return value of each rule before the system uses it. */
  readonly returns: { readonly [K in keyof R]: ReturnCheck };
  readonly requirements: readonly Requirement<R>[];
}

export interface ReturnCheck {
  readonly isValid: (value: unknown) => boolean;
  /** Completes the sentence "it must return ...". */
  readonly expected: string;
  /** For a rule that returns a generator: the errors that it may throw. Its code runs whenever it is resumed. */
  readonly mayThrow?: (error: unknown) => boolean;
}

export interface Requirement<R extends Rules = Rules> {
  readonly title: string;
  readonly points: number;
  readonly hint: string;
  /** Creates the tests, without calling any rule. The requirement is met if all of them pass. */
  readonly tests: (rules: R) => readonly LabTest[];
}

export interface LabTest {
  /** The system on which the run file of a failure replays. */
  readonly system?: AnySystem;
  readonly run: () => Failure | undefined;
}

export interface Failure {
  readonly reason: string;
  /** The counterexample as text, and as a run file. */
  readonly trace?: string;
  readonly file?: RunFile;
}

export const oneOf = (...values: readonly string[]): ReturnCheck => ({
  isValid: (value) => (values as readonly unknown[]).includes(value),
  expected: values.map((value) => `'${value}'`).join(' or '),
});

export interface ModelCheck {
  readonly parameters?: Readonly<Record<string, string | number | boolean>>;
  readonly scope: Readonly<Record<string, number | boolean>>;
  /** The properties to check; the system may have others. */
  readonly properties: readonly string[];
  /** Describes the last state of a counterexample, in place of the trace's closing paragraph. */
  readonly explain?: (end: Replay['end']) => string;
}

export const traceWidth = 74;

/** Creates a test that model-checks the system, and passes if the properties hold in every execution. */
export function modelCheck(untypedSystem: unknown, options: ModelCheck): LabTest {
  const { parameters = {}, scope, explain } = options;
  const anySystem = untypedSystem as AnySystem;
  const properties = options.properties.map((name) => {
    const property = anySystem.properties.find((candidate) => candidate.name === name);
    if (property === undefined) throw new Error(`${anySystem.name} has no property "${name}"`);
    return property;
  });
  const system = {
    ...anySystem,
    name: `${anySystem.name.split('/')[0]} with your rules`,
    properties,
  };
  const run = (): Failure | undefined => {
    const result = check(system, { parameters, scope, maxStates: 300_000 });
    for (const { name, kind, verdict, counterexample } of result.properties) {
      // The checker reports `unknown` for a goal that may lie beyond the bounds. In a lab, that counts as a failure.
      if (kind === 'reachable' && verdict !== 'holds' && result.complete)
        return { reason: `With your rules this is unreachable: ${name}.` };
      if (verdict !== 'violated') continue;
      const file = counterexample as RunFile;
      const replayed = replay(system, file);
      const reason = `"${name}" is violated.`;
      const trace = story(replayed, { width: traceWidth, truncate: false });
      if (explain === undefined) return { reason, trace, file };
      const steps = trace.slice(0, trace.trimEnd().lastIndexOf('\n\n'));
      return { reason: `${reason} ${explain(replayed.end)}`, trace: steps, file };
    }
    return result.verdict === 'holds' ? undefined : noVerdict(result.distinct);
  };
  return { system, run };
}

export const noVerdict = (states: number): Failure => ({
  reason: `No verdict within ${states.toLocaleString('en')} states: with your rules the state space may be infinite.`,
});

/**
 * Calls a rule directly, for cluster sizes that take too long to model-check. `findError` returns what is wrong with
 * the rule's result for one case.
 */
export function forAll<T>(
  cases: readonly T[],
  findError: (testCase: T) => string | false,
): LabTest {
  return {
    run() {
      for (const testCase of cases) {
        const reason = findError(testCase);
        if (reason !== false) return { reason };
      }
      return undefined;
    },
  };
}

/** The integers from `first` to `last`, inclusive. */
export const range = (first: number, last: number): readonly number[] =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index);
