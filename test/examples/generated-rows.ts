// Generated tables whose rows take long to compute. CI compares a sample of the rows, and the deep tier all of them.
import { expect } from 'vitest';
import { deepSampled } from '../sizes.ts';
import { expectGenerated, generatedSection, markdownTable } from './generated.ts';

/** Expects the named table of the page to have one row for each case. CI computes every `stride`-th. */
export function expectGeneratedRows<T>(
  page: string,
  name: string,
  table: {
    readonly head: readonly string[];
    readonly cases: readonly T[];
    readonly stride: number;
  },
  rowOf: (one: T) => readonly (string | number)[],
): void {
  const { head, cases, stride } = table;
  const text = markdownTable(head, deepSampled(cases, stride).map(rowOf));
  if (deepSampled(cases, stride).length === cases.length) {
    expectGenerated(page, name, text);
    return;
  }
  const stored = generatedSection(page, name).trim().split('\n');
  expect(stored).toHaveLength(2 + cases.length);
  expect([...stored.slice(0, 2), ...deepSampled(stored.slice(2), stride), '']).toEqual(
    text.split('\n'),
  );
}
