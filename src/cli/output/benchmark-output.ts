/** The benchmark of `compare A B ...` in the terminal, with a column for each system. */

import { paintVerdict, table, wrapText } from '../../reports/text/layout.ts';
import { adviceOf, inequalitiesOf, situationOf } from '../../studies/benchmark/advice.ts';
import {
  type BenchmarkData,
  cellOf,
  columnsOf,
  type FigureRow,
  partsOf,
} from '../../studies/benchmark/columns.ts';
import { noteOf, type TableCell } from '../../studies/protocols/protocol-cells.ts';
import type { Io } from '../io.ts';

/** What is printed before the systems are verified. */
export function figuresText(data: BenchmarkData<FigureRow>, io: Io): string {
  const { rows, deployment } = data;
  const figures = columnsOf(rows).map(({ name, label }) => {
    const omitsLoad = deployment.perSecond > 0 && (name === 'messages' || name === 'fsyncs');
    return [
      `${unbroken(label)}${omitsLoad ? ', without\u00a0load' : ''}`,
      ...rows.map((row) => cellText(cellOf(row, name))),
    ];
  });
  const parts = partsOf(rows).map(({ label, cells }) => [label, ...cells.map(cellText)]);
  const inequalities = inequalitiesOf(data).map((text) => wrapText(`- ${text}`, io.width, 0, 2));
  return paragraphs([
    wrapText(
      `${situationOf(data)} Costs are per operation, and ranges are 95\u00a0% confidence intervals.`,
      io.width,
    ),
    figures.length === 0
      ? ''
      : table(['', ...rows.map(({ system }) => system)], [...figures, ...parts], io),
    inequalities.length === 0 ? '' : `Not equal:\n${inequalities.join('')}`,
  ]);
}

export function rankingText(data: BenchmarkData, io: Io): string {
  const verdicts = data.rows.map(({ system, verdict, evidence }) => [
    system,
    paintVerdict(verdict, verdict, io.hasColour),
    evidence,
  ]);
  return paragraphs([
    table(['system', 'verdict', 'evidence'], verdicts, io),
    adviceOf(data)
      .map(({ text }) => wrapText(text, io.width, 0, 2))
      .join(''),
  ]);
}

const unbroken = (text: string): string => text.replaceAll(' ', '\u00a0');

const paragraphs = (parts: readonly string[]): string =>
  parts.map((part) => part && `${part.replaceAll('\u00a0', ' ')}\n`).join('');

const cellText = (cell: TableCell): string =>
  [`${cell.value}${cell.interval ? ` (${cell.interval})` : ''}`, noteOf(cell)]
    .filter(Boolean)
    .join(', ');
