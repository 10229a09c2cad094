// State diagrams of machines as Mermaid text, which hosting sites render. They are drawn from XState's resolved
// machine, so they always match the code.
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { transitionsOf } from '../../src/reports/diagrams/machine-arrows.ts';
import { machineChart } from '../../src/reports/diagrams/machine-chart.ts';
import type { ChartState } from '../../src/reports/diagrams/statechart.ts';
import { triggerOf } from '../../src/reports/diagrams/transition-labels.ts';
import { markdownTable } from './generated.ts';

/** The machine's statechart in Mermaid. States are declared first, since Mermaid puts each where it first appears. */
export function stateDiagram(machine: AnyStateMachine): string {
  const { states, ways } = machineChart('', [machine]);
  const names = new Map<string, string>();
  const declare = (
    { children = [], initial, isParallel }: ChartState,
    prefix: string,
  ): string[] => {
    const lines = children.flatMap((child, index) => {
      const name = prefix + child.name.replace(/\W/g, '');
      names.set(child.id, name);
      const head = name === child.name ? `state ${name}` : `state "${child.name}" as ${name}`;
      const divider = isParallel && prefix !== '' && index > 0 ? ['--'] : [];
      if (child.children === undefined) return [...divider, ...(name === child.name ? [] : [head])];
      return [...divider, `${head} {`, ...declare(child, `${name}_`), '}'];
    });
    if (initial !== undefined) lines.push(`[*] --> ${names.get(initial)}`);
    return lines.map((line) => `  ${line}`);
  };
  const declarations = states.flatMap((root) => declare(root, ''));
  const arrows = ways.map(
    ({ from, to, label }) =>
      `  ${names.get(from)} --> ${names.get(to)}${label ? `: ${label.replaceAll('\n', '<br>')}` : ''}`,
  );
  return ['```mermaid', 'stateDiagram-v2', ...declarations, ...arrows, '```', ''].join('\n');
}

/** A table of all transitions, including targetless ones, with the names of their guards and actions. */
export function transitionTable(machine: AnyStateMachine): string {
  const rows: string[][] = [];
  const visit = (node: AnyStateNode): void => {
    for (const transition of transitionsOf(node)) {
      const [target] = transition.target ?? [];
      const { event, conjuncts } = triggerOf(transition);
      rows.push([
        pathOf(node),
        event || 'at once',
        conjuncts.join(' and '),
        target === undefined ? '' : pathOf(target),
        [...transition.actions, ...entriesOf(target)].map(actionName).filter(Boolean).join(', '),
      ]);
    }
    for (const child of Object.values(node.states)) visit(child);
  };
  visit(machine.root as AnyStateNode);
  return markdownTable(['in', 'on', 'if', 'goes to', 'doing'], rows);
}

/** The entry actions of a state and of its initial descendants. */
function entriesOf(node: AnyStateNode | undefined): readonly unknown[] {
  return node === undefined ? [] : [...node.entry, ...entriesOf(node.initial?.target[0])];
}

function actionName(action: unknown): string {
  const name = typeof action === 'string' ? action : (action as { readonly type?: string }).type;
  // Omit XState's built-in actions, which start and stop timers. The column "on" already shows the timers.
  return name === undefined || name.startsWith('xstate.') ? '' : name;
}

function pathOf({ path }: AnyStateNode): string {
  return path.join('.');
}
