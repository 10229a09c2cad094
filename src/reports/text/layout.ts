/** Formats text for a terminal of any width: tables, word wrapping and colours. */
import Table from 'cli-table3';
import type { Verdict } from '../../index.ts';

export interface Terminal {
  /** The width in columns. */
  readonly width: number;
  readonly hasColour: boolean;
}

const noBorders = {
  top: '',
  'top-mid': '',
  'top-left': '',
  'top-right': '',
  bottom: '',
  'bottom-mid': '',
  'bottom-left': '',
  'bottom-right': '',
  left: '',
  'left-mid': '',
  mid: '',
  'mid-mid': '',
  right: '',
  'right-mid': '',
  middle: '  ',
};

/**
 * A borderless table. If it is too wide, the widest columns are narrowed first and their text is wrapped. A column
 * stays as wide as its longest word where possible. A column that is empty in every row is omitted.
 */
export function table(
  fullHead: readonly string[] | undefined,
  fullRows: readonly (readonly string[])[],
  { width, hasColour }: Terminal,
): string {
  const hasContent = (_: string, column: number): boolean =>
    fullRows.some((row) => (row[column] ?? '') !== '');
  const head = fullHead?.filter(hasContent);
  const rows = fullRows.map((row) => row.filter(hasContent));
  const allRows = head === undefined ? rows : [head, ...rows];
  const columns = Math.max(0, ...allRows.map((row) => row.length));
  if (columns === 0) return '';
  const widths = fitColumnWidths(allRows, columns, width);
  const grid = new Table({
    ...(head === undefined ? {} : { head: head.map((text) => paint('dim', text, hasColour)) }),
    chars: noBorders,
    style: { 'padding-left': 0, 'padding-right': 0, head: [], border: [] },
    colWidths: widths,
    wordWrap: true,
  });
  for (const row of rows)
    grid.push(
      Array.from({ length: columns }, (_, column) =>
        breakLongWords(row[column] ?? '', widths[column]),
      ),
    );
  return `${grid
    .toString()
    .split('\n')
    .map((line) => line.trimEnd())
    .join('\n')}\n`;
}

const columnGap = 2;

function fitColumnWidths(
  rows: readonly (readonly string[])[],
  columns: number,
  width: number,
): readonly number[] & number[] {
  const widest = (measure: (text: string) => number): number[] =>
    Array.from({ length: columns }, (_, column) =>
      Math.max(1, ...rows.map((row) => measure(row[column] ?? ''))),
    );
  const widths = widest((text) => plainLength(text));
  const longestWords = widest((text) => Math.max(...text.split(' ').map(plainLength)));
  const availableWidth = Math.max(columns, width - columnGap * (columns - 1));
  const total = (): number => widths.reduce((sum, columnWidth) => sum + columnWidth, 0);
  const narrow = (minWidthOf: (column: number) => number): void => {
    while (total() > availableWidth) {
      const candidates = widths.map((columnWidth, column) =>
        columnWidth > minWidthOf(column) ? columnWidth : 0,
      );
      const maxWidth = Math.max(...candidates);
      if (maxWidth === 0) return;
      const column = candidates.indexOf(maxWidth);
      widths[column] = maxWidth - 1;
    }
  };
  narrow((column) => longestWords[column] ?? 1);
  narrow(() => 4);
  return widths;
}

/**
 * Splits words that are wider than their column, after a punctuation mark if possible: `p1@before:1:` becomes `p1@` and
 * `before:1:`.
 */
function breakLongWords(text: string, width: number | undefined): string {
  if (width === undefined || text.includes('\u001b')) return text;
  return text
    .split(' ')
    .map((word) => splitWord(word, width).join(' '))
    .join(' ');
}

function splitWord(word: string, width: number): readonly string[] {
  if (word.length <= width) return [word];
  const separatorIndex = Math.max(
    ...['@', ':', '/', '-'].map((separator) => word.lastIndexOf(separator, width - 1)),
  );
  const splitAt = separatorIndex > 0 ? separatorIndex + 1 : width;
  return [word.slice(0, splitAt), ...splitWord(word.slice(splitAt), width)];
}

/** A non-breaking space for {@link wrapText}: `crashes <= 1` stays on one line. */
export const nonBreakingSpace = '\u00a0';

/** Wraps text at spaces. Later lines are indented by `hanging` more columns than the first. */
export function wrapText(text: string, width: number, indent = 0, hanging = 0): string {
  const lines: string[] = [];
  let line = ' '.repeat(indent);
  let isLineEmpty = true;
  for (const word of text.split(' ')) {
    if (!isLineEmpty && plainLength(line) + 1 + plainLength(word) > width) {
      lines.push(line);
      line = ' '.repeat(indent + hanging);
      isLineEmpty = true;
    }
    line += isLineEmpty ? word : ` ${word}`;
    isLineEmpty = false;
  }
  lines.push(line);
  return `${lines.join('\n').replaceAll(nonBreakingSpace, ' ')}\n`;
}

/** Capitalizes a leading "the". Any other first word may be a name, and is left unchanged. */
export const asSentence = (text: string): string => text.replace(/^the /, 'The ');

const colours = { red: 31, green: 32, yellow: 33, dim: 2, bold: 1 } as const;

export function paint(colour: keyof typeof colours, text: string, hasColour: boolean): string {
  return hasColour ? `\u001b[${colours[colour]}m${text}\u001b[0m` : text;
}

/** A verdict in colour: `holds` green, `violated` red, `unknown` yellow. */
export function paintVerdict(verdict: Verdict, text: string, hasColour: boolean): string {
  const colour = { holds: 'green', violated: 'red', unknown: 'yellow' } as const;
  return paint(colour[verdict], text, hasColour);
}

/** East Asian characters that take two columns. */
const wide =
  /[\u1100-\u115f\u2e80-\ua4c6\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6b\uff01-\uff60\uffe0-\uffe6]/g;

function plainLength(text: string): number {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: colours take no room on the screen
  return text.replace(/\u001b\[\d+m/g, '').replace(wide, '  ').length;
}
