/** Run, check, fuzz, replay and grade: each turns a loaded module into a report, worded like the command's output. */
import {
  type AnySystem,
  type AnyTransitionSystem,
  type PropertyVerdict,
  replay,
  run,
  runFileOf,
  verify,
} from 'counterpoint';
import type { Lab, Rules } from '../../src/labs/index.ts';
import { callReaderOf } from '../../src/model/calls/reader.ts';
import { linkedRun } from '../../src/reports/page/run-link.ts';
import { summaryEntries } from '../../src/reports/verdict/check-summary.ts';
import { describeStateCounts, describeVerdict } from '../../src/reports/verdict/check-verdict.ts';
import {
  formatSettings as describeSettings,
  pluralize,
} from '../../src/reports/verdict/phrases.ts';
import {
  describeNotEvaluated,
  propertyNote,
  withConstantData,
} from '../../src/reports/verdict/property-notes.ts';
import {
  describeRunCount,
  describeRunVerdict,
  heldInRunsMessage,
  nothingEvaluatedMessage,
} from '../../src/reports/verdict/run-verdict.ts';
import { stageSummary } from '../../src/reports/verdict/stages.ts';
import { warningsAndNotes } from '../../src/reports/verdict/warnings.ts';
import { counterexampleOf, findingOf, rowsOf } from './findings.ts';
import type { Exports } from './module.ts';
import { type Finding, type Job, pairsOf, type Report, type Settings } from './protocol.ts';
import { subjectOf } from './subject.ts';

export interface Analysis {
  readonly report: Report;
  /** The system that replays each finding's run, indexed like `report.findings`. */
  readonly systems: readonly (AnySystem | undefined)[];
  /** The message of an exception that did not end the job. */
  readonly thrown?: string | undefined;
}

export type OnProgress = (text: () => string) => void;

/** The state limit of a check, because a worker that runs out of memory crashes the page. */
const maxStates = 1_000_000;

/**
 * The summaries for an XState machine. They omit the check's scope, because the bounds in `samples` limit the machine's
 * crashes instead.
 */
const machineSummaries = {
  holds: 'holds in every reachable state, with the samples and bounds below',
  violated: 'violated, with the samples and bounds below',
  unknown: 'unknown: no violation was found, but the search is incomplete for the reasons below',
};

export async function analyse(job: Job, exports: Exports, progress: OnProgress): Promise<Analysis> {
  if (job.action === 'grade') return gradeLab(job.lab, reportingCalls(exports, progress), job.file);
  const { system, explain } = await subjectOf(exports);
  if (job.action === 'check') {
    const analysis = checkSystem(system, job.settings, progress);
    if (explain === undefined) return analysis;
    const { report, systems } = analysis;
    const summary = machineSummaries[report.verdict];
    return {
      report: { ...report, summary, scope: '', notes: [...report.notes, ...explain()] },
      systems,
    };
  }
  if (system.kind !== 'system')
    throw new Error(
      `"${system.name}" is a transition system, which has no machines to run; use Check`,
    );
  if (job.action === 'replay') return replayLink(system, job.link);
  return job.action === 'run'
    ? runSystem(system, job.settings)
    : fuzzSystem(system, job.settings, progress);
}

function runOptions({ set, scenario, seed }: Settings) {
  const options = {
    parameters: pairsOf(set, 'Parameters'),
    seed: /^-?\d{1,15}$/.test(seed) ? Number(seed) : seed,
  };
  return scenario === '' ? options : { ...options, scenario };
}

const propertyRows = (properties: readonly PropertyVerdict[]): Report['properties'] =>
  properties.map((property) => ({
    name: property.name,
    verdict: property.verdict,
    note: propertyNote(property),
  }));

const nonEmpty = (notes: readonly string[]): readonly string[] =>
  notes.map((note) => note.trim()).filter((note) => note !== '');

const analysisFor = (system: AnySystem, report: Report): Analysis => ({
  report,
  systems: report.findings.map(() => system),
});

function runSystem(system: AnySystem, settings: Settings): Analysis {
  const result = run(system, { ...runOptions(settings), trace: true });
  const [title, file] = [`The run with seed ${settings.seed}`, runFileOf(result)];
  return analysisFor(system, {
    verdict: result.verdict,
    summary: describeRunVerdict(result, system),
    notes: nonEmpty([describeNotEvaluated(system, result.properties)]),
    properties: propertyRows(result.properties),
    findings: [
      callReaderOf(system) === undefined
        ? { title, rows: rowsOf(result), run: file, hasFailed: result.verdict === 'violated' }
        : findingOf(title, system, file),
    ],
  });
}

function checkSystem(
  system: AnySystem | AnyTransitionSystem,
  settings: Settings,
  progress: OnProgress,
): Analysis {
  const given = {
    parameters: pairsOf(settings.set, 'Parameters'),
    scope: pairsOf(settings.scope, 'Scope'),
  };
  const verification = verify(system, {
    ...given,
    maxStates,
    stopAtGrowth: true,
    onProgress: ({ distinct }) => progress(() => `Checking: ${pluralize(distinct, 'state')}`),
  });
  const { result, stages = [] } = verification;
  const { skipped } = result;
  const parameters = describeSettings(result.parameters);
  const entries = summaryEntries(verification, system).flatMap(([label, text]) =>
    text
      ? {
          isBound: ['Stage', 'Bounds', 'Limits'].includes(label),
          line: label ? `${label}: ${text}` : `– ${text}`,
        }
      : [],
  );
  return analysisFor(system as AnySystem, {
    verdict: result.verdict,
    summary: describeVerdict(verification),
    scope: entries
      .flatMap(({ isBound, line }) => (isBound ? line : []))
      .join('. ')
      .replace(/(see the notes?) above/, '$1 below'),
    notes: nonEmpty([
      `${describeStateCounts(result)}.`,
      parameters && `Parameters: ${parameters}`,
      ...stages.map((searched, index) => `Stage ${index + 1} ${stageSummary(searched)}.`),
      ...warningsAndNotes(result),
      skipped.length === 0 ? '' : `Not checked under this timing and scope: ${skipped.join(', ')}.`,
      ...entries.flatMap(({ isBound, line }) => (isBound ? [] : line)),
    ]),
    properties: propertyRows(withConstantData(result)).map((row) =>
      row.verdict === 'unknown' && row.note === '' && result.verdict === 'violated'
        ? { ...row, note: 'the search stopped at the first violation' }
        : row,
    ),
    findings: result.properties.flatMap((property) => counterexampleOf(system, property)),
  });
}

async function fuzzSystem(
  system: AnySystem,
  settings: Settings,
  progress: OnProgress,
): Promise<Analysis> {
  const { fuzzing } = await import('counterpoint/fuzzing');
  const fuzzer = fuzzing(system, runOptions(settings));
  let step = fuzzer.next();
  for (; step.done !== true; step = fuzzer.next()) {
    const { runs, of } = step.value;
    progress(() => `Fuzzing: ${runs} of ${of} runs`);
  }
  const { verdict, properties, runs, violations } = step.value;
  const summaries = {
    holds: heldInRunsMessage(properties, runs),
    violated: `violated in ${describeRunCount(runs)}: ${pluralize(violations.length, 'violation')}`,
    unknown: nothingEvaluatedMessage(`in ${describeRunCount(runs)}`),
  };
  const findings = violations.map(({ property, error, runFile }): Finding => {
    const finding = findingOf(`Shrunk counterexample to “${property}”`, system, runFile);
    return error === undefined ? finding : { ...finding, details: [error], hasFailed: true };
  });
  const report = {
    verdict,
    summary: summaries[verdict],
    notes: nonEmpty([describeNotEvaluated(system, properties)]),
    properties: propertyRows(properties),
    findings,
  };
  return { ...analysisFor(system, report), thrown: violations.find(({ error }) => error)?.error };
}

async function replayLink(system: AnySystem, link: string): Promise<Analysis> {
  try {
    const file = await linkedRun(link, system.name);
    const { violated, same } = replay(system, file);
    if (!same) throw new Error('it ends in a different state');
    return analysisFor(system, {
      verdict: violated.length > 0 ? 'violated' : 'unknown',
      summary:
        violated.length > 0
          ? `violated in the linked run: ${violated.join(', ')}`
          : 'The linked run violates no invariant; use Check for a verdict on all executions',
      notes: [],
      properties: [],
      findings: [findingOf('The linked run', system, file)],
    });
  } catch (error) {
    throw new Error(
      `The linked run does not replay on the code in this editor: ${(error as Error).message}. A link holds no code, so paste the sender's module here and reload the page.`,
    );
  }
}

/** The exports, with each call of a function reported as progress. */
function reportingCalls(exports: Exports, progress: OnProgress): Rules {
  const reporting =
    (rule: Rules[string]): Rules[string] =>
    (...args) => {
      progress(() => 'Running …');
      return rule(...args);
    };
  return Object.fromEntries(
    Object.entries(exports as Rules).map(([name, rule]) => [
      name,
      typeof rule === 'function' ? reporting(rule) : rule,
    ]),
  );
}

async function gradeLab(name: string, rules: Rules, file: string): Promise<Analysis> {
  const { grade, labs } = await import('../../src/labs/index.ts');
  const lab = labs[name] as Lab;
  const { points, maxPoints, requirements } = grade(lab, rules, file);
  const findings = requirements.map(({ title, points, maxPoints, failure }): Finding => {
    const heading = `${points} of ${maxPoints}: ${title}`;
    if (failure === undefined) return { title: heading, verdict: 'holds' };
    const { reason, hint, trace = '', file: run } = failure;
    const details = nonEmpty([reason, hint === undefined ? '' : `Hint: ${hint}`]);
    const finding = {
      title: heading,
      verdict: 'violated',
      details,
      trace,
      hasFailed: true,
    } as const;
    return run === undefined ? finding : { ...finding, run };
  });
  return {
    report: {
      verdict: points === maxPoints ? 'holds' : 'violated',
      summary: `${points} of ${maxPoints} points`,
      notes: [],
      properties: [],
      findings,
    },
    systems: requirements.map(
      ({ failure }, index) =>
        failure && lab.requirements[index]?.tests(rules)[failure.test]?.system,
    ),
    thrown: requirements.find(({ failure }) => failure && !failure.hint)?.failure?.reason,
  };
}
