/**
 * Scenarios that read parameters. A system lists them with their values for the default parameters, and each knows how
 * to compute itself for others. So it keeps doing that in any list into which it is copied.
 */
import { suggestion, UserError } from '../data/errors.ts';
import { formatValue } from '../data/fields.ts';
import { type ParameterSpecs, type ParameterValues, parameterValues } from '../data/parameters.ts';
import { validateReturnsValue } from '../data/user-functions.ts';
import type { Scenario } from '../situation/scenario.ts';
import { validateScenarios } from './system-rules.ts';

type ByName = Readonly<Record<string, Scenario>>;
type Values = Readonly<Record<string, unknown>>;

/** Scenarios by name, or a function from the parameters to them. */
export type Scenarios<P extends ParameterSpecs> =
  | Readonly<Record<string, Scenario>>
  | ((parameters: ParameterValues<P>) => Readonly<Record<string, Scenario>>);

/** The hidden field of a scenario that computes it. A module and the command can have different copies of the package. */
const computed = Symbol.for('counterpoint.scenario');

/** Undefined unless the scenario reads parameters. */
export const computerOf = (scenario: Scenario): ((values: Values) => Scenario) | undefined =>
  Reflect.get(scenario, computed);

const withComputer = (scenario: Scenario, compute: (values: Values) => Scenario): Scenario =>
  Object.defineProperty({ ...scenario }, computed, { value: compute });

/** The scenarios as a system lists them. */
export function listedScenarios<P extends ParameterSpecs>(
  scenarios: Scenarios<P>,
  {
    name: system,
    parameters = {},
  }: { readonly name: string; readonly parameters?: ParameterSpecs },
): ByName {
  if (typeof scenarios !== 'function') return scenarios;
  const label = `system "${system}"`;
  validateReturnsValue(scenarios, `${label}: scenarios`);
  const compute = (given: Values): ByName => {
    const own = Object.entries(given).filter(([name]) => Object.hasOwn(parameters, name));
    const all = scenarios(parameterValues(parameters, Object.fromEntries(own), system) as never);
    if (typeof all !== 'object' || all === null)
      throw new UserError(
        `${label}: scenarios returns ${formatValue(all)}; it must return them by name, as in () => ({ calm: { ... } })`,
        'invalid-system',
      );
    validateScenarios(all, label);
    return all;
  };
  const named = (name: string) => (values: Values) => {
    const all = compute(values);
    if (Object.hasOwn(all, name)) return all[name] as Scenario;
    throw new UserError(
      `${label}: scenarios returns no "${name}" for ${formatValue(values)}${suggestion(name, Object.keys(all))}. The names must not depend on parameters`,
      'invalid-system',
    );
  };
  return Object.fromEntries(
    Object.entries(compute({})).map(([name, one]) => [name, withComputer(one, named(name))]),
  );
}

/** The scenario with a change, which applies for all parameters. */
export function changedScenario(scenario: Scenario, change: (one: Scenario) => Scenario): Scenario {
  const compute = computerOf(scenario);
  return compute
    ? withComputer(change(scenario), (values) => change(compute(values)))
    : change(scenario);
}
