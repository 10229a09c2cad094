/**
 * Runs the cells of a page on Notebook Kit's runtime. A cell starts when it comes near the viewport, or when a cell that
 * has started needs its values. A cell whose output is out of date has `aria-busy`.
 */
import { define, main, observe } from '@observablehq/notebook-kit/runtime';

interface Cell {
  readonly elementId: string;
  /** Whether the cell is a value in the prose. */
  readonly isValue: boolean;
  readonly inputs: string[];
  readonly outputs: string[];
  readonly autodisplay: boolean;
  readonly body: (...inputs: unknown[]) => unknown;
}

interface Observer {
  pending?(): void;
  fulfilled(value: unknown): void;
  rejected(error: unknown): void;
}

const elementOf = ({ elementId }: Cell) => document.getElementById(elementId) as HTMLDivElement;

/** `imports` loads each imported name. The runtime calls a loader only when a cell that has started needs it. */
export function runCells(
  imports: Readonly<Record<string, () => Promise<unknown>>>,
  cells: readonly Cell[],
): void {
  for (const [name, load] of Object.entries(imports)) main.define(name, [], load);
  const cellByOutput = new Map(cells.flatMap((cell) => cell.outputs.map((name) => [name, cell])));
  const waiting = new Set(cells);
  const start = (cell: Cell | undefined): void => {
    if (cell === undefined || !waiting.delete(cell)) return;
    for (const name of cell.inputs) start(cellByOutput.get(name));
    defineCell(cell, cells.indexOf(cell));
  };
  const startVisible: IntersectionObserverCallback = (entries) => {
    const visible = entries.filter((entry) => entry.isIntersecting).map(({ target }) => target);
    for (const cell of waiting)
      if (visible.some((element) => element.contains(elementOf(cell)))) start(cell);
  };
  const near = new IntersectionObserver(startVisible, { rootMargin: '200px 0px' });
  // A chart or an editor is a large download, and has a stand-in. So it waits until it is well on the screen.
  const onScreen = new IntersectionObserver(startVisible, { rootMargin: '0px 0px -20% 0px' });
  for (const element of document.querySelectorAll('.observablehq--cell'))
    (element.querySelector(':scope > :is(img, .placeholder)') ? onScreen : near).observe(element);
  // A printed page has no viewport.
  addEventListener('beforeprint', () => cells.forEach(start));
}

function defineCell(cell: Cell, id: number): void {
  const root = elementOf(cell);
  root.setAttribute('aria-busy', 'true');
  const state = { root, expanded: [], variables: [] };
  const definition = { ...cell, id };
  const standard = observe(state, definition);
  const observer: Observer = cell.isValue
    ? {
        fulfilled: (value) => root.replaceChildren(String(value)),
        rejected: (error) => standard.rejected(error),
      }
    : standard;
  define(state, definition, () => ({
    ...standard,
    pending() {
      root.setAttribute('aria-busy', 'true');
      observer.pending?.();
    },
    fulfilled(value: unknown) {
      observer.fulfilled(value);
      root.removeAttribute('aria-busy');
    },
    rejected(error: unknown) {
      observer.rejected(error);
      root.removeAttribute('aria-busy');
    },
  }));
}
