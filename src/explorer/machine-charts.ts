/**
 * Maps processes to statecharts and finds their active states. The charts are drawn in Node (drawn-charts.ts) and
 * sent with the page.
 */
import type { AnyStateMachine, AnyStateNode, StateValue } from 'xstate';
import { Digest } from '../model/data/digest.ts';
import type { Instance } from '../model/index.ts';
import { machineChart } from '../reports/diagrams/machine-chart.ts';

/** Statecharts as SVG, by {@link chartKey}. */
export type DrawnCharts = Readonly<Record<string, string>>;

const chartKeys = new WeakMap<AnyStateMachine, string>();

/** A hash of the machine's states and transitions, so that a page never shows another machine's chart. */
export function chartKey(machine: AnyStateMachine): string {
  const cached = chartKeys.get(machine);
  if (cached !== undefined) return cached;
  const digest = new Digest();
  digest.text(JSON.stringify(machineChart('', [machine])));
  const key = digest.hex();
  chartKeys.set(machine, key);
  return key;
}

/** The ids of the active leaf states; several for parallel states. */
export function activeStates({ root }: AnyStateMachine, value: StateValue): readonly string[] {
  return leafStates(root as AnyStateNode, value);
}

/** The names of all states of the machines of a system. */
export function stateNames({ nodes }: Instance): ReadonlySet<string> {
  const descendantKeys = (node: AnyStateNode): readonly string[] =>
    Object.values(node.states).flatMap((child) => [
      child.key,
      ...descendantKeys(child as AnyStateNode),
    ]);
  const definitions = nodes.flatMap(({ processes, families }) => [
    ...processes,
    ...families.values(),
  ]);
  return new Set(
    definitions.flatMap(({ stepper }) => descendantKeys(stepper.machine.root as AnyStateNode)),
  );
}

function leafStates(node: AnyStateNode, value: StateValue | undefined): readonly string[] {
  const parts =
    typeof value === 'string' ? [[value, undefined] as const] : Object.entries(value ?? {});
  const leaves = parts.flatMap(([name, inner]) => {
    const child = node.states[name] as AnyStateNode | undefined;
    return child === undefined ? [] : leafStates(child, inner);
  });
  return leaves.length === 0 ? [node.id] : leaves;
}
