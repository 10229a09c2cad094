/** `run --runs N`: many runs from one seed, summarised with confidence intervals, optionally against another system. */
import { availableParallelism } from 'node:os';
import { type AnySystem, type CrashFault, run, runFileOf } from '../../index.ts';
import {
  differencesOf,
  type ManyOptions,
  type ManyRuns,
  optionsOfRun,
  type Slice,
  summaryOf,
} from '../../statistics/index.ts';
import { shellCommand } from '../arguments/arguments.ts';
import { faultsArgument } from '../arguments/faults-argument.ts';
import type { RunArguments } from '../arguments/run-arguments.ts';
import { runOptionArguments, runOptionsFromArguments } from '../arguments/run-arguments.ts';
import { type NamedSystem, namedSystem, requireMachines } from '../arguments/system-argument.ts';
import { crashedNodes, rejectManagedCrash } from '../arguments/workflow-argument.ts';
import { workloadArgument } from '../arguments/workload-argument.ts';
import { assertWritable, writeRunFile } from '../files/files.ts';
import type { ExitCode, Io } from '../io.ts';
import {
  exitCodeByVerdict,
  formatCount,
  notEvaluatedNote,
  pluralize,
} from '../output/formatting.ts';
import { jsonDocument } from '../output/json-document.ts';
import { manyJson, manyText } from '../output/many-output.ts';
import { progressBar, statusLine } from '../output/progress.ts';
import { withReportedVerdict } from '../output/run-verdict.ts';
import { findUnhandledMessages, unhandledField, unhandledWarning } from '../output/unhandled.ts';
import { collectSlices } from '../threads/run-pool.ts';

export type ManyArguments = RunArguments & {
  readonly seed: number | string;
  readonly runs: number;
  readonly crashes: readonly CrashFault[];
};

export async function manyCommand(
  subject: NamedSystem,
  system: AnySystem,
  flags: ManyArguments,
  io: Io,
): Promise<ExitCode> {
  const { runs, trace, json = false } = flags;
  if (trace !== undefined) await assertWritable(trace, io);
  const options = await optionsOf(flags, io);
  rejectManagedCrash(subject, system, options, crashedNodes(options.faults ?? []));
  const other = flags.against === undefined ? undefined : await namedSystem(flags.against, io.cwd);
  const otherSystem = other && requireMachines(other);
  const line = progressLine(runs * (other === undefined ? 1 : 2), json, io);
  const workers = io.hasThreads ? (flags.workers ?? defaultWorkers(runs)) : 1;
  const simulate = (one: AnySystem, { typed }: NamedSystem): Promise<readonly Slice[]> =>
    collectSlices({ system: one, typed, options, workers, progress: line.progress }, io);
  let slices: readonly Slice[];
  let others: readonly Slice[] = [];
  try {
    slices = await simulate(system, subject);
    // After Ctrl-C the other system is not run at all.
    const isComplete = slices.reduce((sum, slice) => sum + slice.runs.length, 0) === runs;
    if (isComplete && other && otherSystem) others = await simulate(otherSystem, other);
  } finally {
    line.end();
  }
  const summary = withReportedVerdict(summaryOf(system, options, slices));
  const comparison =
    otherSystem &&
    (others.length === 0
      ? null
      : {
          many: withReportedVerdict(summaryOf(otherSystem, options, others)),
          differences: differencesOf(slices, others),
        });
  const file =
    trace === undefined
      ? undefined
      : await writeFirstViolation(summary, subject, system, options, trace, io);
  const unhandled =
    summary.runs === 0
      ? []
      : findUnhandledMessages(system, optionsOfRun(system, options, `${flags.seed}/1`));
  const repeat = (seed: string): string => singleRunCommand(subject, flags, seed, io);
  io.out(
    json
      ? jsonDocument({ ...manyJson(summary, comparison, file), ...unhandledField(unhandled) })
      : manyText(
          summary,
          comparison,
          { command: reproduceCommand(subject, flags, io), repeat, trace, file },
          io,
        ) +
          (summary.runs === 0 ? '' : notEvaluatedNote(system, summary.properties, io.width)) +
          unhandledWarning(unhandled, io.width),
  );
  const verdicts = [summary.verdict];
  if (comparison !== undefined) verdicts.push(comparison?.many.verdict ?? 'unknown');
  const worst = (['violated', 'unknown'] as const).find((one) => verdicts.includes(one));
  return exitCodeByVerdict[worst ?? 'holds'];
}

export async function optionsOf(flags: ManyArguments, io: Io): Promise<ManyOptions> {
  const { seed, runs, crashes } = flags;
  const faults = await faultsArgument(flags.faults, io);
  const explicitFaults = typeof faults === 'string' ? [] : (faults ?? []);
  return {
    seed,
    runs,
    ...runOptionsFromArguments(flags),
    ...(await workloadArgument(flags.workload, io)),
    ...(typeof faults === 'string' ? { preset: faults } : {}),
    faults: [...explicitFaults, ...crashes],
  };
}

/** The default number of threads. Starting a thread takes a second, as long as a few hundred runs. */
function defaultWorkers(runs: number): number {
  return runs < 500 ? 1 : availableParallelism();
}

/** Shows how many runs are done, and how long the rest takes. */
export function progressLine(total: number, json: boolean, io: Io) {
  const line = statusLine(io, json);
  const startedAt = performance.now();
  let completed = 0;
  let violations = 0;
  return {
    progress({ runs }: Slice): void {
      completed += runs.length;
      violations += runs.filter(({ verdict }) => verdict === 'violated').length;
      const secondsLeft =
        ((performance.now() - startedAt) / 1000 / completed) * (total - completed);
      line.show(
        () =>
          `${formatCount(completed)} of ${pluralize(total, 'run')}, ${progressBar(completed / total)}, ${pluralize(violations, 'violation')}, ${Math.round(secondsLeft)} s left`,
      );
    },
    end: line.end,
  };
}

/** Repeats the first run that violates a property, and writes its run file. */
async function writeFirstViolation(
  { violations }: ManyRuns,
  subject: NamedSystem,
  system: AnySystem,
  options: ManyOptions,
  trace: string,
  io: Io,
): Promise<string | undefined> {
  const seed = violations[0]?.seeds[0];
  if (seed === undefined) return undefined;
  const rerun = run(system, { ...optionsOfRun(system, options, seed), trace: 'decisions' });
  const file = runFileOf(rerun, subject.module);
  await writeRunFile(trace, { ...file, header: { ...file.header, system: subject.typed } }, io);
  return trace;
}

function reproduceCommand({ typed }: NamedSystem, flags: ManyArguments, io: Io): string {
  const args = ['run', typed, '--seed', String(flags.seed), '--runs', String(flags.runs)];
  if (flags.against !== undefined) args.push('--against', flags.against);
  args.push(...runOptionArguments(flags));
  return `${io.calledAs} ${shellCommand(args)}`;
}

/** The command that shows one of the runs. */
function singleRunCommand(
  { typed }: NamedSystem,
  flags: ManyArguments,
  seed: string,
  io: Io,
): string {
  const args = ['run', typed, '--seed', seed, ...runOptionArguments(flags), '--story'];
  return `${io.calledAs} ${shellCommand(args)}`;
}
