/** Writes tables as HTML, with optional groups of rows and of columns. */
import { element, escapeHtml } from './markup.ts';

interface Column<T> {
  readonly head: string;
  readonly isNumber?: boolean;
  /** A heading above the adjacent columns that have the same group. */
  readonly group?: string | undefined;
  /** Returns the HTML of this column's cell in a row. */
  readonly cell: (row: T) => string;
}

interface Layout {
  /** On a narrow screen each row is a card, with its first cell as the title. */
  readonly isCards?: boolean | undefined;
  /** For each row that begins a group, the HTML of the group's heading. */
  readonly headings?: readonly (string | undefined)[];
}

/** An HTML table. Set `isWide` if the cells hold sentences: the table then scrolls on a narrow screen. */
export function table<T>(
  rows: readonly T[],
  columns: readonly Column<T>[],
  isWide = false,
  { isCards = false, headings = [] }: Layout = {},
): string {
  const startsGroup = (index: number): boolean =>
    index > 0 && columns[index]?.group !== columns[index - 1]?.group;
  const classOf = (index: number): string | undefined =>
    classNames({ number: columns[index]?.isNumber, 'group-start': startsGroup(index) });
  const heads = columns.map(({ head }, index) =>
    element('th', { scope: 'col', class: classOf(index) }, escapeHtml(head)),
  );
  const body = rows.map((row, rowIndex) => {
    const cells = columns.map(({ head, group, cell }, index) => {
      const content = cell(row);
      if (!isCards) return element('td', { class: classOf(index) }, content);
      if (index === 0) return element('th', { scope: 'row' }, content);
      // A card hides the head of the table, so each cell carries its own label.
      const labels = { 'data-group': startsGroup(index) ? group : undefined };
      const value = element('div', { 'data-label': head }, `<div>${content}</div>`);
      return element('td', { class: classOf(index), ...labels }, value);
    });
    const heading = headings[rowIndex];
    if (heading === undefined) return `<tr>${cells.join('')}</tr>`;
    const title = element('th', { scope: 'rowgroup', colspan: columns.length }, heading);
    return `${rowIndex > 0 ? '</tbody><tbody>' : ''}<tr class="group">${title}</tr><tr>${cells.join('')}</tr>`;
  });
  return element(
    'table',
    { class: classNames({ wide: isWide && !isCards, 'as-cards': isCards }) },
    `<thead>${groupRow(columns)}<tr>${heads.join('')}</tr></thead><tbody>${body.join('')}</tbody>`,
  );
}

/** The row with the headings of the column groups; empty if there are none. */
function groupRow(columns: readonly { readonly group?: string | undefined }[]): string {
  const groups = columns.map(({ group }) => group);
  if (groups.every((group) => group === undefined)) return '';
  const starts = [...groups.keys()].filter(
    (index) => index === 0 || groups[index] !== groups[index - 1],
  );
  const cells = starts.map((start, index) => {
    const colspan = (starts[index + 1] ?? groups.length) - start;
    const group = groups[start];
    return group === undefined
      ? `<td colspan="${colspan}"></td>`
      : element('th', { scope: 'colgroup', colspan, class: 'group-start' }, escapeHtml(group));
  });
  return `<tr class="group">${cells.join('')}</tr>`;
}

function classNames(flags: Readonly<Record<string, boolean | undefined>>): string | undefined {
  const names = Object.keys(flags).filter((name) => flags[name] === true);
  return names.length === 0 ? undefined : names.join(' ');
}
