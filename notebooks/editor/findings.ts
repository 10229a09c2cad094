/** Describes a run or a counterexample as a finding: what happens, row by row, and what the property then reads. */
import {
  type AnySystem,
  type AnyTransitionSystem,
  type CheckedProperty,
  type RunFile,
  replay,
} from 'counterpoint';
import { callReaderOf } from '../../src/model/calls/reader.ts';
import { explain } from '../../src/reports/explanation/explain.ts';
import { causesParagraphs, conclusionOf, meaningOf } from '../../src/reports/story/causes.ts';
import { statePathRows } from '../../src/reports/story/state-path.ts';
import { storyParts, type TraceSource } from '../../src/reports/story/story.ts';
import type { Finding } from './protocol.ts';

type Rows = NonNullable<Finding['rows']>;

const maxRows = 400;

/** A run that has failed shows only the causes of its failure. */
export function findingOf(title: string, system: AnySystem, file: RunFile): Finding {
  const replayed = replay(system, file);
  const hasFailed =
    replayed.violated.length > 0 ||
    file.header.property !== undefined ||
    replayed.ending?.outcome === 'stuck';
  if (!hasFailed && callReaderOf(system) === undefined)
    return { title, rows: rowsOf(replayed), run: file };
  const explained = explain(system, file);
  const { calls } = explained;
  if (calls !== undefined) return { title, calls, run: file, hasFailed };
  const { property, facts } = explained.causes;
  const rows = causesParagraphs(explained).map(
    ({ when, sentences: [text = '', changes], decisions }) => ({
      when,
      text,
      ...(changes !== undefined && { changes }),
      ...(decisions !== undefined && { step: decisions }),
    }),
  );
  const details = [
    ...(property === undefined ? [] : meaningOf(property)),
    ...conclusionOf(explained),
  ];
  return { title, details, rows, facts, run: file, hasFailed };
}

/** The whole trace. */
export function rowsOf(source: TraceSource): Rows {
  const rows = storyParts(source).paragraphs.map(({ when, sentences }) => ({
    when,
    text: sentences.join(' '),
  }));
  return shortened(rows);
}

/** A long trace keeps its beginning and its end. */
function shortened(rows: Rows): Rows {
  const omitted = rows.length - maxRows;
  if (omitted <= 0) return rows;
  return rows.toSpliced(maxRows / 2, omitted, { when: '', text: `… ${omitted} more moments …` });
}

export function counterexampleOf(
  system: AnySystem | AnyTransitionSystem,
  { name, verdict, counterexample }: CheckedProperty,
): readonly Finding[] {
  if (verdict !== 'violated' || counterexample === undefined) return [];
  const title = `Counterexample to “${name}”`;
  if ('decisions' in counterexample) return [findingOf(title, system as AnySystem, counterexample)];
  return [{ title, rows: statePathRows(counterexample) }];
}
