/**
 * Evaluates a lesson in Node with all controls at their defaults, and stores its values, tables and figures for readers
 * of the Markdown file.
 */
import { JSDOM, VirtualConsole } from 'jsdom';
import { portableSvg } from '../../src/reports/page/portable-svg.ts';
import { codeOf } from './cell-code.ts';
import { type Cell, cellsOf, figuresOf, valuesOf } from './cells.ts';
import { foldEnd, foldStart, outputEnd, outputStart, withoutGenerated } from './generated.ts';
import { controlBlocks, outputBlocks } from './output-markdown.ts';
import { cellRunner, type Output } from './run-cells.ts';

export interface Evaluation {
  /** The file with current values and output, and with folds around the code that the site hides or collapses. */
  readonly markdown: string;
  /** The SVG text of each figure, by file name. */
  readonly figures: ReadonlyMap<string, string>;
}

/** The result does not depend on what the file has stored. `prefix` begins the names of figures that it does not name. */
export async function evaluate(stored: string, prefix: string): Promise<Evaluation> {
  // Charts measure text with a canvas if there is one, and otherwise estimate its width.
  const { window } = new JSDOM('', { virtualConsole: new VirtualConsole() });
  Object.assign(globalThis, { document: window.document });
  const authored = withoutGenerated(stored);
  const cells = cellsOf(authored);
  const { run } = cellRunner(
    cells.filter(({ mode }) => mode === 'ts').map(({ value }) => value),
    { './page/cluster.ts': { cluster: clusterStub } },
  );
  const pictures = new Map<Element, string>();
  const store = (picture: Element): string | undefined => {
    if (pictures.has(picture)) return undefined;
    const file = fileNameOf(picture, prefix, [...figuresOf(authored), ...pictures.values()]);
    pictures.set(picture, file);
    return `figures/${file}`;
  };

  const blocks = new Map<Cell, readonly string[]>();
  for (const [index, cell] of cells.entries()) {
    if (cell.mode !== 'ts') continue;
    const output = await outputOf(cell, run);
    const page = rendered(output);
    const next = cells[index + 1];
    for (const [nth, file] of figuresOf(next?.mode === 'md' ? next.value : '').entries()) {
      const picture = page.querySelectorAll('svg')[nth];
      if (picture === undefined) throw new Error(`the cell above ${file} shows no picture`);
      pictures.set(picture, file);
    }
    blocks.set(cell, [...controlBlocks(output.controls), ...outputBlocks(page, store)]);
  }

  let markdown = withGenerated(authored, cells, blocks);
  for (const { text, expression } of valuesOf(authored)) {
    const { value } = (await run(`const value = (${expression});`)).values;
    const source = `<!--\${${expression}}-->`;
    markdown = markdown.replace(`**${text}**${source}`, () => `**${value}**${source}`);
  }
  const serializer = new window.XMLSerializer();
  const figures = [...pictures].map(
    ([picture, file]) => [file, `${portableSvg(serializer.serializeToString(picture))}\n`] as const,
  );
  return { markdown, figures: new Map(figures) };
}

/** A live cluster needs a browser. */
const clusterStub = (_: unknown, { title = 'A run', atMs = 0 }) =>
  Object.assign(document.createElement('p'), {
    textContent: `The site has a live cluster here: “${title}”.`,
    value: atMs,
  });

/** A cell that shows nothing runs only if another one needs it. */
async function outputOf({ value }: Cell, run: (cell: string) => Promise<Output>): Promise<Output> {
  if (!codeOf(value).inputs.some((name) => name === 'display' || name === 'view'))
    return { values: {}, shown: [], controls: [] };
  return run(value).catch((cause: unknown) => {
    throw new Error(`this cell threw an error:\n${value}`, { cause });
  });
}

function rendered({ shown }: Output): Element {
  const page = document.createElement('div');
  page.append(...shown);
  document.body.replaceChildren(page);
  return page;
}

function fileNameOf(picture: Element, prefix: string, taken: readonly string[]): string {
  const words = picture.getAttribute('aria-label')?.toLowerCase().match(/\w+/g) ?? ['figure'];
  const name = `${prefix}${words.slice(0, 6).join('-')}`;
  let file = `${name}.svg`;
  for (let count = 2; taken.includes(file); count++) file = `${name}-${count}.svg`;
  return file;
}

/** Adjacent hidden cells share one fold, which their output follows. */
function withGenerated(
  authored: string,
  cells: readonly Cell[],
  blocks: ReadonlyMap<Cell, readonly string[]>,
): string {
  const lines = authored.split('\n');
  const isHidden = (cell?: Cell): boolean => cell?.mode === 'ts' && !cell.pinned;
  const insert = (at: number, parts: readonly string[]): void => {
    lines[at] = [...parts, lines[at] ?? ''].join('\n\n');
  };
  // From the end, so that the output of a cell comes before the fold of the next one.
  for (let last = cells.length - 1; last >= 0; last--) {
    const cell = cells[last] as Cell;
    if (cell.mode !== 'ts' || (isHidden(cell) && isHidden(cells[last + 1]))) continue;
    let first = last;
    while (isHidden(cell) && isHidden(cells[first - 1])) first--;
    const output = cells.slice(first, last + 1).flatMap((each) => blocks.get(each) ?? []);
    const afterFence = cell.line + cell.value.split('\n').length;
    insert(lines[afterFence] === '' ? afterFence + 1 : afterFence, [
      ...(isHidden(cell) ? [foldEnd] : []),
      ...(output.length > 0 ? [outputStart, ...output, outputEnd] : []),
    ]);
    if (isHidden(cell)) insert((cells[first] as Cell).line - 2, [foldStart]);
  }
  return `${lines.join('\n').trimEnd()}\n`;
}
