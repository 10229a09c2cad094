/** Draws XState machines as statecharts from their resolved definitions, so the diagram always matches the code. */
import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import type { Chart, ChartState, ChartWay } from './statechart.ts';

/** The statechart of the machines. `marked` lists the active states as `machine id.path`, such as `bank.open`. */
export function machineChart(
  title: string,
  machines: readonly AnyStateMachine[],
  marked: readonly string[] = [],
): Chart {
  const edges: ChartWay[] = [];
  const states = machines.map((machine) => stateOf(machine.root as AnyStateNode, edges));
  return { title, states, ways: edges, marked };
}

function stateOf(node: AnyStateNode, edges: ChartWay[]): ChartState {
  const internalTransitions: string[] = [];
  for (const transition of [...(node.always ?? []), ...[...node.transitions.values()].flat()]) {
    const [target] = transition.target ?? [];
    const label = labelOf(transition);
    if (target === undefined) internalTransitions.push(label);
    else edges.push({ from: node.id, to: target.id, label });
  }
  const children = Object.values(node.states).map((child) => stateOf(child as AnyStateNode, edges));
  const initial = node.type === 'parallel' ? undefined : node.initial?.target[0]?.id;
  const events = [...new Set(internalTransitions.filter((label) => label !== ''))];
  const note = events.length > 3 ? `${events.slice(0, 3).join(', ')}, ...` : events.join(', ');
  return {
    id: node.id,
    name: node.key,
    isParallel: node.type === 'parallel',
    ...(children.length > 0 && { children }),
    ...(note !== '' && { note }),
    ...(initial !== undefined && { initial }),
  };
}

/**
 * A transition's label, such as `REPLY [isNew]`. A delayed one is `after TIME`; an eventless one has only its guard.
 */
function labelOf({ eventType, guard }: AnyTransitionDefinition): string {
  const [, delay] = /^xstate\.after\.([^.]+)\./.exec(eventType) ?? [];
  const event = delay === undefined ? eventType : `after ${delay}`;
  const name =
    typeof guard === 'string' ? guard : (guard as { readonly type?: string } | undefined)?.type;
  return [event, name === undefined ? '' : `[${name}]`].filter((part) => part !== '').join(' ');
}
