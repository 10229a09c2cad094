/** The section "Metrics" of a review. */
import type { AnySystem } from '../../index.ts';
import { type Block, type Column, code, paragraph, table } from '../../reports/page/document.ts';
import { formatSettings } from '../../reports/verdict/phrases.ts';
import { shellCommand } from '../arguments/arguments.ts';
import type { NamedSystem } from '../arguments/system-argument.ts';
import type { Io } from '../io.ts';
import { formatCount, percent, pluralize } from '../output/formatting.ts';
import type { Variant } from './guarantees.ts';
import type { Group, Sample } from './samples.ts';
import type { Settings } from './value-lists.ts';

export interface VariantSample extends Sample {
  readonly variant: Variant;
  /** All values that were given with `--set`. */
  readonly set: Settings;
}

type Row = Group & { readonly title: string };

/** With fewer responses, the 99th percentile is their maximum. */
const minResponsesForP99 = 100;

export function metricsBlocks(
  subject: NamedSystem,
  samples: readonly VariantSample[],
  io: Io,
): readonly Block[] {
  const rows = samples.flatMap(({ variant, runs, groups }) => {
    const title = [formatSettings(variant.settings), pluralize(runs, 'run')].filter(Boolean);
    return groups.map((group) => ({ ...group, title: title.join(', ') }));
  });
  const [scenario] = Object.keys((subject.system as AnySystem).scenarios ?? {});
  const hasP99 = ({ metrics }: Row) => metrics.latency.count >= minResponsesForP99;
  const figures: readonly (readonly [string, (row: Row) => string, isShown?: boolean])[] = [
    ['requests', ({ metrics }) => formatCount(metrics.requests)],
    ['rejected', ({ metrics }) => formatCount(metrics.rejected)],
    [
      'degraded',
      ({ metrics }) => formatCount(metrics.degraded),
      rows.some(({ metrics }) => metrics.degraded > 0),
    ],
    ['error rate', ({ metrics }) => shareText(metrics.errorRate)],
    ['availability', ({ metrics }) => shareText(metrics.availability)],
    ['p50', ({ metrics }) => timeText(metrics.latency.percentilesMs?.p50)],
    [
      'p99',
      (row) => timeText(hasP99(row) ? row.metrics.latency.percentilesMs?.p99 : null),
      rows.some(hasP99),
    ],
    ['slowest', ({ metrics }) => timeText(metrics.latency.maxMs)],
  ];
  const columns: readonly Column<Row>[] = [
    {
      head: 'requests to',
      cell: ({ name, isEndToEnd }) => (isEndToEnd ? `${name}, end to end` : name),
    },
    ...figures.flatMap(([head, cell, isShown = true]) =>
      isShown ? { head, cell, isNumber: true } : [],
    ),
  ];
  const problems = samples.flatMap(({ variant, set, runs, violated, error }) => {
    const settings = formatSettings(variant.settings);
    const which = settings && ` with ${settings}`;
    if (error !== undefined)
      return paragraph(`The design could not be run${which}: ${error}`, 'unequal');
    const [seed] = violated;
    if (seed === undefined) return [];
    const surprise =
      variant.verdict === 'violated'
        ? ''
        : ' The check found no violation within its bounds, which a run can exceed.';
    return paragraph(
      [
        `A property is violated in ${violated.length} of ${pluralize(runs, 'run')}${which}.${surprise} `,
        code(runCommand(subject, set, seed, io)),
      ],
      'unequal',
    );
  });
  return [
    ...problems,
    rows.length === 0
      ? paragraph('The runs have no requests.')
      : table('Metrics', rows, columns, { groupOf: ({ title }) => title }),
    paragraph(
      [
        `These are totals of simulated runs${scenario === undefined ? '' : ` in the scenario "${scenario}"`}, with the seeds from 1. A run ends at its first violation. A rejection is a response, so it is no error and no downtime. For other faults and confidence intervals, use `,
        code('run --faults PRESET --runs 100'),
        '.',
      ],
      'note',
    ),
  ];
}

export const shareText = (fraction: number | null): string =>
  fraction === null ? 'no data' : percent(fraction).replaceAll(' ', '\u00a0');

export const timeText = (ms: number | null | undefined): string =>
  typeof ms === 'number' ? `${formatCount(Math.round(ms))}\u00a0ms` : 'no data';

export function runCommand(
  { typed }: NamedSystem,
  set: Settings,
  seed: number,
  io: Io,
  scenario?: string,
): string {
  const pairs = Object.entries(set).flatMap(([name, value]) => ['--set', `${name}=${value}`]);
  const chosen = scenario === undefined ? [] : ['--scenario', scenario];
  return `${io.commandName} ${shellCommand(['run', typed, ...pairs, '--seed', String(seed), ...chosen])}`;
}
