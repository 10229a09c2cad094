/** Reads the public API from the package's declaration files, with the TypeScript compiler. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type TypeScript from 'typescript';
import { textOf } from './course.ts';

// `import` would scan the compiler's nine megabytes for the names of its exports.
const ts = createRequire(import.meta.url)('typescript') as typeof TypeScript;

export type ApiKind = 'function' | 'class' | 'interface' | 'type' | 'variable';

interface Documented {
  readonly name: string;
  /** The declaration, without its comment and members. */
  readonly signature: string;
  /** Markdown, in which `{@link NAME}` refers to an export. */
  readonly comment: string;
  /** The text of the `@deprecated` tag. */
  readonly deprecation: string | undefined;
}

export interface ApiSymbol extends Documented {
  readonly kind: ApiKind;
  readonly members: readonly Documented[];
}

export interface ApiModule {
  /** Its import specifier, such as `counterpoint/checker`. */
  readonly name: string;
  readonly comment: string;
  /** A symbol that several modules export under one name is the same object in each. */
  readonly exports: readonly ApiSymbol[];
}

/** `folder` has the declarations of `src`, as `dist` does. */
export function readApi(folder: string): readonly ApiModule[] {
  const entries = entryPoints(folder);
  const options = { lib: ['lib.es5.d.ts'], types: [], module: ts.ModuleKind.NodeNext };
  const host = ts.createCompilerHost(options);
  // The declarations of other packages are not shown, so they need not be read.
  host.resolveModuleNameLiterals = (literals, from) =>
    literals.map(({ text }) => {
      const resolvedFileName = join(from, '..', text.replace(/\.[jt]s$/, '.d.ts'));
      const isOwn = text.startsWith('.');
      return { resolvedModule: isOwn ? { resolvedFileName, extension: '.d.ts' } : undefined };
    });
  const program = ts.createProgram([...entries.values()], options, host);
  const checker = program.getTypeChecker();
  const described = new Map<TypeScript.Symbol, ApiSymbol[]>();
  const describeOnce = (exported: TypeScript.Symbol): ApiSymbol => {
    const isAlias = (exported.flags & ts.SymbolFlags.Alias) !== 0;
    const target = isAlias ? checker.getAliasedSymbol(exported) : exported;
    const known = described.get(target) ?? [];
    const symbol =
      known.find(({ name }) => name === exported.name) ?? describe(exported, target, checker);
    described.set(target, [...known, symbol]);
    return symbol;
  };
  return [...entries].map(([name, path]) => {
    const file = program.getSourceFile(path);
    const module = file && checker.getSymbolAtLocation(file);
    if (file === undefined || module === undefined) throw new Error(`${path} is missing`);
    const exports = checker.getExportsOfModule(module).map(describeOnce);
    const comment = commentText(/^\/\*\*[\s\S]*?\*\//.exec(file.text)?.[0] ?? '');
    return { name, comment, exports: exports.sort((a, b) => a.name.localeCompare(b.name, 'en')) };
  });
}

/** The declaration file of each entry point, by its import specifier. */
function entryPoints(folder: string): ReadonlyMap<string, string> {
  const { name, exports } = JSON.parse(textOf('package.json')) as {
    readonly name: string;
    readonly exports: Readonly<Record<string, string | { readonly types: string }>>;
  };
  return new Map(
    Object.entries(exports).flatMap(([path, target]) =>
      typeof target === 'string'
        ? []
        : [[name + path.slice(1), join(folder, target.types.replace('./dist/', ''))]],
    ),
  );
}

function describe(
  exported: TypeScript.Symbol,
  target: TypeScript.Symbol,
  checker: TypeScript.TypeChecker,
): ApiSymbol {
  const kinds = [
    ['function', ts.SymbolFlags.Function],
    ['class', ts.SymbolFlags.Class],
    ['variable', ts.SymbolFlags.Variable],
    ['interface', ts.SymbolFlags.Interface],
  ] as const;
  const { type } = (target.valueDeclaration ?? {}) as { readonly type?: TypeScript.Node };
  const isArrow = type !== undefined && ts.isFunctionTypeNode(type);
  const kind = isArrow
    ? 'function'
    : (kinds.find(([, flag]) => target.flags & flag)?.[0] ?? 'type');
  const properties =
    kind === 'class' || kind === 'interface'
      ? checker.getPropertiesOfType(checker.getDeclaredTypeOfSymbol(target))
      : [];
  const members = [target.members?.get(ts.InternalSymbolName.Constructor) ?? [], properties]
    .flat()
    .filter(({ name, declarations = [] }) => !/^#|^__[@#]/.test(name) && declarations.some(isOwn))
    .map(documented);
  const own = documented(target);
  const rename = new RegExp(`\\b${target.name.replaceAll('$', '\\$')}\\b`);
  return {
    ...own,
    name: exported.name,
    signature: own.signature.replace(rename, () => exported.name),
    deprecation: documented(exported).deprecation ?? own.deprecation,
    kind,
    members: members.filter(({ comment }) => !comment.startsWith('@internal')),
  };
}

const isOwn = (node: TypeScript.Node): boolean =>
  !node.getSourceFile().fileName.endsWith('es5.d.ts');

function documented({ name, declarations = [] }: TypeScript.Symbol): Documented {
  const comments = declarations.flatMap((node) => {
    const owner = ts.isVariableDeclaration(node) ? node.parent.parent : node;
    // The comment of an export list that has one name belongs to that name.
    const isAlone = ts.isExportSpecifier(node) && node.parent.elements.length === 1;
    const before = [owner, ...(isAlone ? [node.parent.parent] : [])].map((part) =>
      part.getFullText().slice(0, part.getLeadingTriviaWidth()),
    );
    return (
      before
        .join('')
        .match(/\/\*\*[\s\S]*?\*\//g)
        ?.slice(-1) ?? []
    );
  });
  const [comment = '', deprecation] = comments.map(commentText).join('\n\n').split('@deprecated');
  return {
    name: name === '__constructor' ? 'constructor' : name,
    signature: declarations.map(signatureOf).join('\n'),
    comment: comment.trim(),
    deprecation: deprecation?.trim(),
  };
}

const commentText = (comment: string): string =>
  comment
    .replace(/^\/\*\*\s?|\s*\*\/$/g, '')
    .replace(/^ *\* ?/gm, '')
    .trim();

/** The inferred type of a built-in system or machine would fill a megabyte. */
const maxInferredLength = 600;

function signatureOf(node: TypeScript.Declaration): string {
  let text = node.getText();
  if (ts.isInterfaceDeclaration(node) || ts.isClassDeclaration(node))
    text = text.slice(0, node.members.pos - node.getStart() - 1);
  if (ts.isVariableDeclaration(node)) text = `const ${text}`;
  text = text.replace(/import\([^)]*\)\./g, '').replace(/^(export |declare )+|[;\s]+$/g, '');
  if (!ts.isTypeAliasDeclaration(node) && text.length > maxInferredLength)
    text = text.replace(/^([^\n]*?\b(?:System|StateMachine))<[\s\S]*$/, '$1<…>');
  const lines = text
    .split('\n')
    .map((line) => line.replace(/^( {4})+/, (indent) => indent.slice(indent.length / 2)));
  const shown = lines.length > 80 ? [...lines.slice(0, 80), '  …'] : lines;
  return ts.isFunctionDeclaration(node)
    ? withParameterLines(node, shown.join('\n'))
    : shown.join('\n');
}

/** Puts each parameter of a long signature on its own line. */
function withParameterLines(node: TypeScript.FunctionDeclaration, text: string): string {
  const parameters = node.parameters.map((parameter) => parameter.getText());
  if (text.length <= 90 || parameters.length === 0) return text;
  return text.replace(`(${parameters.join(', ')})`, () => `(\n  ${parameters.join(',\n  ')},\n)`);
}
