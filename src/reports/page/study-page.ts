/**
 * The layout of every study page: a three-sentence summary and a chart, further sections, and each measurement next to
 * its expected value.
 */
import { calledAs } from './called-as.ts';
import { type Cell, contradictsClaim, matchSummary } from './cells.ts';
import {
  type Block,
  code,
  type Document,
  dataFile,
  details,
  figure,
  heading,
  type Inline,
  paragraph,
  type Table,
  type Text,
  table,
  withTone,
} from './document.ts';

/** A figure with its explanation and its data. */
export interface Section {
  readonly heading: string;
  readonly text: Text;
  /** The charts, shown side by side if there is room, or a table. */
  readonly charts: readonly Block[];
  /** The legend, with runs, seeds and intervals. */
  readonly caption: string;
  /** The name of the data file. */
  readonly file: string;
  readonly data: unknown;
  /** The same data as a table. */
  readonly table?: Table;
  readonly note?: Text;
}

export interface StudyPage {
  readonly title: string;
  /** The research question, the result, and the conclusion. */
  readonly summary: readonly [string, string, string];
  /** The arguments of `compare` that generate this page, such as `paxos --quick`. */
  readonly command: string;
  /** Content that precedes the first chart. */
  readonly overview?: readonly Block[];
  /** The chart of the first section follows the summary directly. */
  readonly sections: readonly [Section, ...Section[]];
  /** Further content, after the sections. */
  readonly blocks?: readonly Block[];
  readonly cells: readonly Cell[];
}

/** Formats a Counterpoint command with these arguments as inline code. */
export const commandLine = (args: string): Inline => code(`${calledAs} ${args}`);

export function studyPage(page: StudyPage): Document {
  const { title, summary, sections, blocks = [], cells } = page;
  const command = commandLine(`compare ${page.command}`.trim());
  const [first, ...laterSections] = sections;
  return {
    title,
    blocks: [
      paragraph(summary.join(' '), 'lead'),
      ...(page.overview ?? []),
      figureOf(first, command),
      ...tallyBanner(cells),
      heading(first.heading),
      paragraph(first.text),
      ...afterFigure(first),
      ...laterSections.flatMap((section) => [
        heading(section.heading),
        paragraph(section.text),
        figureOf(section, command),
        ...afterFigure(section),
      ]),
      ...blocks,
      ...cellSection(cells),
    ],
    footer: ['Written by ', command, '. The same command reproduces it byte for byte.'],
  };
}

function figureOf({ charts, caption, file, data }: Section, command: Inline): Block {
  return figure(charts, [caption, ' Made by ', command, '. Data: ', dataFile(file, data), '.']);
}

function afterFigure({ table: rows, note }: Section): readonly Block[] {
  return [
    ...(rows === undefined ? [] : [details('The data as a table', [rows])]),
    ...(note === undefined ? [] : [paragraph(note, 'note')]),
  ];
}

function tallyBanner(cells: readonly Cell[]): readonly Block[] {
  if (cells.length === 0) return [];
  const hasMismatch = cells.some(contradictsClaim);
  const mismatchNote = hasMismatch
    ? ' Those that differ from their claims are listed at the end.'
    : '';
  return [
    paragraph(
      `${matchSummary(cells).join('; ')}.${mismatchNote}`,
      hasMismatch ? 'unequal' : 'equal',
    ),
  ];
}

export const basisLegend =
  'Published: printed in a paper, or produced by its authors’ tool. Fitted: published, but the model’s inputs were tuned to it, so a match is weak evidence. Derived: a formula, reference model or claim of this project. Too few runs to tell: the value is outside its tolerance, but its confidence interval is not.';

/** The table text for whether a measurement matches its expected value. */
export function matchText(cell: Pick<Cell, 'isEqual' | 'isInconclusive'>): Text {
  if (cell.isEqual) return 'yes';
  return cell.isInconclusive
    ? withTone('unknown', 'too few runs to tell')
    : withTone('violated', 'no');
}

export function cellTable(cells: readonly Cell[]): Table {
  return table(
    'Measured and expected values',
    cells,
    [
      { head: 'figure', cell: (row) => row.figure },
      { head: 'quantity', cell: (row) => row.what },
      { head: 'expected', cell: (row) => row.claim },
      { head: 'measured', cell: (row) => row.found },
      { head: 'match', cell: matchText },
      { head: 'basis', cell: (row) => row.basis },
      { head: 'source', cell: (row) => row.source },
    ],
    { isWide: true },
  );
}

function cellSection(cells: readonly Cell[]): readonly Block[] {
  if (cells.length === 0) return [];
  const mismatches = cells.filter(contradictsClaim);
  return [
    heading('Measured against expected'),
    ...(mismatches.length === 0 ? [] : [cellTable(mismatches)]),
    details(cells.length === 1 ? 'The figure' : `All ${cells.length} figures`, [cellTable(cells)]),
    paragraph([basisLegend, ' Data: ', dataFile('cells.json', cells), '.'], 'note'),
  ];
}
