/** An ordinary XState machine as a system, with the default checks of the command `workflow`. */
import type { AnyStateMachine } from 'xstate';
import { analyse } from '../../src/code/analysis.ts';
import { resolveSamples, type Samples } from '../../src/code/samples.ts';
import { programSystem } from '../../src/code/system.ts';
import { machineOptions } from '../../src/code/xstate/options.ts';
import { machineProgram } from '../../src/code/xstate/program.ts';
import type { Subject } from './subject.ts';

/**
 * The default state limit for a machine. A machine with a counter has infinitely many states, and reaching the
 * command's default limit takes half a minute in a browser.
 */
const defaultMaxStates = 2000;

export async function machineSubject(machine: AnyStateMachine, input: unknown): Promise<Subject> {
  const resolved = await resolveSamples(input, machineOptions);
  const states = (input as Samples | undefined)?.bounds?.states ?? defaultMaxStates;
  const samples = { ...resolved, bounds: { ...resolved.bounds, states } };
  const program = machineProgram(machine, samples);
  const explain = (): readonly string[] => {
    const { gaps, assumptions } = analyse(program, samples).result;
    const hint = gaps.length === 0 ? [] : ['Samples go in `export const samples = { ... }`.'];
    return [...gaps.map((gap) => `Unknown: ${gap}`), ...hint, ...assumptions];
  };
  return { system: programSystem(program, samples), explain };
}
