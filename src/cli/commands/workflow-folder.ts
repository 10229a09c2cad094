/** `workflow DIR` and `workflow FILE FILE ...`: the findings of many workflows, as a table, as JSON and as a page. */
import { resolve } from 'node:path';
import { isUserMistake, UserMistake } from '../../index.ts';
import { statechart } from '../../reports/diagrams/statechart.ts';
import { workflowPage } from '../../studies/workflows/workflow-page.ts';
import {
  chartOf,
  reportsOf,
  toldFinding,
  type WorkflowReport,
  worstFirst,
} from '../../studies/workflows/workflow-reports.ts';
import { readWorkflow } from '../../workflows/index.ts';
import { shellCommand } from '../arguments/arguments.ts';
import { pathOf } from '../arguments/workflow-argument.ts';
import { assertWritable, readText, writeText } from '../files/files.ts';
import { addInput } from '../files/inputs.ts';
import { type FoundFile, isFolder, workflowFilesIn } from '../files/workflow-files.ts';
import type { ExitCode, Io } from '../io.ts';
import { jsonDocument } from '../output/json-document.ts';
import { bar, statusLine } from '../output/progress.ts';
import { folderText } from '../output/workflow-output.ts';

export interface WorkflowFolderArguments {
  readonly out?: string;
  readonly maxStates?: number;
  readonly json?: boolean;
}

export async function workflowFolderCommand(
  typed: readonly string[],
  given: WorkflowFolderArguments,
  io: Io,
): Promise<ExitCode> {
  const { out, maxStates, json = false } = given;
  if (out !== undefined) {
    if (!/\.html?$/i.test(out))
      throw new UserMistake(
        `--out ${out}: the page about several workflows is a file that ends in .html`,
      );
    await assertWritable(out, io);
  }
  const files = await filesOf(typed, io);
  if (files.length === 0)
    throw new UserMistake(
      `there is no workflow in ${typed.join(', ')}: no file with a definition in Amazon States Language or BPMN`,
    );
  const looked: { readonly report: WorkflowReport; readonly text: string }[] = [];
  const refused: string[] = [];
  const line = statusLine(io, json);
  try {
    for (const [index, { path, text, refused: reason }] of files.entries()) {
      line.show(() => `${bar(index / files.length)} ${path}`, index % 25 === 0);
      if (reason !== undefined) {
        refused.push(reason);
        continue;
      }
      try {
        const found = await reportsOf(text, pathOf(path), maxStates);
        const wanted = found.filter(({ file }) => path === pathOf(path) || file === path);
        // A name that is not there is told as for one file.
        if (wanted.length === 0) readWorkflow(text, path);
        for (const report of wanted) looked.push({ report, text });
      } catch (error) {
        if (!isUserMistake(error)) throw error;
        refused.push(error.message);
      }
    }
  } finally {
    line.end();
  }
  const reports = worstFirst(looked.map(({ report }) => report));
  const words = ['workflow', ...typed];
  if (maxStates !== undefined) words.push('--max-states', String(maxStates));
  if (out !== undefined) words.push('--out', out);
  const command = `${io.calledAs} ${shellCommand(words)}`;
  if (out !== undefined) {
    const pictures = new Map<string, string>();
    for (const { report, text } of looked) {
      const chart = toldFinding(report) && (await chartOf(text, report));
      if (chart !== undefined) pictures.set(report.file, await statechart(chart));
    }
    await writeText(out, workflowPage({ reports, refused, pictures, command }), io);
  }
  if (json)
    io.out(jsonDocument({ workflows: reports, refused, ...(out !== undefined && { page: out }) }));
  else io.out(folderText(reports, refused, { command, page: out }, io));
  const isBad = reports.some(({ findings }) =>
    findings.some(({ kind }) => kind === 'waits' || kind === 'half done'),
  );
  if (isBad) return 1;
  return refused.length > 0 ? 2 : reports.every(({ isComplete }) => isComplete) ? 0 : 3;
}

async function filesOf(typed: readonly string[], io: Io): Promise<readonly FoundFile[]> {
  const found: FoundFile[] = [];
  for (const path of typed)
    if (await isFolder(path, io.cwd)) found.push(...(await workflowFilesIn(path, io.cwd)));
    else found.push({ path, text: await readText(pathOf(path), io) });
  for (const { path } of found) addInput(resolve(io.cwd, pathOf(path)), path);
  return found;
}
