/** The section "Scenarios" of a review: one run of each scenario that `--scenario` names. */
import { type AnySystem, isUserError, type Run, run } from '../../index.ts';
import { describeCut, describeDefaults, mergeCaveats } from '../../model/system/caveats.ts';
import { type Block, code, heading, list, paragraph, table } from '../../reports/page/document.ts';
import { formatSettings } from '../../reports/verdict/phrases.ts';
import { scenarioOf } from '../../simulator/run-settings.ts';
import { hdrHistograms } from '../../statistics/histogram.ts';
import type { CheckArguments } from '../arguments/check-arguments.ts';
import { asUserError, type NamedSystem } from '../arguments/system-argument.ts';
import type { Io } from '../io.ts';
import { formatCount } from '../output/formatting.ts';
import { incidentEntries } from '../output/incident-output.ts';
import { runCommand, shareText, timeText, type VariantSample } from './metrics.ts';

const seed = 1;

interface Row {
  readonly scenario: string;
  readonly sample: VariantSample;
  /** Or why the scenario could not be run. */
  readonly result: Run | string;
}

/** Throws a UserError for a name that the system does not have. */
export function scenarioNames(
  { system }: NamedSystem,
  { scenario }: CheckArguments,
): readonly string[] {
  const names = [...new Set(scenario?.split(',').map((name) => name.trim()))];
  for (const name of names) scenarioOf(system as AnySystem, name);
  return names;
}

export function scenarioBlocks(
  subject: NamedSystem,
  names: readonly string[],
  samples: readonly VariantSample[],
  io: Io,
): readonly Block[] {
  const rows = samples.flatMap((sample) =>
    names.map((scenario): Row => ({ scenario, sample, result: runOf(subject, scenario, sample) })),
  );
  if (rows.length === 0) return [];
  const figure = (head: string, of: (result: Run) => string, isNumber = true) => ({
    head,
    isNumber,
    // A run ends at its first violation, so its figures cover only a part of the scenario.
    cell: ({ result }: Row) =>
      typeof result === 'string' || result.verdict === 'violated' ? 'no data' : of(result),
  });
  const requestsOf = ({ metrics }: Run) => metrics.endToEnd ?? metrics.operations;
  const entry = (result: Run, label: string) =>
    incidentEntries(result).find(([own]) => own === label)?.[1];
  const periods = (result: Run) =>
    [entry(result, 'Incident'), entry(result, 'Backlog')].filter(Boolean).join('; ');
  const ofLoad = (head: string, of: (result: Run) => string) =>
    figure(head, (result) => (result.metrics.incidents ? of(result) || 'none' : 'no data'), false);
  const columns = [
    { head: 'scenario', cell: ({ scenario }: Row) => scenario },
    figure('requests', ({ metrics }) => formatCount(metrics.operations.arrived)),
    figure('availability', (result) => shareText(requestsOf(result).availability)),
    ...(['p50', 'p99'] as const).map((name) =>
      figure(name, (result) => timeText(requestsOf(result).latency.percentilesMs?.[name])),
    ),
    ofLoad('incident', periods),
    ofLoad('bottleneck', (result) => entry(result, 'Busiest') || ''),
  ];
  const groupOf = ({ sample }: Row) => formatSettings(sample.variant.settings);
  const results = rows.flatMap(({ result }) => (typeof result === 'string' ? [] : result));
  const defaults = describeDefaults(mergeCaveats(results).defaults ?? []);
  return [
    heading('Scenarios'),
    table('Scenarios', rows, columns, samples.length > 1 ? { groupOf } : {}),
    list(
      rows.map((row) => [
        `${row.scenario}: ${remarksOn(subject, row)} `,
        code(runCommand(subject, row.sample.set, seed, io, row.scenario)),
      ]),
    ),
    paragraph(
      [
        'Each row is one simulated run. Response times omit failed requests, and of fewer than 100 the p99 is the slowest. For confidence intervals, add ',
        code('--runs 20'),
        ' to its command.',
      ],
      'note',
    ),
    ...(defaults.length > 0 ? [paragraph('These figures rest on defaults:'), list(defaults)] : []),
  ];
}

function runOf(subject: NamedSystem, scenario: string, { set }: VariantSample): Row['result'] {
  try {
    const options = { seed, scenario, parameters: set, histograms: hdrHistograms() };
    return run(subject.system as AnySystem, options);
  } catch (thrown) {
    // The verdicts of the check stand without the runs.
    const error = asUserError(subject, thrown);
    if (!isUserError(error)) throw error;
    return error.message;
  }
}

function remarksOn({ system }: NamedSystem, { scenario, sample, result }: Row): string {
  if (typeof result === 'string') return `It could not be run: ${result}.`;
  const { description, parameters = {} } =
    scenarioOf(system as AnySystem, scenario, sample.set)?.scenario ?? {};
  const own = Object.entries(parameters).filter(([name]) => !Object.hasOwn(sample.set, name));
  const violated = result.properties.filter(({ verdict }) => verdict === 'violated');
  const names = violated.map(({ name }) => `"${name}"`).join(' and ');
  return [
    description,
    own.length > 0 &&
      `It sets ${formatSettings(Object.fromEntries(own))}, which the proof does not.`,
    result.verdict === 'violated' &&
      `The run ${names ? `violates ${names}` : 'is stuck'}, so it has no figures.`,
    result.cut && describeCut(result.cut, 'The run', 'horizonMs'),
  ]
    .filter(Boolean)
    .join(' ');
}
