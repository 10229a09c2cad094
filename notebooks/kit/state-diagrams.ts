/** Draws the manual's state diagrams. Their source is the Mermaid subset that test/examples/state-diagram.ts generates. */
import {
  type Chart,
  type ChartState,
  type ChartWay,
  statechart,
} from '../../src/reports/diagrams/statechart.ts';
import { scrolling } from '../../src/reports/page/page.ts';

const fence = /^```mermaid\nstateDiagram-v2\n(.*?)\n```$/gms;

/** Replaces each diagram of a Markdown page with a block of HTML. */
export async function withStateDiagrams(markdown: string): Promise<string> {
  const drawings: string[] = [];
  for (const [, source = ''] of markdown.matchAll(fence)) {
    const chart = parseStateDiagram(source);
    // A blank line would end the block.
    drawings.push(scrolling(await statechart(chart), chart.title).replaceAll('\n', ' '));
  }
  return markdown.replace(fence, () => drawings.shift() ?? '');
}

interface Draft extends ChartState {
  readonly children: Draft[];
  initial?: string;
  isParallel?: boolean;
}

/** The id of a nested state is its parent's id, an underscore, and its name. */
export function parseStateDiagram(source: string): Chart {
  const root: Draft = { id: '', name: '', children: [] };
  const states = new Map<string, Draft>();
  const stateOf = (id: string): Draft => {
    const known = states.get(id);
    if (known !== undefined) return known;
    const split = id.lastIndexOf('_');
    const state = { id, name: id.slice(split + 1), children: [] };
    (split < 0 ? root : stateOf(id.slice(0, split))).children.push(state);
    states.set(id, state);
    return state;
  };
  const ways: ChartWay[] = [];
  const open = [root];
  for (const line of source.split('\n').map((text) => text.trim())) {
    const [, name, id, opens] = /^state (?:"(.+)" as )?(\S+)( \{)?$/.exec(line) ?? [];
    const [, from, to, label] = /^(\S+) --> ([^\s:]+)(?:: (.*))?$/.exec(line) ?? [];
    if (id !== undefined) {
      Object.assign(stateOf(id), name && { name }, name === 'any state' && { kind: 'any' });
      if (opens) open.push(stateOf(id));
    } else if (line === '--') (open.at(-1) ?? root).isParallel = true;
    else if (line === '}') open.pop();
    else if (from === undefined || to === undefined)
      throw new Error(`the site cannot draw this line of a state diagram: ${line}`);
    else if (from === '[*]') (open.at(-1) ?? root).initial = stateOf(to).id;
    else
      ways.push({
        from: stateOf(from).id,
        to: stateOf(to).id,
        ...(label && { label: label.replaceAll('<br>', '\n') }),
      });
  }
  const title = `A statechart with the states ${root.children
    .filter(({ kind }) => kind !== 'any')
    .map(({ name }) => name)
    .join(', ')}`;
  return {
    title,
    states: root.children,
    ways,
    isMachine: true,
    ...(root.initial && { initial: root.initial }),
  };
}
