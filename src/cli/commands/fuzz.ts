/** `fuzz`: many runs with generated faults and operations. Failing runs are shrunk, written and printed. */
import type { FuzzResult } from '../../fuzzing/index.ts';
import { type AnySystem, type RunFile, replay, type Schedule, UserMistake } from '../../index.ts';
import { story } from '../../reports/story/story.ts';
import { shellCommand } from '../arguments/arguments.ts';
import { faultsArgument } from '../arguments/faults-argument.ts';
import {
  asMistakeOf,
  machinesOf,
  type NamedSystem,
  namedSystem,
} from '../arguments/system-argument.ts';
import { workloadArgument } from '../arguments/workload-argument.ts';
import { assertFolder, writeNewRunFile } from '../files/numbered-files.ts';
import type { ExitCode, Io } from '../io.ts';
import type { SavedViolation } from '../output/fuzz-output.ts';
import { fuzzJson, fuzzText } from '../output/fuzz-output.ts';
import { jsonDocument } from '../output/json-document.ts';
import { bar, statusLine } from '../output/progress.ts';
import { withReportedVerdict } from '../output/run-verdict.ts';
import { counted, exitOf, grouped } from '../output/words.ts';

export interface FuzzArguments {
  readonly runs?: number;
  readonly seed?: number | string;
  readonly scenario?: string;
  readonly set?: Readonly<Record<string, string>>;
  readonly workload?: string;
  readonly faults?: string;
  readonly out?: string;
  readonly json?: boolean;
}

export async function fuzzCommand(typed: string, given: FuzzArguments, io: Io): Promise<ExitCode> {
  const { json = false, out = 'violations' } = given;
  const named = await namedSystem(typed, io.cwd);
  const system = machinesOf(named);
  try {
    const faults = await faultsArgument(given.faults, io);
    await assertFolder(out, io);
    const result = withReportedVerdict(await runFuzzer(system, given, faults, io));
    const kept: SavedViolation[] = [];
    for (const violation of result.violations) {
      const runFile = withOrigin(violation.runFile, named);
      const file = await writeNewRunFile(out, `${system.name} ${violation.property}`, runFile, io);
      kept.push({
        ...violation,
        file,
        story: story(replay(system, violation.runFile), { width: io.width }),
      });
    }
    const command = commandOf(named, given, io);
    io.out(
      json
        ? jsonDocument(fuzzJson(result, kept))
        : fuzzText(result, kept, {
            system,
            command,
            typed,
            isModule: named.module !== undefined,
            io,
          }),
    );
    return exitOf[result.verdict];
  } catch (error) {
    throw asMistakeOf(named, error);
  }
}

async function runFuzzer(
  system: AnySystem,
  given: FuzzArguments,
  faults: string | Schedule | undefined,
  io: Io,
): Promise<FuzzResult> {
  const { fuzzing } = await importFuzzing();
  const { runs, seed, scenario, set: parameters, json = false } = given;
  const asked = await workloadArgument(given.workload, io);
  if ('operations' in asked)
    throw new UserMistake(
      `${given.workload} is a list of operations, and fuzzing generates them; give it loops, or put the list into a scenario`,
    );
  const work = fuzzing(system, {
    ...asked,
    ...(runs === undefined ? {} : { runs }),
    ...(seed === undefined ? {} : { seed }),
    ...(scenario === undefined ? {} : { scenario }),
    ...(parameters === undefined ? {} : { parameters }),
    ...(faults === undefined ? {} : { faults }),
  });
  const line = statusLine(io, json);
  const began = performance.now();
  let isStopped = false;
  const ignore = io.onInterrupt(() => {
    isStopped = true;
  });
  try {
    for (;;) {
      const step = work.next(isStopped);
      if (step.done === true) return step.value;
      const { runs: done, of, violations } = step.value;
      const seconds = (performance.now() - began) / 1000;
      line.show(
        () =>
          `${grouped(done)} of ${counted(of, 'run')}, ${bar(done / of)}, ${counted(violations, 'violation')}, ${Math.round((seconds / done) * (of - done))} s left`,
      );
      // Lets Ctrl-C stop the work between two batches.
      await new Promise((resume) => setImmediate(resume));
    }
  } finally {
    ignore();
    line.end();
  }
}

/** fast-check is an optional peer dependency, needed only for fuzzing. */
async function importFuzzing(): Promise<typeof import('../../fuzzing/index.ts')> {
  try {
    return await import('../../fuzzing/index.ts');
  } catch (error) {
    const { code, message } = error as { readonly code?: unknown; readonly message?: unknown };
    if (code === 'ERR_MODULE_NOT_FOUND' && String(message).includes('fast-check'))
      throw new UserMistake(
        'fuzzing needs fast-check, which is not installed; npm install fast-check',
      );
    throw error;
  }
}

function withOrigin(file: RunFile, { typed, module }: NamedSystem): RunFile {
  const header = { ...file.header, system: typed, ...(module === undefined ? {} : { module }) };
  return { ...file, header };
}

function commandOf({ typed }: NamedSystem, given: FuzzArguments, io: Io): string {
  const words = ['fuzz', typed];
  if (given.runs !== undefined) words.push('--runs', String(given.runs));
  words.push('--seed', String(given.seed ?? 1));
  if (given.scenario !== undefined) words.push('--scenario', given.scenario);
  for (const [name, value] of Object.entries(given.set ?? {}))
    words.push('--set', `${name}=${value}`);
  if (given.workload !== undefined) words.push('--workload', given.workload);
  if (given.faults !== undefined) words.push('--faults', given.faults);
  if (given.out !== undefined) words.push('--out', given.out);
  return `${io.calledAs} ${shellCommand(words)}`;
}
