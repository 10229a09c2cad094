/**
 * Evaluates a lesson in Node with all controls at their defaults, to compute the inline values and static pictures that
 * are stored for readers of the Markdown file.
 */
import { JSDOM, VirtualConsole } from 'jsdom';
import { codeOf } from './cell-code.ts';
import { type Cell, cellsOf, figuresOf, valuesOf } from './cells.ts';

export interface Evaluation {
  /** The file with its inline values updated. */
  readonly markdown: string;
  /** The SVG text of each figure, by file name. */
  readonly figures: ReadonlyMap<string, string>;
}

type Body = (...inputs: readonly unknown[]) => unknown;

const defaultControl = (_: unknown, { value }: { readonly value?: unknown }) => ({ value });
/** Stub for a select or radio control: its value is the initial value, or else the first option. */
const firstChoice = (
  choices: readonly unknown[],
  { value = choices[0] }: { readonly value?: unknown },
) => ({ value });

/** Computes the lesson's figures and inline values. Each cell that they depend on runs once. */
export async function evaluate(markdown: string): Promise<Evaluation> {
  // Charts measure text with a canvas if there is one, and otherwise estimate its width.
  const { window } = new JSDOM('', { virtualConsole: new VirtualConsole() });
  Object.assign(globalThis, { document: window.document });
  const cells = cellsOf(markdown);
  const compiled = new Map(
    cells.filter(({ mode }) => mode === 'ts').map((cell) => [cell, compile(cell.value)] as const),
  );
  const cellByOutput = new Map(
    [...compiled].flatMap(([cell, { outputs }]) => outputs.map((name) => [name, cell] as const)),
  );
  const results = new Map<Cell, Promise<CellResult>>();

  const resolveName = async (name: string): Promise<unknown> => {
    const definer = cellByOutput.get(name);
    if (definer === undefined) return globalThis[name as keyof typeof globalThis];
    return (await runOnce(definer)).values[name];
  };
  const runOnce = (cell: Cell): Promise<CellResult> => {
    const cached = results.get(cell);
    if (cached !== undefined) return cached;
    const run = runCell(compiled.get(cell) as CompiledCell, resolveName).catch((error: unknown) => {
      throw new Error(`line ${cell.line}: the cell threw an error`, { cause: error });
    });
    results.set(cell, run);
    return run;
  };

  const figures = new Map<string, string>();
  let updatedMarkdown = markdown;
  for (const [index, { mode, value: prose, line }] of cells.entries()) {
    if (mode !== 'md') continue;
    for (const { text, expression } of valuesOf(prose)) {
      const { value } = (await runCell(compile(`const value = (${expression});`), resolveName))
        .values;
      const source = `<!--\${${expression}}-->`;
      updatedMarkdown = updatedMarkdown.replace(
        `**${text}**${source}`,
        () => `**${value}**${source}`,
      );
    }
    for (const file of figuresOf(prose)) {
      const cellAbove = cells.slice(0, index).findLast((cell) => cell.mode === 'ts');
      const picture =
        cellAbove &&
        (await runOnce(cellAbove)).shown.map(pictureIn).find((candidate) => candidate !== null);
      if (!picture) throw new Error(`line ${line}: the cell above ${file} shows no picture`);
      figures.set(file, `${new window.XMLSerializer().serializeToString(picture)}\n`);
    }
  }
  return { markdown: updatedMarkdown, figures };
}

interface CompiledCell {
  readonly inputs: readonly string[];
  readonly outputs: readonly string[];
  readonly body: Body;
}

interface CellResult {
  readonly values: Readonly<Record<string, unknown>>;
  readonly shown: readonly unknown[];
}

/** Imports of a cell are relative to the lesson. */
const load = (from: string): Promise<unknown> =>
  import(from.startsWith('.') ? new URL(`../${from}`, import.meta.url).href : from);

function compile(value: string): CompiledCell {
  const { body, inputs, outputs } = codeOf(value);
  const rewritten = body.replaceAll(/\bimport\("/g, 'load("');
  return { inputs, outputs, body: new Function('load', `return (${rewritten});`)(load) as Body };
}

async function runCell(
  { inputs, body }: CompiledCell,
  resolveName: (name: string) => Promise<unknown>,
): Promise<CellResult> {
  const displayed: unknown[] = [];
  const pageGlobals: Readonly<Record<string, unknown>> = {
    display: (value: unknown) => displayed.push(value),
    view: ({ value }: { readonly value: unknown }) => value,
    Inputs: {
      range: defaultControl,
      toggle: (input: object) => defaultControl(0, { value: false, ...input }),
      select: firstChoice,
      radio: firstChoice,
    },
  };
  const inputValues = await Promise.all(
    inputs.map((name) => pageGlobals[name] ?? resolveName(name)),
  );
  const values = ((await body(...inputValues)) ?? {}) as CellResult['values'];
  return { values, shown: displayed };
}

function pictureIn(displayed: unknown): Element | null {
  const isElement =
    typeof displayed === 'object' && displayed !== null && 'querySelector' in displayed;
  return isElement ? (displayed as Element).querySelector('svg') : null;
}
