/** All that a comparison finds about one system, as plain data, so that a worker thread can make it. */
import { fuzzing } from '../../fuzzing/fuzz.ts';
import { isUserError } from '../../model/data/errors.ts';
import type { RunFile } from '../../model/relation/trace.ts';
import { instantiate } from '../../model/system/instance.ts';
import type { Verdict } from '../../model/system/property.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { formatCount } from '../../reports/page/cells.ts';
import { explorerAddress } from '../../reports/page/explorer-link.ts';
import { runFileOf } from '../../simulator/replay/run-file.ts';
import { type BenchmarkResult, type BenchmarkSettings, benchmark } from '../benchmark/benchmark.ts';
import type { CellLinks } from '../benchmark/benchmark-blocks.ts';
import type { BenchmarkRow } from '../benchmark/columns.ts';
import { scalingOf, type Values } from '../protocols/placement.ts';
import {
  type CheckedSystem,
  cellVerdict,
  checkUserSystem,
  comparedPresets,
  comparisonSizes,
  type FaultCellWithRun,
  measureFaults,
  presetDescription,
  worstFirst,
} from './user-systems.ts';
import { type SystemSections, sectionsOf, withSystemName } from './user-systems-page.ts';

export interface ReportRequest {
  readonly typed: string;
  readonly quick: boolean;
  /** The systems that have an explorer page. */
  readonly explored: readonly string[];
  /** Absent if the systems are only checked and run under faults. */
  readonly settings?: SystemSettings | undefined;
}

export interface SystemSettings extends BenchmarkSettings, Pick<BenchmarkRow, 'lacks'> {
  /** Why the system cannot be deployed. */
  readonly obstacle?: string | undefined;
}

export interface SystemReport extends SystemSections {
  readonly check: CheckedSystem;
  readonly row?: BenchmarkRow;
  readonly links?: CellLinks;
}

/** `onProgress` gets the share of the phases that is done: faults, checker and, with settings, deployment and fuzzer. */
export function reportOn(
  system: AnySystem,
  { typed, quick, explored, settings }: ReportRequest,
  onProgress: (task: string, share: number, isNew: boolean) => void = () => {},
): SystemReport {
  const phases = settings === undefined ? 2 : 4;
  const show = (task: string, phasesDone: number, isNew = true): void =>
    onProgress(task, phasesDone / phases, isNew);
  const sizes = comparisonSizes[quick ? 'quick' : 'usual'];
  const subject = {
    typed,
    system,
    parameters: settings ? checkedParameters(system, settings) : {},
  };
  const cells = comparedPresets.map((preset, index) => {
    show(presetDescription(preset), index / comparedPresets.length);
    return measureFaults(subject, preset, sizes.runs);
  });
  show('the checker', 1);
  const checked = checkUserSystem(subject, sizes.maxStates, (distinct) =>
    show(`${formatCount(distinct)} states`, 1, false),
  );
  const { counterexample, ...check } = checked;
  const report = { check, ...sectionsOf(subject, cells, checked, explored) };
  if (settings === undefined) return report;

  show('the deployment', 2);
  const { obstacle, lacks } = settings;
  const result: BenchmarkResult =
    obstacle === undefined
      ? benchmark(system, settings)
      : { measurement: { reason: obstacle }, runs: {} };
  const { measurement, runs } = result;
  const findings = [
    { ...checkFinding(check), run: counterexample?.file },
    ...cells.flatMap(cellFindings),
    ...runFindings(result),
  ];
  if (check.verdict !== 'violated' && system.execution === undefined) {
    show('the fuzzer', 3);
    const deployed =
      'reason' in measurement ? {} : changedParameters(system, measurement.parameters);
    findings.splice(
      1,
      0,
      fuzzFinding(system, { ...deployed, ...subject.parameters }, sizes.fuzzShare),
    );
  }
  const [worst] = findings.toSorted(worstFirst) as [Finding];
  const evidence =
    worst.verdict === 'violated'
      ? worst.text
      : [...new Set(findings.map(({ text }) => text))].join('; ');
  const links = Object.entries({ ...runs, verdict: worst.run }).flatMap(([name, file]) =>
    file && explored.includes(typed) ? [[name, explorerAddress(withSystemName(file, typed))]] : [],
  );
  return {
    ...report,
    row: { system: typed, verdict: worst.verdict, evidence, lacks, ...measurement },
    links: Object.fromEntries(links),
  };
}

/** A number that the user has set, such as a quorum, may be right only at the deployed size. */
export function checkedParameters(
  system: AnySystem,
  { parameters, deployment, obstacle }: SystemSettings,
): Values {
  const defaults = instantiate(system).parameters;
  const hasNumber = Object.keys(parameters).some((name) => typeof defaults[name] === 'number');
  if (!hasNumber || obstacle !== undefined) return parameters;
  return { ...changedParameters(system, scalingOf(system)(deployment.nodes)), ...parameters };
}

interface Finding {
  readonly verdict: Verdict;
  readonly text: string;
  readonly run?: RunFile | undefined;
}

function checkFinding({ verdict, properties, complete }: CheckedSystem): Finding {
  const violated = properties.find((property) => property.verdict === 'violated');
  if (violated) return { verdict, text: `check finds a violation of "${violated.name}"` };
  return { verdict, text: `check: ${verdict === 'unknown' && !complete ? 'incomplete' : verdict}` };
}

function cellFindings(cell: FaultCellWithRun): readonly Finding[] {
  const {
    preset,
    properties: [property],
    unknown,
  } = cell;
  const verdict = cellVerdict(cell);
  if (verdict === 'holds') return [];
  const problem = property === undefined ? 'is stuck' : `violates "${property}"`;
  return [
    {
      verdict,
      text: verdict === 'unknown' ? `${unknown}` : `a run with --faults ${preset} ${problem}`,
      run: runFileOf(cell.shown),
    },
  ];
}

function runFindings({ measurement, runs }: BenchmarkResult): readonly Finding[] {
  if ('reason' in measurement || measurement.violation === undefined) return [];
  const { property, figure, isCertain } = measurement.violation;
  const text = `a run in this deployment violates "${property}"`;
  const doubt = ', perhaps because its requests repeat; declare benchmark.operation';
  return [
    {
      verdict: isCertain ? 'violated' : 'unknown',
      text: isCertain ? text : text + doubt,
      run: runs[figure],
    },
  ];
}

/** The fuzzer gets the deployed size, at which a fixed quorum may no longer be safe, and varies the other parameters. */
function changedParameters(system: AnySystem, deployed: Values): Values {
  const defaults = instantiate(system).parameters;
  return Object.fromEntries(
    Object.entries(deployed).filter(
      ([name, value]) => typeof value === 'number' && value !== defaults[name],
    ),
  );
}

/** The start of the campaign of `fuzz`, up to a share of its budget. */
function fuzzFinding(system: AnySystem, parameters: Values, share: number): Finding {
  try {
    const campaign = fuzzing(system, { parameters });
    let step = campaign.next();
    while (step.done !== true)
      step = campaign.next(step.value.violations > 0 || step.value.runs >= share * step.value.of);
    const {
      violations: [violation],
      runs,
      undecidedRuns,
    } = step.value;
    const set = Object.entries(parameters)
      .map(([name, value]) => ` ${name}=${value}`)
      .join('');
    if (violation !== undefined)
      return {
        verdict: 'violated',
        text: `fuzz${set && ` with${set}`} finds a violation of "${violation.property}"`,
        run: violation.runFile,
      };
    return undecidedRuns > 0
      ? {
          verdict: 'unknown',
          text: `fuzz: ${undecidedRuns} of ${formatCount(runs)} runs undecided`,
        }
      : { verdict: 'holds', text: `fuzz: no violation in ${formatCount(runs)} runs` };
  } catch (error) {
    if (!isUserError(error)) throw error;
    return { verdict: 'unknown', text: `fuzz: ${error.message}` };
  }
}
