/** Compares the output of a compatibility check with the list of rows that were altered on purpose. */
import { isDeepStrictEqual } from 'node:util';

/** The checks in `../shared/cases`, oldest first. Each opens the files that users stored with one earlier version. */
export const checks = [
  'released',
  'released-87417fa',
  'released-cfda6005',
  'released-66b024bf',
  'released-a1e2f886',
  'released-854df3f7',
  'released-7743c562',
  'released-1ef48430',
  'released-c3550601',
];

export interface AlteredRow {
  readonly check: string;
  readonly row: string;
  /** The bug fix or the announced change that altered the row. */
  readonly cause: string;
  /** The new result of a row that the check prints as CHANGED. Absent for a run that it prints as CORRECTED. */
  readonly now?: unknown;
}

const summaryLine = /^(\d+) of (\d+) stored files open as they did; (\d+) of (\d+) released names/m;

/** Everything in `output` that the check's rows of the list do not explain, and every row of it that no longer differs. */
export function unexplainedDifferences(output: string, listed: readonly AlteredRow[]): string[] {
  const summary = summaryLine.exec(output);
  if (summary === null) return ['the check ended without its summary'];
  const [same = 0, rows = 0, kept = 0, names = 0] = summary.slice(1).map(Number);
  const changed = new Map(
    [...output.matchAll(/^CHANGED (.+)\n {2}stored .*\n {2}now +(.*)$/gm)].map(
      ([, row = '', now = '']) => [row, now],
    ),
  );
  const corrected = [...output.matchAll(/^CORRECTED (.+?): /gm)].map(([, row = '']) => row);
  const entryOf = (name: string) => listed.find(({ row }) => row === name);
  const problems: string[] = [];
  if (changed.size !== rows - same)
    problems.push(`the check counts ${rows - same} changed rows, but names ${changed.size}`);
  if (kept !== names) problems.push(`released names are gone: ${names - kept}`);
  for (const [row, now] of changed) {
    const result = now === 'undefined' ? undefined : JSON.parse(now);
    if (result === undefined || result.refused !== undefined)
      problems.push(`${row} no longer opens`);
    else if (row.endsWith('.test.ts') && result.verdict !== 'violated')
      problems.push(`${row} no longer shows its bug, which no entry can excuse`);
    else if (!isDeepStrictEqual(entryOf(row)?.now, result))
      problems.push(`${row} now gives ${now}, which is not listed`);
  }
  for (const row of corrected)
    if (entryOf(row) === undefined) problems.push(`${row} replays differently, and is not listed`);
  for (const { row } of listed)
    if (!changed.has(row) && !corrected.includes(row))
      problems.push(`${row} is listed, but does not differ`);
  return problems;
}
