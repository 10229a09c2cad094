/** Writes the controls and the output of cells as blocks of Markdown. */
import type { Control } from './run-cells.ts';

/** The initial values of controls. A text area is shown with its content. */
export function controlBlocks(controls: readonly Control[]): string[] {
  const settings = controls.flatMap(({ label, value, format = String }) =>
    label === undefined ? [] : `${escaped(label)}: *${escaped(format(value))}*`,
  );
  const texts = controls.flatMap(({ label, value }) =>
    label === undefined && typeof value === 'string' ? fenced(value) : [],
  );
  return [...(settings.length > 0 ? [`> ${settings.join(' · ')}`] : []), ...texts];
}

/** Leaves out what the page collapses, and its links to the explorer. `store` gives the path of a picture to show. */
export function outputBlocks(
  node: Node,
  store: (picture: Element) => string | undefined,
): string[] {
  if (node.nodeType === node.TEXT_NODE) return [textOf(node)].filter(Boolean);
  const element = node as Element;
  const children = [...element.children];
  switch (element.localName) {
    case 'details':
    case 'style':
      return [];
    case 'svg': {
      const path = store(element);
      return path ? [`![${escaped(element.getAttribute('aria-label') ?? '')}](${path})`] : [];
    }
    case 'table':
      return [tableText([...(element as HTMLTableElement).rows].map(({ cells }) => [...cells]))];
    case 'pre':
      return [fenced(element.textContent ?? '')];
    case 'dl': {
      const parts = children.map((child) =>
        child.localName === 'dt' ? `\n- ${textOf(child)}:` : ` ${textOf(child)}`,
      );
      return [parts.join('').trim()];
    }
    case 'ol':
    case 'ul': {
      const bullet = element.localName === 'ol' ? '1.' : '-';
      return [children.map((item) => `${bullet} ${textOf(item)}`).join('\n')];
    }
    case 'p':
      return element.querySelector('a, button')?.textContent === element.textContent
        ? []
        : [textOf(element)];
    default:
      return [...element.childNodes].flatMap((child) => outputBlocks(child, store));
  }
}

function tableText(rows: readonly (readonly Node[])[]): string {
  const [heading, ...body] = rows.map((row) => `| ${row.map(textOf).join(' | ')} |`);
  return [heading, `|${'---|'.repeat(rows[0]?.length ?? 0)}`, ...body].join('\n');
}

const textOf = ({ textContent }: Node): string => escaped(textContent ?? '');

const escaped = (text: string): string =>
  text
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/[\\`*_[<|~$&]/g, '\\$&');

const fenced = (text: string): string => `\`\`\`text\n${text.trimEnd()}\n\`\`\``;
