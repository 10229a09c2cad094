/** The benchmark of `compare A B ...` in the terminal, with a column for each system. */
import { adviceOf, inequalitiesOf, situationOf } from '../../studies/benchmark/advice.ts';
import { type BenchmarkData, cellOf, columnsOf } from '../../studies/benchmark/columns.ts';
import { noteOf, type TableCell } from '../../studies/protocols/protocol-cells.ts';
import type { Io } from '../io.ts';
import { paintVerdict, table, wrapText } from './layout.ts';

export function benchmarkText(data: BenchmarkData, io: Io): string {
  const { rows } = data;
  const lines = (texts: readonly string[]): string =>
    texts.map((text) => wrapText(text, io.width)).join('');
  const verdicts = rows.map(
    ({ verdict, evidence }) => `${paintVerdict(verdict, verdict, io.hasColour)} (${evidence})`,
  );
  const figures = columnsOf(rows).map(({ name, group, head }) => [
    group === 'per operation' ? head : `${group.replace('worst ', '')}\u00a0${head}`,
    ...rows.map((row) => cellText(cellOf(row, name))),
  ]);
  const inequalities = inequalitiesOf(data).map((text) => wrapText(`- ${text}`, io.width, 0, 2));
  return [
    lines(adviceOf(data).map(({ text }) => text)),
    lines([
      `${situationOf(data)} Costs are per operation, and ranges are 95\u00a0% confidence intervals.`,
    ]),
    table(['', ...rows.map(({ system }) => system)], [['verdict', ...verdicts], ...figures], io),
    inequalities.length === 0 ? '' : `Not equal:\n${inequalities.join('')}`,
  ]
    .map((part) => part && `${part.replaceAll('\u00a0', ' ')}\n`)
    .join('');
}

const cellText = (cell: TableCell): string =>
  [`${cell.value}${cell.interval ? ` (${cell.interval})` : ''}`, noteOf(cell)]
    .filter(Boolean)
    .join(', ');
