/** Chooses the parameters of the second system. */

import { type Instance, instantiate } from '../../model/system/instance.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { nodeCounterparts } from './counterparts.ts';
import { rejectionOf } from './rejection.ts';

type Values = Readonly<Record<string, unknown>>;

/**
 * The second system takes the values that were `chosen` for the first, as far as it accepts them. Of its `own` scenario
 * it keeps the parameters that the first lacks. Defaults stay, since they are what distinguishes a variant.
 */
export function sharedParameters(
  first: Instance,
  second: AnySystem,
  { chosen, own = {} }: { readonly chosen: Values; readonly own: Values | undefined },
  report: (difference: string) => void,
): Values {
  let values: Values = {};
  const defaults = instantiate(second, own).parameters;
  const kept = Object.entries(own).filter(
    ([name]) => !Object.hasOwn(first.parameters, name) && !first.system.optionalParameter?.(name),
  );
  const wanted = [...Object.entries(chosen), ...kept];
  // Some values are valid only together, such as a number of nodes and a quorum.
  const known = wanted.filter(([name]) => Object.hasOwn(defaults, name));
  for (const entries of [known, ...wanted.map((entry) => [entry])]) {
    const extended = { ...values, ...Object.fromEntries(entries) };
    if (validInstance(second, extended)) values = extended;
  }
  const renamed = new Set<string>();
  for (const name of Object.keys(chosen).filter((key) => !Object.hasOwn(defaults, key))) {
    const size = sharedSize(first, name, second, values);
    if (size === undefined) continue;
    values = size;
    renamed.add(name);
  }
  const { parameters } = instantiate(second, values);
  for (const [name, value] of Object.entries({ ...chosen, ...first.parameters })) {
    if (Object.hasOwn(parameters, name)) {
      if (parameters[name] !== value)
        report(
          `The first system has ${name}=${value}, and the second ${name}=${parameters[name]}.`,
        );
    } else if (Object.hasOwn(chosen, name) && !Object.hasOwn(values, name) && !renamed.has(name))
      report(`Only the first system has ${name}=${value}.`);
  }
  for (const [name, value] of kept)
    if (values[name] === value) report(`Only the second system has ${name}=${value}.`);
  return values;
}

/** A number of nodes goes to the parameter with another name that leaves the fewest nodes without a counterpart. */
function sharedSize(
  first: Instance,
  name: string,
  second: AnySystem,
  values: Values,
): Values | undefined {
  const size = first.parameters[name];
  if (typeof size !== 'number' || size > first.nodes.length) return undefined;
  const setsSize = [-2, -1, 1].some((by) => {
    const { nodes } =
      validInstance(first.system, { ...first.parameters, [name]: size + by }) ?? first;
    return nodes.length !== first.nodes.length;
  });
  if (!setsSize) return undefined;
  const unmatched = (other: Instance): number =>
    first.nodes.length + other.nodes.length - 2 * nodeCounterparts(first, other).size;
  const current = instantiate(second, values);
  let best: { readonly values?: Values; readonly unmatched: number } = {
    unmatched: unmatched(current),
  };
  for (const [key, value] of Object.entries(current.parameters)) {
    if (typeof value !== 'number' || Object.hasOwn(first.parameters, key)) continue;
    const changed = { ...values, [key]: size };
    const count = unmatched(validInstance(second, changed) ?? current);
    if (count < best.unmatched) best = { values: changed, unmatched: count };
  }
  return best.values;
}

function validInstance(system: AnySystem, values: Values): Instance | undefined {
  let instance: Instance | undefined;
  rejectionOf(() => (instance = instantiate(system, values)));
  return instance;
}
