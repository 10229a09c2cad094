/** Compiles each file of a program once, into a function that every start evaluates anew. */
import { readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import vm from 'node:vm';
import { untimed } from '../../node/thread.ts';
import { withMemoisedBcrypt } from '../password-hashes.ts';
import { moduleParameters, type RewrittenModule, rewriteModule } from './es-syntax.ts';
import { compilesToCommonJs, isDeclaredModule, isTypeScript } from './resolve.ts';
import { type Transpiled, transpile } from './typescript.ts';

export interface CompiledFile extends Transpiled {
  /** Takes {@link commonJsParameters}, and for an ES module then {@link moduleParameters}. */
  readonly run: (...args: unknown[]) => unknown;
  readonly esModule?: RewrittenModule & { readonly isDeclared: boolean };
}

const commonJsParameters = ['exports', 'require', 'module', '__filename', '__dirname'];

/** `load` gets each `import()` of the file, also from code that it gives to `eval` or `Function`. */
export function compile(
  file: string,
  text: string,
  load: (specifier: string) => Promise<unknown>,
): CompiledFile {
  const functionOf = (code: string, parameters: string[], lineOffset: number) =>
    vm.compileFunction(code, [...commonJsParameters, ...parameters], {
      filename: file,
      lineOffset,
      importModuleDynamically: (specifier) => moduleThatBecomes(() => load(specifier)),
    }) as CompiledFile['run'];
  const asCommonJs = (code: string): CompiledFile['run'] | undefined => {
    try {
      return functionOf(code, [], 0);
    } catch {
      return undefined;
    }
  };
  const isDeclared = isDeclaredModule(file);
  const compiled = (output: Transpiled): CompiledFile => {
    const run = isDeclared ? undefined : asCommonJs(output.code);
    if (run !== undefined) return { ...output, run };
    const esModule = { ...rewriteModule(output.code, compilesToCommonJs(file)), isDeclared };
    return { ...output, esModule, run: functionOf(esModule.code, moduleParameters, -1) };
  };
  const source = text.replace(/^\uFEFF/, '');
  if (file.endsWith('.txt')) return compiled({ code: `export default ${JSON.stringify(source)}` });
  try {
    if (!isTypeScript(file)) return compiled({ code: withMemoisedBcrypt(file, source) });
  } catch {
    // It has JSX, or syntax that is newer than this Node, or a mistake that esbuild will describe.
  }
  return compiled(untimed(() => transpile(file, source, (code) => asCommonJs(code) !== undefined)));
}

/** Node wants one of its own modules as the result of `import()`. One that exports `then` hands over to any value. */
async function moduleThatBecomes(load: () => Promise<unknown>): Promise<vm.Module> {
  const module = new vm.SyntheticModule(['then'], () =>
    module.setExport('then', (...handlers: []) => load().then(...handlers)),
  );
  await module.link(() => module);
  await module.evaluate();
  return module;
}

/** The file and line that were written, for a position in compiled code. All numbers start at 1. Undefined in a helper that we have compiled in. */
export function originOf(file: string, compiled: Transpiled, line: number, column: number) {
  const { map } = compiled;
  if (!sourceMaps.has(compiled)) sourceMaps.set(compiled, sourceMapOf(file, compiled));
  const linked = sourceMaps.get(compiled);
  if (linked === undefined) return { file, line };
  const found = linked.entries.findEntry(line - 1, column - 1);
  if (!('originalLine' in found) || found.originalSource === undefined)
    return map === undefined ? { file, line } : undefined;
  const source = found.originalSource.replace(/^file:.*/, (url) => fileURLToPath(url));
  return {
    file: map === undefined ? resolve(linked.root, source) : file,
    line: found.originalLine + 1,
  };
}

const sourceMaps = new WeakMap<Transpiled, ReturnType<typeof sourceMapOf>>();

function sourceMapOf(file: string, { code, map }: Transpiled) {
  const linked = map === undefined ? linkedMap(file, code) : { text: map, file };
  if (linked === undefined) return undefined;
  const payload = JSON.parse(linked.text);
  const root = resolve(dirname(linked.file), payload.sourceRoot ?? '');
  return { entries: new SourceMap(payload), root };
}

/** The source map that another compiler has left. Packages often name one that they do not ship. */
function linkedMap(file: string, code: string) {
  const url = /\/\/# sourceMappingURL=(\S+)\s*$/.exec(code)?.[1];
  if (url === undefined) return undefined;
  try {
    const inline = /^data:.*;base64,(.*)/.exec(url)?.[1];
    const path = inline === undefined ? resolve(dirname(file), url) : file;
    const text = String(inline === undefined ? readFileSync(path) : Buffer.from(inline, 'base64'));
    return JSON.parse(text).mappings === undefined ? undefined : { text, file: path };
  } catch {
    return undefined;
  }
}
