/** The benchmark of `compare A B ...` in the terminal, with a column for each system. */

import { paint, paintVerdict, table, wrapText } from '../../reports/text/layout.ts';
import { pluralize } from '../../reports/verdict/phrases.ts';
import { adviceOf } from '../../studies/benchmark/advice.ts';
import {
  type BenchmarkData,
  cellOf,
  columnsOf,
  type FigureRow,
  isMeasured,
  loadColumns,
  partsOf,
} from '../../studies/benchmark/columns.ts';
import { grouped, inequalitiesOf, situationOf } from '../../studies/benchmark/conditions.ts';
import {
  latencyRunsLabel,
  latencyRunsOf,
  plainCell,
  summaryOf,
} from '../../studies/benchmark/summary.ts';
import type { Io } from '../io.ts';

/** What is printed before the systems are verified. */
export function figuresText(data: BenchmarkData<FigureRow>, isVerbose: boolean, io: Io): string {
  const lines = isVerbose ? allFigures(data) : summaryOf(data.rows);
  const inequalities = inequalitiesOf(data).map((text) => wrapText(`- ${text}`, io.width, 0, 2));
  return paragraphs([
    wrapText(situationOf(data), io.width),
    table(['(95\u00a0% interval)', ...data.rows.map(({ system }) => system)], lines, io),
    isVerbose && inequalities.length > 0 ? `Not equal:\n${inequalities.join('')}` : '',
  ]);
}

function allFigures({ rows, deployment }: BenchmarkData<FigureRow>): readonly string[][] {
  const isLoaded = deployment.perSecond > 0;
  return [
    ...columnsOf(rows).map(({ name, label }) => [
      `${unbroken(label)}${isLoaded && (name === 'messages' || name === 'fsyncs') ? ', without\u00a0load' : ''}`,
      ...rows.map((row) => plainCell(cellOf(row, name))),
    ]),
    ...(isLoaded ? loadColumns : []).map((column) => [
      column.head,
      ...rows.map(column.cellOf).map(plainCell),
    ]),
    ...partsOf(rows).map(({ label, cells }) => [label, ...cells.map(plainCell)]),
    [latencyRunsLabel, ...rows.map((row) => (isMeasured(row) ? latencyRunsOf(row) : '–'))],
  ];
}

const topicWidth = 7;

/** The findings, each after its topic. `files` names the report. */
export function rankingText(
  data: BenchmarkData,
  files: string,
  isVerbose: boolean,
  io: Io,
): string {
  const unmet = isVerbose ? [] : inequalitiesOf(data, true);
  const hidden = inequalitiesOf(data).length - unmet.length;
  const more = `. --verbose adds faults${hidden > 0 ? ` and ${pluralize(hidden, 'note')} on the setup` : ''}.`;
  const verdicts = grouped(data.rows, ({ verdict, evidence }) =>
    verdict === 'violated'
      ? []
      : [
          `${verdict === 'unknown' ? 'is ' : ''}${paintVerdict(verdict, verdict, io.hasColour)}; ${evidence.replace(/^check: unknown: /, 'check: ')}.`,
        ],
  );
  const lines = [
    ...adviceOf(data).map(({ topic, text, isViolation }) => ({
      topic,
      text: isViolation ? paintVerdict('violated', text, io.hasColour) : text,
    })),
    ...unmet.map((text) => ({ topic: 'Setup', text })),
    ...verdicts.map((text) => ({ topic: 'Verdict', text })),
    { topic: 'Report', text: isVerbose ? files : files.replace(/\.$/, '') + more },
  ];
  return lines
    .map(({ topic, text }, at) => {
      const label = (topic === lines[at - 1]?.topic ? '' : topic).padStart(topicWidth);
      return (
        paint('dim', label, io.hasColour) +
        wrapText(text, io.width, topicWidth + 2).slice(topicWidth)
      );
    })
    .join('');
}

const unbroken = (text: string): string => text.replaceAll(' ', '\u00a0');

const paragraphs = (parts: readonly string[]): string =>
  parts.map((part) => part && `${part.replaceAll('\u00a0', ' ')}\n`).join('');
