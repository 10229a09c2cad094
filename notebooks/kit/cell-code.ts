/** Compiles the code of cells with Observable Notebook Kit, and writes the module that defines a page's cells. */
import { transpile } from '@observablehq/notebook-kit';
import { transform } from 'sucrase';

export interface Code {
  /** A function from the values of `inputs` to an object with those of `outputs`. */
  readonly body: string;
  readonly inputs: readonly string[];
  readonly outputs: readonly string[];
  /** Whether the cell is one expression, whose value `body` returns instead. */
  readonly autodisplay: boolean;
}

const compiled = new Map<string, Code>();

export function codeOf(source: string): Code {
  const cached = compiled.get(source);
  if (cached !== undefined) return cached;
  // Sucrase removes types many times faster than the TypeScript compiler, which Notebook Kit would use.
  const options = { keepUnusedImports: true, disableESTransforms: true };
  const script = transform(source, { transforms: ['typescript'], ...options }).code;
  const { body, inputs = [], outputs = [], autodisplay = false } = transpile(script, 'js');
  compiled.set(source, { body, inputs, outputs, autodisplay });
  return { body, inputs, outputs, autodisplay };
}

export interface PageCell {
  /** The id of the element that shows the output. */
  readonly id: string;
  readonly source: string;
  /** Whether the source is the expression of a value in the prose. */
  readonly isValue: boolean;
}

const namedImport = /^import\s+(type\s+)?\{([^}]*)\}\s+from\s+'([^']+)';$/gm;

/**
 * The module of a page. Each imported name becomes a variable of its own, so that a cell loads only the code that it
 * uses. `export:NAME:MODULE` is a module of the bundle with that one export.
 */
export function cellsModule(cells: readonly PageCell[]): string {
  const imports = cells
    .flatMap(({ source }) => [...source.matchAll(namedImport)])
    .filter(([, isType]) => isType === undefined)
    .flatMap(([, , names = '', from = '']) =>
      names.split(',').flatMap((specifier) => {
        const [name = '', local = name] = specifier.trim().split(/\s+as\s+/);
        if (name === '' || name.startsWith('type ')) return [];
        const module = from.startsWith('counterpoint') ? `export:${name}:${from}` : from;
        return `${local}: async () => (await import('${module}')).${name}`;
      }),
    );
  const definitions = cells.map(({ id, source, isValue }) => {
    const { body, ...code } = codeOf(isValue ? `(${source})` : source.replace(namedImport, ''));
    return `{ ...${JSON.stringify({ elementId: id, isValue, ...code })}, body: ${body} }`;
  });
  return [
    "import { runCells } from './kit/runtime.ts';",
    "import { coverAnswers } from './page/predictions.ts';",
    'coverAnswers();',
    `runCells({${imports.join(',\n')}}, [${definitions.join(',\n')}]);`,
  ].join('\n');
}
