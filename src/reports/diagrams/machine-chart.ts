/** Draws XState machines as statecharts from their resolved definitions, so the diagram always matches the code. */
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { childrenOf, isInside, machineArrows, transitionsOf } from './machine-arrows.ts';
import type { Chart, ChartState } from './statechart.ts';
import { triggerOf } from './transition-labels.ts';

/** The statechart of the machines. `marked` lists the active states as `machine id.path`, such as `bank.open`. */
export function machineChart(
  title: string,
  machines: readonly AnyStateMachine[],
  marked: readonly string[] = [],
): Chart {
  const roots = machines.map(({ root }) => root as AnyStateNode);
  const ways = roots.flatMap(machineArrows).map(({ from, to, labels }) => ({
    from: isInside(to, from) ? anyStateId(from) : from.id,
    to: to.id,
    label: labels.join('\n'),
  }));
  const sources = new Set(ways.map(({ from }) => from));
  const states = roots.map((root) => stateOf(root, sources));
  return { title, states, ways, marked, isMachine: true };
}

const anyStateId = ({ id }: AnyStateNode): string => `${id}.*`;

function stateOf(node: AnyStateNode, sources: ReadonlySet<string>): ChartState {
  const children = childrenOf(node).map((child) => stateOf(child, sources));
  if (sources.has(anyStateId(node)))
    children.push({ id: anyStateId(node), name: 'any state', kind: 'any' });
  const initial = node.type === 'parallel' ? undefined : node.initial?.target[0]?.id;
  const note =
    node.type === 'history' ? `${node.history || 'shallow'} history` : internalEvents(node);
  return {
    id: node.id,
    name: node.key,
    isParallel: node.type === 'parallel',
    ...(node.type === 'final' && { kind: 'final' }),
    ...(children.length > 0 && { children }),
    ...(note !== '' && { note }),
    ...(initial !== undefined && { initial }),
  };
}

/** The events that a state handles without being left. */
function internalEvents(node: AnyStateNode): string {
  const internal = transitionsOf(node).filter(({ target = [] }) => target.length === 0);
  const events = [...new Set(internal.map((each) => triggerOf(each).event))].filter(Boolean);
  return events.length > 3
    ? `${events.slice(0, 2).join(', ')} and ${events.length - 2} more`
    : events.join(', ');
}
