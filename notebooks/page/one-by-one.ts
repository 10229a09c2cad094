/** A table that fills row by row, so that the page stays responsive during long computations. */
import { table } from './show.ts';

type Row = Parameters<typeof table>[0][number];

/** Each row is computed after the rows above it are drawn. Computation stops if the table is removed from the page. */
export function rowByRow<T>(
  heading: Row,
  items: readonly T[],
  rowOf: (item: T) => Row,
): HTMLElement {
  const container = document.createElement('div');
  const rows: Row[] = [heading];
  const [first, ...remaining] = items;
  const add = (item: T): void => {
    rows.push(rowOf(item));
    container.replaceChildren(table(rows));
  };
  if (first !== undefined) add(first);
  container.setAttribute('aria-busy', String(remaining.length > 0));
  const addNext = (): void => {
    const item = remaining.shift();
    if (item !== undefined && container.isConnected) {
      add(item);
      setTimeout(addNext);
    } else container.removeAttribute('aria-busy');
  };
  setTimeout(addNext);
  return container;
}
