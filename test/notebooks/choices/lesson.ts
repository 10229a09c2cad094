/** The cells of a lesson, and the controls that each depends on. Needs a global `document`. */
import { codeOf } from '../../../notebooks/kit/cell-code.ts';
import { cellsOf, valuesOf } from '../../../notebooks/kit/cells.ts';
import { type Control, cellRunner } from '../../../notebooks/kit/run-cells.ts';
import type { Experiment } from './experiment.ts';

export type Lesson = ReturnType<typeof lessonOf>;

/** A cell is identified by its source. */
export function lessonOf(markdown: string) {
  const parts = cellsOf(markdown);
  const cells = parts.filter(({ mode }) => mode === 'ts').map(({ value }) => value);
  const inlineValues = parts
    .flatMap(({ mode, value }) => (mode === 'md' ? valuesOf(value) : []))
    .map(({ expression }) => cellOfExpression(expression));
  const { definerOf, dependenciesOf, run } = cellRunner(cells);

  async function controlsOf(cell: string): Promise<ReadonlyMap<string, Control>> {
    const found = new Map<string, Control>();
    for (const name of dependenciesOf(cell)) {
      const definer = definerOf(name);
      if (definer === undefined || !codeOf(definer).inputs.includes('view')) continue;
      const { values, controls } = await run(definer);
      const control = controls.find((each) => each === values[name]);
      if (control) found.set(name, control);
    }
    return found;
  }

  function cellOf({ cell: code = '', expression }: Experiment): string {
    if (expression !== undefined) return cellOfExpression(expression);
    const [first, ...others] = cells.filter((cell) => cell.includes(code));
    if (first === undefined || others.length > 0)
      throw new Error(`${first ? 'more than one' : 'no'} cell has the code "${code}"`);
    return first;
  }

  return { cells: [...cells, ...inlineValues], cellOf, controlsOf, dependenciesOf, run };
}

const cellOfExpression = (expression: string): string => `const observedValue = (${expression});`;
