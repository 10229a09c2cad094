/** Compares the choices that a lesson offers with those that have an expected result. */
import { codeOf } from '../../../notebooks/kit/cell-code.ts';
import { casesOf, type Experiment } from './experiment.ts';
import type { Lesson } from './lesson.ts';

const givesVerdict =
  /\b(check|checkHistory|verify|fuzz|findings|verdictView|judgement)\(|\bverdict\b/;

/** The entries that lead to a verdict but have no expectation, and the expectations that no reader can choose. */
export async function gapsOf(
  lesson: Lesson,
  experiments: readonly Experiment[],
): Promise<string[]> {
  const gaps = new Set<string>();
  const verdictCells = lesson.cells.filter((cell) => givesVerdict.test(cell));
  for (const cell of [...verdictCells, ...experiments.map(lesson.cellOf)]) {
    const observes = (observed: string) =>
      observed === cell ||
      codeOf(cell).outputs.some((name) => lesson.dependenciesOf(observed).has(name));
    const cases = experiments.filter((each) => observes(lesson.cellOf(each))).flatMap(casesOf);
    for (const [name, { entries = [] }] of await lesson.controlsOf(cell))
      for (const entry of entries)
        if (!cases.some(([choice]) => choice[name] === entry))
          gaps.add(`no expectation for ${name} = ${entry} in: ${cell.split('\n')[0]}`);
  }
  for (const experiment of experiments) {
    const controls = await lesson.controlsOf(lesson.cellOf(experiment));
    for (const [name, value] of casesOf(experiment).flatMap(([choice]) => Object.entries(choice))) {
      const { entries, extent } = controls.get(name) ?? {};
      const isOffered = extent
        ? extent[0] <= Number(value) && Number(value) <= extent[1]
        : entries?.includes(value);
      if (!isOffered) gaps.add(`no control offers ${name} = ${value}`);
    }
  }
  return [...gaps];
}
