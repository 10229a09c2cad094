/** A compatibility check passes only if its differences are exactly the listed ones. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type AlteredRow, checks, unexplainedDifferences } from './differences.ts';

const summary = (rows: number, names = 9) =>
  `${rows} of 5 stored files open as they did; ${names} of 9 released names are there\n`;
const changed = (now: string) =>
  `CHANGED a.ts, careful=true\n  stored {"verdict":"holds"}\n  now    ${now}\n${summary(4)}`;
const violated = changed('{"verdict":"violated"}');
const corrected = `CORRECTED run.jsonl: a reason: with a colon\n${summary(5)}`;

const entry = { check: 'released', cause: 'A bug fix.' };
const verdict = (now: unknown): AlteredRow => ({ ...entry, row: 'a.ts, careful=true', now });
const run: AlteredRow = { ...entry, row: 'run.jsonl' };

test.each<[string, string, AlteredRow[]]>([
  ['no difference', summary(5), []],
  ['a listed result', violated, [verdict({ verdict: 'violated' })]],
  ['a listed correction', corrected, [run]],
])('%s passes', (_, output, listed) => {
  expect(unexplainedDifferences(output, listed)).toEqual([]);
});

test.each<[string, string, AlteredRow[], RegExp]>([
  ['an unlisted result', violated, [], /not listed/],
  ['another result than the listed one', violated, [verdict({ verdict: 'unknown' })], /not listed/],
  ['a result that is listed as a correction', violated, [verdict(undefined)], /not listed/],
  ['an unlisted correction', corrected, [], /not listed/],
  ['a listed refusal', changed('{"refused":"no"}'), [verdict({ refused: 'no' })], /opens/],
  ['a row without a result', changed('undefined'), [verdict(undefined)], /opens/],
  [
    'a listed regression test that passes',
    changed('{"verdict":"holds"}').replace('a.ts, careful=true', 'bug.test.ts'),
    [{ ...entry, row: 'bug.test.ts', now: { verdict: 'holds' } }],
    /no longer shows its bug/,
  ],
  ['a listed row that is unchanged', summary(5), [run], /does not differ/],
  ['a lost name', `GONE export . value run\n${summary(5, 8)}`, [], /gone/],
  ['a changed row in an unknown format', summary(4), [], /counts 1/],
  ['a check that crashed', '', [], /summary/],
])('%s fails', (_, output, listed, problem) => {
  expect(unexplainedDifferences(output, listed)).toEqual([expect.stringMatching(problem)]);
});

test('each altered row names a check and a cause, and is listed once', () => {
  const text = readFileSync(new URL('altered-rows.json', import.meta.url), 'utf8');
  const list: AlteredRow[] = JSON.parse(text);
  expect(list.filter(({ check, cause }) => !checks.includes(check) || !cause)).toEqual([]);
  expect(new Set(list.map(({ check, row }) => `${check} ${row}`)).size).toBe(list.length);
});
