/** Runs the cells of a lesson with chosen values of its controls. Needs a global `document`. */
import { codeOf } from '../../../notebooks/kit/cell-code.ts';
import { cellsOf, valuesOf } from '../../../notebooks/kit/cells.ts';
import type { Choice, Experiment } from './experiment.ts';

interface Control {
  readonly value: unknown;
  /** The entries of a menu or a switch. */
  readonly entries?: readonly unknown[];
  /** The ends of a slider. */
  readonly extent?: readonly [number, number];
}

interface Output {
  readonly values: Readonly<Record<string, unknown>>;
  readonly shown: readonly (Node | string)[];
}

export type Lesson = ReturnType<typeof lessonOf>;

/** A cell is identified by its source. */
export function lessonOf(markdown: string) {
  const parts = cellsOf(markdown);
  const cells = parts.filter(({ mode }) => mode === 'ts').map(({ value }) => value);
  const inlineValues = parts
    .flatMap(({ mode, value }) => (mode === 'md' ? valuesOf(value) : []))
    .map(({ expression }) => cellOfExpression(expression));
  const definerOf = (name: string) => cells.find((cell) => codeOf(cell).outputs.includes(name));
  const controls = new Set<unknown>();
  const outputs = new Map<string, Promise<Output>>();

  /** The variables that a cell reads, directly or through other cells. */
  function dependenciesOf(cell: string): ReadonlySet<string> {
    const names = new Set(codeOf(cell).inputs);
    for (const name of names) {
      const definer = definerOf(name);
      if (definer !== undefined) for (const input of codeOf(definer).inputs) names.add(input);
    }
    return names;
  }

  function run(cell: string, choice: Choice): Promise<Output> {
    const key = JSON.stringify([cell, [...dependenciesOf(cell)].map((name) => choice[name])]);
    const output = outputs.get(key) ?? compute(cell, choice);
    outputs.set(key, output);
    return output;
  }

  async function compute(cell: string, choice: Choice): Promise<Output> {
    const shown: (Node | string)[] = [];
    const page = {
      Inputs,
      display: (content: Node | string) => shown.push(content),
      view: (control: Control) => controls.add(control) && control,
    };
    const resolve = async (name: string): Promise<unknown> => {
      const definer = definerOf(name);
      if (definer === undefined) return Reflect.get(name in page ? page : globalThis, name);
      const value = (await run(definer, choice)).values[name];
      return controls.has(value) ? (choice[name] ?? (value as Control).value) : value;
    };
    const { body, inputs } = codeOf(cell);
    const code = new Function('load', `return (${body.replaceAll(/\bimport\("/g, 'load("')});`);
    const values = await code(load)(...(await Promise.all(inputs.map(resolve))));
    return { values: values ?? {}, shown };
  }

  async function controlsOf(cell: string): Promise<ReadonlyMap<string, Control>> {
    const found = new Map<string, Control>();
    for (const name of dependenciesOf(cell)) {
      const definer = definerOf(name);
      if (definer === undefined || !codeOf(definer).inputs.includes('view')) continue;
      const value = (await run(definer, {})).values[name];
      if (controls.has(value)) found.set(name, value as Control);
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

const load = (from: string): Promise<unknown> =>
  import(from.startsWith('.') ? new URL(`../../../notebooks/${from}`, import.meta.url).href : from);

const menu = (entries: readonly unknown[], { value = entries[0] }: Partial<Control>): Control => ({
  value,
  entries,
});

const Inputs = {
  select: menu,
  radio: menu,
  toggle: (options: Partial<Control>) => menu([false, true], options),
  range: (extent: readonly [number, number], { value }: Control): Control => ({ value, extent }),
};
