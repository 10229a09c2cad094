/** The parameters of every system with an orchestrator. They have a value only if it is given, or if a run adds it. */
import { integer, type ParameterSpecs, parameterValues } from '../data/parameters.ts';
import type { Engine, EngineSettings } from '../machine/engine.ts';
import type { NodeDefinition } from '../node/node.ts';

export const timeoutParameter = 'engine.timeoutMs';
export const groupCommitParameter = 'engine.groupCommit';

const specs: ParameterSpecs = {
  [timeoutParameter]: integer(1, { min: 1, max: 1e9 }),
  [groupCommitParameter]: false,
};

/** A parameter that the system declares under such a name remains its own. */
export const isEngineParameter = (name: string, declared: ParameterSpecs = {}): boolean =>
  Object.hasOwn(specs, name) && !Object.hasOwn(declared, name);

/** Validates the engine's parameters among the given ones, and separates them from the others. */
export function splitEngineParameters(
  system: { readonly name: string; readonly parameters?: ParameterSpecs | undefined },
  given: Readonly<Record<string, unknown>>,
) {
  const names = Object.keys(given).filter((name) => isEngineParameter(name, system.parameters));
  const chosen = <T>(all: Readonly<Record<string, T>>) =>
    Object.fromEntries(
      Object.entries(all).filter(([name]) => names.includes(name) && given[name] !== undefined),
    );
  const values = parameterValues(chosen(specs), chosen(given), system.name);
  const settings = {
    timeoutMs: values[timeoutParameter],
    groupCommit: values[groupCommitParameter],
  } as EngineSettings;
  const others = Object.entries(given).filter(([name]) => !names.includes(name));
  return { values, settings, others: Object.fromEntries(others) };
}

export const engineOn = ({ processes }: NodeDefinition): Engine | undefined =>
  processes[0]?.process.engine;

export function enginesOf(nodes: readonly NodeDefinition[]): readonly Engine[] {
  const engines: Engine[] = [];
  for (const node of nodes) {
    const engine = engineOn(node);
    if (engine !== undefined && !engines.includes(engine)) engines.push(engine);
  }
  return engines;
}
