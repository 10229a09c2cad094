// The compiler's messages for a beginner's likely errors. Each file of compile-errors/ is a small program, a line of
// four dashes, and the errors; UPDATE_GOLDEN=1 rewrites the errors.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { beforeAll, describe, expect, test } from 'vitest';

const root = fileURLToPath(new URL('../..', import.meta.url));
const folder = join(root, 'test/examples/compile-errors');
const divider = '----\n';

interface ErrorCase {
  readonly name: string;
  readonly source: string;
  readonly errors: string;
}

const errorCases = readdirSync(folder)
  .sort()
  .map((file): ErrorCase => {
    const [source = '', errors = ''] = readFileSync(join(folder, file), 'utf8').split(divider);
    return { name: file.replace('.txt', ''), source, errors };
  });

const pathOf = (name: string): string => join(root, 'docs/examples', `mistake-${name}.ts`);

/** Compiles all cases as one TypeScript program, because most of the time goes into checking xstate's types. */
function errorsOf(programs: readonly ErrorCase[]): Map<string, string> {
  const { config } = ts.readConfigFile(join(root, 'tsconfig.json'), ts.sys.readFile);
  const { options } = ts.parseJsonConfigFileContent(config, ts.sys, root);
  const sources = new Map(programs.map(({ name, source }) => [pathOf(name), source]));
  const host = ts.createCompilerHost(options);
  const { fileExists, readFile, getSourceFile } = host;
  host.fileExists = (file) => sources.has(file) || fileExists(file);
  host.readFile = (file) => sources.get(file) ?? readFile(file);
  host.getSourceFile = (file, language, ...rest) => {
    const source = sources.get(file);
    return source === undefined
      ? getSourceFile(file, language, ...rest)
      : ts.createSourceFile(file, source, language);
  };
  const program = ts.createProgram([...sources.keys()], options, host);
  return new Map(
    programs.map(({ name }) => {
      const file = program.getSourceFile(pathOf(name));
      const diagnostics = [
        ...program.getSyntacticDiagnostics(file),
        ...program.getSemanticDiagnostics(file),
      ];
      return [name, diagnostics.map(formatDiagnostic).join('')];
    }),
  );
}

function formatDiagnostic({ file, start, code, messageText }: ts.Diagnostic): string {
  const at = file && start !== undefined ? file.getLineAndCharacterOfPosition(start) : undefined;
  const location = at === undefined ? '' : `${at.line + 1}:${at.character + 1} `;
  const message = ts.flattenDiagnosticMessageText(messageText, '\n');
  return `${location}TS${code} ${message.replaceAll(root, '')}\n`;
}

describe('the compiler reports', () => {
  let errorsByName = new Map<string, string>();
  beforeAll(() => {
    errorsByName = errorsOf(errorCases);
    if (process.env.UPDATE_GOLDEN !== '1') return;
    for (const { name, source } of errorCases)
      writeFileSync(join(folder, `${name}.txt`), source + divider + (errorsByName.get(name) ?? ''));
  });

  test.each(errorCases)('$name', ({ name, errors }) => {
    const text = errorsByName.get(name) ?? '';
    if (process.env.UPDATE_GOLDEN !== '1') expect(text).toBe(errors);
    expect(text).not.toBe('');
  });

  test('no error for a correct program', () => {
    const source = "import { constant } from 'counterpoint';\n\nconstant(1);\n";
    expect(errorsOf([{ name: 'none', source, errors: '' }]).get('none')).toBe('');
  });
});
