/** What `compare` prints: the findings, the numbers that are not as claimed, and where the pages are. */
import type { Cell, Comparison } from '../../studies/index.ts';
import type { Io } from '../io.ts';
import { jsonDocument } from './json-document.ts';
import { paint, table, wrapped } from './layout.ts';
import { grouped } from './words.ts';

/** The command and the files that it wrote. */
export interface Written {
  readonly command: string;
  readonly pages: readonly string[];
  readonly data: string;
}

export function compareText(
  { cells, isEqual, findings = [] }: Comparison,
  { command, pages, data }: Written,
  io: Io,
): string {
  const { width, hasColour } = io;
  const unequal = cells.filter((cell) => !cell.isEqual);
  const [first = '', ...others] = pages;
  return [
    `${paint('dim', command, hasColour)}\n\n`,
    ...findings.map(({ title }) => wrapped(`- ${title}.`, width, 0, 2)),
    findings.length === 0 ? countsTable(cells, io) : '',
    '\n',
    unequal.length === 0
      ? ''
      : `${table(['not as claimed', 'claim', 'found'], unequal.map(unequalRow), io)}\n`,
    wrapped(
      isEqual
        ? paint(
            'green',
            `All ${grouped(cells.length)} numbers and verdicts are as claimed.`,
            hasColour,
          )
        : paint(
            'red',
            `${grouped(unequal.length)} of ${grouped(cells.length)} are not as claimed.`,
            hasColour,
          ),
      width,
    ),
    '\n',
    wrapped(`Open ${paint('bold', first, hasColour)}`, width),
    // Each on a line of its own, so that a terminal can open it.
    ...others.map((page) => `     ${page}\n`),
    wrapped(`Data ${data}`, width),
  ].join('');
}

/** Explains why the pages were written to a subfolder. */
export function otherReport(out: string): string {
  return `${out} has the report of another comparison, which stays as it is.`;
}

/** How many cells of each figure are as claimed. */
function countsTable(cells: readonly Cell[], io: Io): string {
  const figures = new Map<string, Cell[]>();
  for (const cell of cells) figures.set(cell.figure, [...(figures.get(cell.figure) ?? []), cell]);
  const rows = [...figures].map(([figure, members]) => {
    const equal = members.filter((cell) => cell.isEqual).length;
    const colour = equal === members.length ? 'green' : 'red';
    return [figure, paint(colour, `${equal} of ${members.length}`, io.hasColour)];
  });
  return table(['figure', 'as claimed'], rows, io);
}

function unequalRow({ figure, what, claim, found }: Cell): readonly string[] {
  return [`${figure}: ${what}`, claim, found];
}

/** The output after Ctrl-C. */
export function unfinishedReport(out: string, json: boolean, io: Io): string {
  if (json) return jsonDocument({ folder: out, complete: false });
  return wrapped(
    `Stopped: the report in ${out} is not complete. The same command makes all of it.`,
    io.width,
  );
}
