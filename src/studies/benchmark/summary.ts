/** The short table of a comparison, with a column for each system. The terminal and the Markdown begin with it. */
import { formatCount } from '../../reports/page/cells.ts';
import { noteOf, type TableCell } from '../protocols/protocol-cells.ts';
import { type FigureRow, figureCell, isMeasured } from './columns.ts';
import { type Figure, hasValue } from './figure.ts';
import { sparseText } from './measure-outages.ts';
import type { FigureName, Measurement } from './measurement.ts';
import { longestText } from './time-to-settle.ts';

/** Each line is a label, and a cell for each system. A line that no system has is left out. */
export function summaryOf(rows: readonly FigureRow[]): readonly (readonly string[])[] {
  const measured = rows.filter(isMeasured);
  const line = (label: string, textOf: (row: Measurement) => string | false | undefined) => {
    const cells = rows.map((row) => isMeasured(row) && textOf(row));
    return cells.some(Boolean) ? [[label, ...cells.map((cell) => cell || '–')]] : [];
  };
  const whole = (name: FigureName) => (row: Measurement) =>
    plainCell(figureCell(row.figures[name], name));
  const partsOf = ({ mix, inTurn, byRegion }: Measurement) =>
    inTurn?.map((part) => ({ ...part, byRegion })) ?? mix;
  const operations = new Set(
    measured.flatMap((row) => partsOf(row).map(({ operation }) => operation)),
  );
  const hasAborts = measured.some(
    ({ figures: { abortRate } }) => hasValue(abortRate) && abortRate.value > 0,
  );
  const compared = [...new Set(measured.map(({ operation }) => operation))].join(' or ');
  const regions = [
    ...new Set(measured.flatMap(({ byRegion }) => byRegion.map(({ region }) => region))),
  ];
  return [
    line('latency p50', whole('p50Ms')),
    line('latency p99', whole('p99Ms')),
    line('p50 by region', ({ byRegion, figures }) => {
      if (!hasValue(figures.p50Ms)) return undefined;
      const notes = byRegion.flatMap(({ p50Ms }) =>
        hasValue(p50Ms) && p50Ms.value > 0 && p50Ms.note !== figures.p50Ms.note
          ? (p50Ms.note ?? [])
          : [],
      );
      const value =
        byRegion.length < regions.length
          ? byRegion.map(({ region, p50Ms }) => `${values('p50Ms', p50Ms)} in ${region}`).join(', ')
          : values('p50Ms', ...byRegion.map(({ p50Ms }) => p50Ms));
      return plainCell({ value, notes: [...new Set(notes)] });
    }),
    ...[...operations].map((name) =>
      line(`${name} p50 / p99`, (row) => {
        const { figures, byRegion } = row;
        const parts = partsOf(row);
        const part = parts.find(({ operation }) => operation === name);
        if (part === undefined || !hasValue(figures.p50Ms)) return undefined;
        const { p50Ms, p99Ms } = part;
        const isNoted = p50Ms.note !== figures.p50Ms.note;
        const isShared = parts.every(
          (one) => !hasValue(one.p99Ms) || one.p99Ms.note === figures.p99Ms.note,
        );
        const origins = part.byRegion.map(({ region }) => region);
        return plainCell({
          value: values('p50Ms', p50Ms, p99Ms),
          notes: [
            isNoted && p50Ms.note,
            !isShared && p99Ms.note !== p50Ms.note && p99Ms.note && `p99 ${p99Ms.note}`,
            origins.length < byRegion.length && `only from ${origins.join(', ')}`,
          ],
        });
      }),
    ),
    // The label names the requests, and a narrow column has no room for both words.
    line(latencyRunsLabel, (row) => latencyRunsOf(row).replace(/ requests(?=.*clients)/, '')),
    hasAborts ? line('aborts', whole('abortRate')) : [],
    line(`messages / fsyncs per ${compared}, idle`, ({ figures }) =>
      values('messages', figures.messages, figures.fsyncs),
    ),
    line(
      'messages / fsyncs under load',
      ({ underLoad }) => underLoad && values('messages', underLoad.messages, underLoad.fsyncs),
    ),
    line(
      'busiest disk',
      ({ underLoad }) =>
        hasValue(underLoad?.diskUtilisation) &&
        plainCell({ ...figureCell(underLoad.diskUtilisation, 'diskUtilisation'), notes: [] }),
    ),
    line('window under load', ({ underLoad }) => underLoad?.messages.note),
    line(
      'crash outage',
      ({ isOnce, figures, sparseOutageMs }) =>
        !isOnce && wait(figures.crashOutageMs, sparseOutageMs, sparseText),
    ),
    line(
      'crash settled',
      ({ isOnce, figures, longestSettledMs }) =>
        isOnce && wait(figures.crashSettledMs, longestSettledMs, longestText),
    ),
    line('crashes survived', whole('survivedCrashes')),
  ].flat();
}

export const latencyRunsLabel = 'latency runs (--requests)';

export function latencyRunsOf({
  latencyRuns: { count, requests, clients, ms, pauseMs },
  isOnce,
  trend,
}: Measurement): string {
  const runs = `${formatCount(count)}\u00a0×\u00a0${formatCount(requests)}`;
  const seconds = (timeMs: number): string =>
    `${formatCount(Number((timeMs / 1000).toPrecision(2)))}\u00a0s`;
  return isOnce
    ? `${runs} request`
    : `${runs} requests, ${clients > 1 ? `${clients}\u00a0clients, ` : ''}${seconds(ms)}${pauseMs ? ` with ${seconds(pauseMs)} after each loss` : ''}${trend ? `, in which the latency ${trend}` : ''}`;
}

export const plainCell = (cell: TableCell): string =>
  [`${cell.value}${cell.interval ? ` (${cell.interval})` : ''}`, noteOf(cell)]
    .filter(Boolean)
    .join(', ');

const wait = (
  figure: Figure,
  otherMs: number | undefined,
  textOf: (ms: number) => string,
): string =>
  plainCell({
    ...figureCell(figure, 'crashOutageMs'),
    notes: [otherMs !== undefined && textOf(otherMs)],
  });

/** Figures without their intervals, as in `60 / 122 ms`. A reason that they share stands once. */
const values = (name: Parameters<typeof figureCell>[1], ...figures: readonly Figure[]): string =>
  figures
    .map((figure) =>
      figureCell(figure, name).value.replace(/^needs more than .*/, 'too few requests'),
    )
    .filter((text, at, [first]) => at === 0 || text !== first || figures.some(hasValue))
    .join(' / ')
    .replaceAll(/\u00a0ms(?= \/ [\d.,]+\u00a0ms)/g, '');
