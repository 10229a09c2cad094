/** The output of `check --counterexamples N` for the counterexamples after the first. */
import { type CheckResult, describeDecision, type RunFile, type StatePath } from '../../index.ts';
import type { Io } from '../io.ts';
import { pluralize } from './formatting.ts';
import { table, wrapText } from './layout.ts';

/** The file path for the counterexample at a zero-based index: FILE, then FILE-2 with the same extension, and so on. */
export function numberedPath(path: string, index: number): string {
  if (index === 0) return path;
  const extension = /\.[^./\\]+$/.exec(path)?.[0] ?? '';
  return `${path.slice(0, path.length - extension.length)}-${index + 1}${extension}`;
}

export function otherCounterexamples(
  { properties }: CheckResult,
  { trace, io }: { readonly trace: string | undefined; readonly io: Io },
): readonly string[] {
  const allCounterexamples = properties.flatMap(
    ({ name, verdict, counterexample, counterexamples }) =>
      verdict !== 'violated' || counterexample === undefined
        ? []
        : (counterexamples ?? []).map((path) => ({ name, path })),
  );
  const additionalCounterexamples = allCounterexamples.slice(1);
  if (additionalCounterexamples.length === 0) return [];
  const rows = additionalCounterexamples.map(({ name, path }, index) => [
    name,
    pluralize(lengthOf(path), 'step'),
    lastStep(path),
    trace === undefined || !('header' in path) ? '' : numberedPath(trace, index + 1),
  ]);
  const tableRows = trace === undefined ? rows.map((row) => row.slice(0, 3)) : rows;
  const headings = ['property', 'length', 'last step', 'written to'];
  return [
    '\n',
    wrapText(
      `${pluralize(additionalCounterexamples.length, 'more counterexample')}, each the shortest for its kind of last step:`,
      io.width,
    ),
    table(headings.slice(0, tableRows[0]?.length ?? 0), tableRows, io),
  ];
}

function lengthOf(path: RunFile | StatePath): number {
  return 'header' in path ? path.decisions.length : path.steps.length;
}

function lastStep(path: RunFile | StatePath): string {
  if (!('header' in path)) return path.steps.at(-1)?.label ?? 'the first state';
  const last = path.decisions.at(-1);
  return last === undefined ? 'the first state' : describeDecision(last.decision);
}
