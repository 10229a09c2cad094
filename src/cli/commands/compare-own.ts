/** `compare FILE.ts ...`: the user's systems under the same faults, side by side on one page. */
import { join } from 'node:path';
import { writeText } from '../../files/index.ts';
import { UserError } from '../../index.ts';
import {
  type CheckedSystem,
  type CheckWithCounterexample,
  cellSummary,
  cellVerdict,
  checkUserSystem,
  comparedPresets,
  type FaultCell,
  type FaultCellWithRun,
  measureFaults,
  presetDescription,
  type UserSystem,
} from '../../studies/own/user-systems.ts';
import { userSystemsPage } from '../../studies/own/user-systems-page.ts';
import { shellCommand } from '../arguments/arguments.ts';
import {
  asUserError,
  type NamedSystem,
  namedSystem,
  requireMachines,
} from '../arguments/system-argument.ts';
import { prepareReport, reportFolder } from '../files/report-folder.ts';
import type { ExitCode, Io } from '../io.ts';
import { otherReportNote, unfinishedReport } from '../output/compare-output.ts';
import { exitCodeByVerdict, formatCount } from '../output/formatting.ts';
import { jsonDocument } from '../output/json-document.ts';
import { paint, paintVerdict, table, wrapText } from '../output/layout.ts';
import { progressBar, statusLine } from '../output/progress.ts';
import { isDesign } from '../review/value-lists.ts';
import { writeExplorers } from './explorer-pages.ts';

interface CompareArguments {
  readonly out: string;
  readonly quick?: boolean;
  readonly json?: boolean;
}

const runCounts = { quick: 5, usual: 20 } as const;
const maxStates = { quick: 20_000, usual: 200_000 } as const;

export async function compareOwn(
  specifiers: readonly string[],
  flags: CompareArguments,
  io: Io,
): Promise<ExitCode> {
  const { quick = false, json = false } = flags;
  const duplicate = specifiers.find((specifier, index) => specifiers.indexOf(specifier) !== index);
  if (duplicate !== undefined)
    throw new UserError(`${duplicate} is named twice; name each system once`, 'invalid-usage');
  const subjects = await Promise.all(specifiers.map((specifier) => namedSystem(specifier, io.cwd)));
  const userSystems = subjects.map((subject) => ({
    typed: subject.typed,
    system: requireMachines(subject),
  }));
  const [only, ...others] = userSystems;
  if (others.length === 0 && Object.keys(only?.system.sweeps ?? {}).length > 0) {
    const { compareSweep } = await import('./compare-sweep.ts');
    return compareSweep(subjects[0] as NamedSystem, flags, io);
  }
  const out = await reportFolder(flags.out, 'own', io);
  const page = join(out, 'index.html');
  const data = join(out, 'data.json');
  const design = subjects.length === 1 ? subjects.find(isDesign) : undefined;
  const markdown = design && join(out, 'index.md');
  await prepareReport(out, data, markdown ? [page, markdown] : [page], { version: 1 }, io);
  io.setPartialResult?.(unfinishedReport(out, json, io));
  const measured = measure(subjects, userSystems, { ...flags, hasChecks: !design }, io);
  const { cells } = measured;
  const args = ['compare', ...specifiers, '--out', flags.out, ...(quick ? ['--quick'] : [])];
  const command = `${io.commandName} ${shellCommand(args)}`;
  const explored = await writeExplorers(subjects, out, io);
  const checks = [...measured.checks];
  if (design === undefined) {
    const html = userSystemsPage({ systems: specifiers, cells, checks, command, explored });
    await writeText(page, html, io);
  } else {
    const { writeDesignPages } = await import('./compare-design.ts');
    const budget = { maxStates: maxStates[quick ? 'quick' : 'usual'], json };
    checks.push(
      await writeDesignPages(design, { cells, flags: budget, command, explored, out }, io),
    );
  }
  const verdict = worst([...checks.map((check) => check.verdict), ...cells.map(cellVerdict)]);
  const results = {
    systems: specifiers,
    verdict,
    cells: cells.map(({ shown: _, ...cell }) => cell),
    checks: checks.map(({ counterexample: _, ...check }) => check),
  };
  await writeText(
    data,
    `${JSON.stringify({ counterpoint: 'comparison', version: 1, ...results })}\n`,
    io,
  );
  if (json) io.out(jsonDocument({ page, markdown, data, quick, ...results }));
  else {
    const pageNote = `The page: ${page}${markdown ? `, also as ${markdown}` : ''}${out === flags.out ? '' : `. ${otherReportNote(flags.out)}`}`;
    io.out(
      `${paint('dim', command, io.hasColour)}\n\n${comparisonText(results, io)}${scenarioNotes(userSystems, io)}${wrapText(pageNote, io.width)}`,
    );
  }
  return exitCodeByVerdict[verdict];
}

interface Measurements {
  readonly cells: readonly FaultCellWithRun[];
  readonly checks: readonly CheckWithCounterexample[];
}

function measure(
  subjects: readonly NamedSystem[],
  userSystems: readonly UserSystem[],
  { quick = false, json = false, hasChecks }: CompareArguments & { readonly hasChecks: boolean },
  io: Io,
): Measurements {
  const line = statusLine(io, json);
  const size = quick ? 'quick' : 'usual';
  const taskCount = userSystems.length * (comparedPresets.length + 1);
  const cells: FaultCellWithRun[] = [];
  const checks: CheckWithCounterexample[] = [];
  const show = (task: string, isNew: boolean): void =>
    line.show(() => `${progressBar((cells.length + checks.length) / taskCount)} ${task}`, isNew);
  try {
    for (const [index, userSystem] of userSystems.entries())
      try {
        for (const preset of comparedPresets) {
          show(`${userSystem.typed}: ${presetDescription(preset)}`, true);
          cells.push(measureFaults(userSystem, preset, runCounts[size]));
        }
        if (!hasChecks) continue;
        show(`${userSystem.typed}: the checker`, true);
        checks.push(
          checkUserSystem(userSystem, maxStates[size], (distinct) =>
            show(`${userSystem.typed}: ${formatCount(distinct)} states`, false),
          ),
        );
      } catch (error) {
        throw asUserError(subjects[index] as NamedSystem, error);
      }
    return { cells, checks };
  } finally {
    line.end();
  }
}

/** Notes which systems have faults in their default scenario, since those apply even in the row "no faults". */
function scenarioNotes(systems: readonly UserSystem[], io: Io): string {
  const notes = systems.flatMap(({ typed, system }) => {
    const [name, scenario] = Object.entries(system.scenarios ?? {})[0] ?? [];
    return scenario?.faults?.length
      ? `All runs of ${typed} also include the faults of its scenario ${name}.`
      : [];
  });
  return notes.map((note) => wrapText(note, io.width)).join('');
}

type Verdict = CheckedSystem['verdict'];

function worst(verdicts: readonly Verdict[]): Verdict {
  return (
    (['violated', 'unknown'] as const).find((verdict) => verdicts.includes(verdict)) ?? 'holds'
  );
}

interface ComparisonResults {
  readonly systems: readonly string[];
  readonly cells: readonly FaultCell[];
  readonly checks: readonly CheckedSystem[];
}

function comparisonText({ systems, cells, checks }: ComparisonResults, io: Io): string {
  const rows = comparedPresets.map((preset) => [
    preset === 'none' ? 'no faults' : preset,
    ...cells
      .filter((cell) => cell.preset === preset)
      .map((cell) => paintVerdict(cellVerdict(cell), cellSummary(cell), io.hasColour)),
  ]);
  const checked = checks.map(({ verdict, distinct, bounds }) =>
    paintVerdict(
      verdict,
      `${verdict}${bounds === undefined ? '' : ` with ${bounds}`}, ${formatCount(distinct)} states`,
      io.hasColour,
    ),
  );
  return `${table(['faults', ...systems], [...rows, ['the checker', ...checked]], io)}\n`;
}
