/** Prepares the counterexamples of a check for writing and printing. */
import type { CheckResult, RunFile, StatePath } from '../../index.ts';
import { asUserError, type NamedSystem } from '../arguments/system-argument.ts';
import type { Io } from '../io.ts';
import { maxShortTraceLines } from '../output/check-counterexample.ts';
import {
  type CounterexampleTrace,
  describeCounterexample,
} from '../output/counterexample-trace.ts';

/** Adds the path and hash of the user's module to the run files. */
export function withOrigin(result: CheckResult, { typed, module }: NamedSystem): CheckResult {
  if (module === undefined) return result;
  const addOrigin = (counterexample: RunFile | StatePath): RunFile | StatePath =>
    'header' in counterexample
      ? { ...counterexample, header: { ...counterexample.header, system: typed, module } }
      : counterexample;
  return {
    ...result,
    properties: result.properties.map((property) => {
      const { counterexample, counterexamples } = property;
      if (counterexample === undefined) return property;
      return {
        ...property,
        counterexample: addOrigin(counterexample),
        ...(counterexamples === undefined
          ? {}
          : { counterexamples: counterexamples.map(addOrigin) }),
      };
    }),
  };
}

/**
 * The counterexamples that can be written as run files, ordered by property, which is the order in which they are
 * numbered.
 */
export function runFilesOf({ properties }: CheckResult): readonly RunFile[] {
  return properties.flatMap(({ verdict, counterexample, counterexamples }) =>
    verdict !== 'violated' || counterexample === undefined
      ? []
      : (counterexamples ?? [counterexample]).filter((candidate) => 'header' in candidate),
  );
}

export function counterexampleTrace(
  subject: NamedSystem,
  file: RunFile,
  showsAllSteps: boolean,
  { width }: Io,
): CounterexampleTrace | undefined {
  const { system } = subject;
  if (system.kind === 'transition-system') return undefined;
  try {
    return describeCounterexample(system, file, {
      width,
      lines: showsAllSteps ? undefined : maxShortTraceLines,
    });
  } catch (error) {
    throw asUserError(subject, error);
  }
}
