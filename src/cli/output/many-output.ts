/**
 * The output of `run --runs`: the verdict, outcomes, violations with their seeds, and metrics with confidence
 * intervals.
 */
import type { Durations } from '../../index.ts';
import { faultClause } from '../../reports/story/fault-text.ts';
import type { Estimate, ManyRuns, Share } from '../../statistics/index.ts';
import type { Io } from '../io.ts';
import { formatCount, formatSettings, milliseconds, percent, pluralize } from './formatting.ts';
import { table, wrapText } from './layout.ts';
import { propertyTable } from './property-table.ts';
import {
  describeRunCount,
  evaluatesNothing,
  heldInRunsMessage,
  nothingEvaluatedMessage,
  type RequestCounts,
} from './run-verdict.ts';
import { commandsText, sections, summaryText } from './summary.ts';

/** The comparison with a second system on the same seeds. */
export interface SystemComparison {
  readonly many: ManyRuns;
  /** The paired differences: the second system minus the first. */
  readonly differences: Readonly<Record<string, Estimate>>;
}

/**
 * The output of `run --runs --json`: `{system, scenario, parameters, seed, runs, verdict, outcomes, properties,
 * violations, figures, ..}`. `comparison` is null if Ctrl-C came before the first run of the other system.
 */
export function manyJson(
  many: ManyRuns,
  comparison: SystemComparison | null | undefined,
  file: string | undefined,
) {
  return {
    ...summaryFields(many),
    file: file ?? null,
    ...(comparison === undefined ? {} : { against: comparison && summaryFields(comparison.many) }),
    ...(comparison ? { differences: comparison.differences } : {}),
  };
}

function summaryFields({ scenario, preset, ...rest }: ManyRuns) {
  return { ...rest, scenario: scenario ?? null, preset: preset ?? null };
}

interface OutputOptions {
  /** The command that repeats all runs. `repeat` builds the command for a single seed. */
  readonly command: string;
  readonly repeat: (seed: string) => string;
  /**
   * `trace` is the path given to --trace. `file` is set only if a run violated a property and its run file was written.
   */
  readonly trace: string | undefined;
  readonly file: string | undefined;
  /** Warnings and notes, which stand before the summary. */
  readonly notes?: string;
}

export function manyText(
  many: ManyRuns,
  comparison: SystemComparison | null | undefined,
  { command, repeat, trace, file, notes }: OutputOptions,
  io: Io,
): string {
  const { width } = io;
  const violations = many.violations.flatMap(({ property, runs, seeds }) => [
    wrapText(
      `${property}: violated in ${describeShare(runs)}; seeds ${seeds.join(', ')}${runs.count > seeds.length ? ', ...' : ''}`,
      width,
      0,
      2,
    ),
    `  ${repeat(seeds[0] ?? '')}\n`,
  ]);
  return sections(
    headerLines(many, io).join(''),
    many.runs > 0 && summaryTables(many, io).join(''),
    comparison === null
      ? wrapText(notComparedMessage, width)
      : comparison && comparisonText(many, comparison, io).join(''),
    many.runs > 0 &&
      wrapText(`Confidence intervals are 95 %. Digest of all runs: ${many.digest}`, width),
    notes,
    violations.join('') + (trace === undefined ? '' : describeTraceFile(trace, file, width)),
    commandsText([['Reproduce', command]], io),
    summaryText(many.verdict, describeManyVerdict(many), [], io),
  );
}

function summaryTables(many: ManyRuns, io: Io): readonly string[] {
  return [
    '\n',
    propertyTable(many.properties, io),
    '\n',
    outcomeTable(many, io),
    '\n',
    figureTable(many.figures, io),
    '\n',
    distributionTable(many.distributions, io),
  ];
}

const notComparedMessage =
  'Nothing was compared: the command was stopped before the first run of the other system.';

function headerLines(many: ManyRuns, { width }: Io): readonly string[] {
  const { system, scenario, parameters, seed, preset, faults } = many;
  const scenarioNote = scenario === undefined ? '' : `, scenario ${scenario}`;
  const presetNote = preset === undefined ? '' : `, faults ${preset}`;
  const settings = formatSettings(parameters);
  return [
    wrapText(
      `${system}${scenarioNote}, seeds ${seed}/1 to ${seed}/${many.asked}${presetNote}${settings === '' ? '' : `, ${settings}`}`,
      width,
      0,
      2,
    ),
    ...faults.map((fault) => wrapText(`- ${faultClause(fault)}`, width, 2, 2)),
  ];
}

export function describeManyVerdict({
  verdict,
  properties,
  runs,
  asked,
  violations,
  figures,
}: ManyRuns): string {
  const stopNote = runs < asked ? `; stopped, ${formatCount(asked)} were requested` : '';
  switch (verdict) {
    case 'holds':
      return heldInRunsMessage(properties, runs, requestTotals(figures));
    case 'violated':
      return `violated in ${describeRunCount(runs)}: ${violations.map(({ property }) => property).join(', ')}${stopNote}`;
    case 'unknown':
      if (runs === 0)
        return 'unknown: stopped too early; runs are aggregated in batches, and no batch was complete';
      if (runs === asked && evaluatesNothing(properties))
        return nothingEvaluatedMessage(`in ${describeRunCount(runs)}`);
      return runs < asked
        ? `unknown: stopped after ${formatCount(runs)} of ${pluralize(asked, 'run')}, none of which violated a property`
        : 'unknown: no violation was found, but a run ended too early to classify, or the budget for checking a ' +
            'history was exhausted';
  }
}

/** Sums the request counts over all runs. */
function requestTotals(figures: ManyRuns['figures']): RequestCounts {
  const sum = (name: keyof RequestCounts): number => {
    const { mean = 0, n = 0 } = figures[`operations.${name}`] ?? {};
    return Math.round(mean * n);
  };
  return { arrived: sum('arrived'), returned: sum('returned'), errors: sum('errors') };
}

function describeTraceFile(trace: string, file: string | undefined, width: number): string {
  return wrapText(
    file === undefined
      ? `Nothing was written to ${trace}: no run violated a property.`
      : `The first run with a violation is in ${file}.`,
    width,
  );
}

function outcomeTable(
  { outcomes, properties, reasons, unreached, runs, faults, preset }: ManyRuns,
  io: Io,
): string {
  const isIncomplete = properties.some(
    ({ kind, verdict }) => kind !== 'linearizable' && verdict === 'violated',
  );
  const hasFaults = faults.length > 0 || (preset ?? 'none') !== 'none';
  const rows = Object.entries(outcomes)
    .filter(([, { count }]) => count > 0)
    .map(([outcome, share]) => [
      outcome === 'recovered' && !hasFaults ? 'completed' : outcome,
      ...shareCells(share),
    ]);
  const sortedReasons = Object.entries(reasons).sort(([, a], [, b]) => b - a);
  const visible = sortedReasons
    .slice(0, maxReasons)
    .map(([reason, count]) => `- ${count}: ${reason}`);
  const hiddenCount = sortedReasons.length - visible.length;
  return [
    table(['outcome', 'runs', 'share', 'interval'], rows, io),
    ...visible.map((line) => wrapText(line, io.width, 2, 2)),
    hiddenCount > 0
      ? `  - and for ${pluralize(hiddenCount, 'more reason')} (--json has all)\n`
      : '',
    isIncomplete && outcomes.unknown.count > 0
      ? wrapText(
          'A run ends at its first violation; what would have come later is unknown.',
          io.width,
        )
      : '',
    unreached > 0
      ? wrapText(
          `In ${unreached} of ${pluralize(runs, 'run')} a crash point was never reached.`,
          io.width,
        )
      : '',
  ].join('');
}

const maxReasons = 5;

function shareCells({ count, share, low, high }: Share): readonly string[] {
  return [formatCount(count), percent(share), `${percent(low)} to ${percent(high)}`];
}

function describeShare({ count, of, share, low, high }: Share): string {
  return `${formatCount(count)} of ${pluralize(of, 'run')} (${percent(share)}, ${percent(low)} to ${percent(high)})`;
}

/** The metrics of nodes appear only in `--json`, and so do those of services, except error rates and backlogs. */
const isPrinted = (name: string): boolean =>
  !/^(nodes|services)\./.test(name) || /\.errorRate$|^services\..+\.backlog\./.test(name);

/** Formats the table of metrics. Constant ones get no interval. */
function figureTable(figures: ManyRuns['figures'], io: Io): string {
  const rows = Object.entries(figures)
    .filter(([name, { min, max }]) => isPrinted(name) && (min !== 0 || max !== 0))
    .map(([name, estimate]) => [
      name,
      formatNumber(estimate.mean),
      formatInterval(estimate),
      estimate.min === estimate.max
        ? ''
        : `${formatNumber(estimate.min)} to ${formatNumber(estimate.max)}`,
      formatCount(estimate.n),
    ]);
  return table(['metric per run', 'mean', 'interval', 'range', 'runs'], rows, io);
}

function formatInterval({ low, high, min, max }: Estimate): string {
  if (low === null || high === null) return 'no data';
  return min === max ? 'always' : `${formatNumber(low)} to ${formatNumber(high)}`;
}

/** Four significant digits, with at most three decimals. */
function formatNumber(value: number): string {
  const digits = Math.max(0, Math.min(3, 3 - Math.floor(Math.log10(Math.abs(value) || 1))));
  const rounded = Number(value.toFixed(digits));
  return rounded === 0 ? '0' : String(rounded);
}

function distributionTable(distributions: Readonly<Record<string, Durations>>, io: Io): string {
  const rows = Object.entries(distributions)
    .filter(([name, { count }]) => count > 0 && !/^(latency at |response time of )/.test(name))
    .map(([name, { count, meanMs, percentilesMs, maxMs }]) => [
      name,
      formatCount(count),
      ...[meanMs, ...Object.values(percentilesMs ?? {}), maxMs].map((value) =>
        value === null ? '' : milliseconds(value),
      ),
    ]);
  return table(['all runs together', '', 'mean', 'p50', 'p90', 'p99', 'p99.9', 'max'], rows, io);
}

function comparisonText(
  baseline: ManyRuns,
  { many, differences }: SystemComparison,
  io: Io,
): readonly string[] {
  const rows = Object.entries(differences)
    .filter(([name, { min, max }]) => isPrinted(name) && (min !== 0 || max !== 0))
    .map(([name, difference]) => [
      name,
      formatNumber(baseline.figures[name]?.mean ?? 0),
      formatNumber(many.figures[name]?.mean ?? 0),
      formatSigned(difference.mean),
      formatInterval(difference),
      formatCount(difference.n),
    ]);
  return [
    '\n',
    wrapText(
      `Compared with ${many.system}${many.scenario === undefined ? '' : `, scenario ${many.scenario}`} on the ` +
        `same seeds: ${describeManyVerdict(many)}.`,
      io.width,
    ),
    '\n',
    outcomeTable(many, io),
    '\n',
    rows.length === 0
      ? 'No metric differs in any pair of runs.\n'
      : table(
          ['metric per run', baseline.system, many.system, 'difference', 'interval', 'pairs'],
          rows,
          io,
        ),
  ];
}

function formatSigned(value: number): string {
  return value > 0 ? `+${formatNumber(value)}` : formatNumber(value);
}
