/** Runs the cells of a lesson in Node, with chosen values of its controls. Needs a global `document`. */
import { codeOf } from './cell-code.ts';

export interface Control {
  readonly value: unknown;
  readonly label?: string;
  readonly format?: (value: unknown) => string;
  /** The entries of a menu or a switch. */
  readonly entries?: readonly unknown[];
  /** The ends of a slider. */
  readonly extent?: readonly [number, number];
}

export interface Output {
  /** The variables of the cell. That of a control has the control, not its value. */
  readonly values: Readonly<Record<string, unknown>>;
  readonly shown: readonly (Node | string)[];
  readonly controls: readonly Control[];
}

/** Values of controls, by the names of their variables. The other controls keep their initial values. */
type Choice = Readonly<Record<string, unknown>>;

/**
 * A cell is identified by its source. It runs once for each choice of the controls that it depends on. `stubs` replace
 * the modules of these names.
 */
export function cellRunner(cells: readonly string[], stubs: Readonly<Record<string, object>> = {}) {
  // Imports of a cell are relative to the lesson.
  const load = async (from: string): Promise<unknown> =>
    stubs[from] ??
    import(from.startsWith('.') ? new URL(`../${from}`, import.meta.url).href : from);
  const definerOf = (name: string) => cells.find((cell) => codeOf(cell).outputs.includes(name));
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

  function run(cell: string, choice: Choice = {}): Promise<Output> {
    const key = JSON.stringify([cell, [...dependenciesOf(cell)].map((name) => choice[name])]);
    const output = outputs.get(key) ?? compute(cell, choice);
    outputs.set(key, output);
    return output;
  }

  async function compute(cell: string, choice: Choice): Promise<Output> {
    const shown: (Node | string)[] = [];
    const controls: Control[] = [];
    const page = {
      Inputs: controlStubs,
      display: (content: Node | string) => shown.push(content),
      view: (control: Control) => controls.push(control) && control,
    };
    const resolve = async (name: string): Promise<unknown> => {
      const definer = definerOf(name);
      if (definer === undefined) return Reflect.get(name in page ? page : globalThis, name);
      const output = await run(definer, choice);
      const control = output.controls.find((each) => each === output.values[name]);
      return control ? (choice[name] ?? control.value) : output.values[name];
    };
    const { body, inputs } = codeOf(cell);
    const code = new Function('load', `return (${body.replaceAll(/\bimport\("/g, 'load("')});`);
    const values = await code(load)(...(await Promise.all(inputs.map(resolve))));
    return { values: values ?? {}, shown, controls };
  }

  return { definerOf, dependenciesOf, run };
}

const menu = (entries: readonly unknown[], options: Partial<Control>): Control => ({
  value: entries[0],
  entries,
  ...options,
});

const controlStubs = {
  select: menu,
  radio: menu,
  toggle: (options: Partial<Control>) =>
    menu([false, true], { format: (isOn) => (isOn ? 'on' : 'off'), ...options }),
  range: (extent: readonly [number, number], options: Control): Control => ({ extent, ...options }),
};
