/** The output of `fuzz`: the overall verdict, each violation with a regression test, and the coverage. */
import type { FuzzResult, Reached, Violation } from '../../fuzzing/index.ts';
import type { AnySystem } from '../../index.ts';
import { faultClause } from '../../reports/story/fault-text.ts';
import type { Io } from '../io.ts';
import { formatCount, formatSettings, notEvaluatedNote, pluralize } from './formatting.ts';
import { inspectionHints } from './inspection-hints.ts';
import { paint, paintVerdict, table, wrapText } from './layout.ts';
import { propertyTable } from './property-table.ts';
import { regressionTest } from './regression-test.ts';
import {
  describeRunCount,
  evaluatesNothing,
  heldInRunsMessage,
  nothingEvaluatedMessage,
} from './run-verdict.ts';

/** A violation and the path of its run file. */
export interface SavedViolation extends Violation {
  readonly file: string;
  /** The run's trace as text. */
  readonly traceText: string;
}

/** The JSON output of `fuzz --json`. */
export function fuzzJson(result: FuzzResult, violations: readonly SavedViolation[]) {
  const { system, scenario, parameters, seed, runs, verdict, properties, coverage } = result;
  return {
    system,
    scenario: scenario ?? null,
    parameters,
    seed,
    runs,
    truncatedRuns: result.truncatedRuns,
    strategies: result.strategies,
    verdict,
    properties,
    violations: violations.map((violation) => ({
      property: violation.property,
      strategy: violation.strategy,
      seed: violation.seed,
      parameters: violation.parameters,
      file: violation.file,
      faults: violation.faults,
      operations: violation.operations ?? null,
      ...(violation.workload === undefined ? {} : { workload: violation.workload }),
      ...(violation.error === undefined ? {} : { error: violation.error }),
      decisions: violation.decisions,
      foundInRun: violation.foundInRun,
      inRuns: violation.inRuns,
      shrunk: violation.shrunk,
    })),
    coverage,
  };
}

interface Details {
  readonly system: AnySystem;
  readonly command: string;
  readonly typed: string;
  readonly isModule: boolean;
  readonly isCode?: boolean;
  readonly io: Io;
}

export function fuzzText(
  result: FuzzResult,
  violations: readonly SavedViolation[],
  details: Details,
): string {
  const { command, io } = details;
  const { width, hasColour } = io;
  const { system, scenario, parameters, seed } = result;
  const settings = formatSettings(parameters);
  const scenarioNote = scenario === undefined ? '' : `, scenario ${scenario}`;
  return [
    `${paint('dim', command, hasColour)}\n\n`,
    wrapText(
      `${system}${scenarioNote}, seed ${seed}${settings === '' ? '' : `, ${settings}`}`,
      width,
      0,
      2,
    ),
    wrapText(paintVerdict(result.verdict, describeVerdict(result), hasColour), width),
    ...truncationText(result, width),
    ...strategiesText(result, width),
    '\n',
    propertyTable(result.properties, io),
    notEvaluatedNote(details.system, result.properties, width),
    ...violations.flatMap((violation) => violationText(violation, result, details)),
    '\n',
    ...coverageText(result, io),
  ].join('');
}

function truncationText({ truncatedRuns, runs }: FuzzResult, width: number): readonly string[] {
  if (truncatedRuns === 0) return [];
  return [
    wrapText(
      `Cut short: ${formatCount(truncatedRuns)} of ${pluralize(runs, 'run')}, because duplicated messages multiplied exponentially; the rest of ${truncatedRuns === 1 ? 'its' : 'their'} time was not checked.`,
      width,
    ),
  ];
}

function strategiesText({ strategies }: FuzzResult, width: number): readonly string[] {
  const runCounts = Object.entries(strategies).map(
    ([name, runs]) => `${name} ${formatCount(runs)}`,
  );
  return runCounts.length < 2
    ? []
    : [wrapText(`Runs by strategy: ${runCounts.join(', ')}.`, width)];
}

function describeVerdict({ verdict, properties, runs, violations }: FuzzResult): string {
  switch (verdict) {
    case 'holds':
      return heldInRunsMessage(properties, runs);
    case 'violated':
      return `violated in ${describeRunCount(runs)}: ${pluralize(violations.length, 'violation')}${violations.length > 1 ? ' that differ in property or cause' : ''}`;
    case 'unknown':
      if (evaluatesNothing(properties))
        return nothingEvaluatedMessage(`in ${describeRunCount(runs)}`);
      return `unknown: stopped after ${pluralize(runs, 'run')}, none of which violated a property`;
  }
}

function violationText(
  violation: SavedViolation,
  { runs, parameters }: FuzzResult,
  details: Details,
): readonly string[] {
  const { width } = details.io;
  const { from, to } = violation.shrunk;
  const hasOperations = violation.operations !== undefined || violation.workload !== undefined;
  const generatedParameters = Object.entries(violation.parameters).filter(
    ([name, value]) => parameters[name] !== value,
  );
  const scenarioNote =
    generatedParameters.length === 0
      ? ''
      : ` with ${formatSettings(Object.fromEntries(generatedParameters))}`;
  const strategy = violation.strategy === 'faults' ? '' : ` (${violation.strategy})`;
  const operations = hasOperations ? `, ${pluralize(to.operations, 'operation')}` : '';
  return [
    '\n',
    wrapText(
      `${violation.property}: first in run ${violation.foundInRun}${strategy}${scenarioNote}, in ${violation.inRuns} of ${pluralize(runs, 'run')}. Shrunk from ${pluralize(from.faults, 'fault')} and ${pluralize(from.decisions, 'decision')} to ${pluralize(to.faults, 'fault')}${operations} and ${pluralize(violation.decisions.length, 'decision')}:`,
      width,
    ),
    ...violation.faults.map((fault) => wrapText(`- ${faultClause(fault)}`, width, 2, 2)),
    `${violation.traceText.trimEnd()}\n`,
    ...(violation.error === undefined
      ? []
      : [wrapText(`Then it throws: ${violation.error}`, width)]),
    '\n',
    inspectionHints({ file: violation.file, command: details.command }, details.io),
    'Regression test:\n\n',
    regressionTest(violation, details),
  ];
}

/** The maximum number of unreached states, transitions and marks that are listed by name; the rest are only counted. */
const maxListedNames = 8;

function coverageText({ coverage }: FuzzResult, io: Io): readonly string[] {
  const formatRatio = ({ reached, total }: Reached): string => `${reached} of ${total}`;
  const { machines, marks } = coverage;
  const rows = machines.map(({ machine, states, transitions }) => [
    machine,
    formatRatio(states),
    formatRatio(transitions),
  ]);
  const unreached = [
    ...machines.flatMap(({ machine, states, transitions }) =>
      [...states.never, ...transitions.never].map((name) => `${machine}: ${name}`),
    ),
    ...marks.never.map((name) => `mark ${name}`),
  ];
  const overflowNote =
    unreached.length > maxListedNames
      ? [`and ${unreached.length - maxListedNames} more (--json has all)`]
      : [];
  return [
    table(['machine', 'states reached', 'transitions taken'], rows, io),
    marks.total === 0 ? '' : wrapText(`Marks: ${formatRatio(marks)}.`, io.width),
    unreached.length === 0 ? '' : '\nNever reached:\n',
    ...[...unreached.slice(0, maxListedNames), ...overflowNote].map((name) =>
      wrapText(`- ${name}`, io.width, 2, 2),
    ),
  ];
}
