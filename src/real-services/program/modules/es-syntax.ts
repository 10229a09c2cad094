/**
 * Rewrites an ES module as a generator function, which can be compiled once and evaluated at each start. Up to its `yield`
 * it declares its exports, as linking does. Every line keeps its number.
 */
import { type AnyNode, type Identifier, type Literal, type Program, parse } from 'acorn';
import { ancestor } from 'acorn-walk';
import { declaredNames, scopesOf } from './scopes.ts';

export interface ModuleRequest {
  readonly specifier: string;
  /** The names that the module imports from it. */
  readonly names: string[];
  /** Whether it exports all of its names. */
  readonly isStar: boolean;
}

export interface RewrittenModule {
  /** Statements that return the generator. They use {@link moduleParameters}, and begin with an extra line. */
  readonly code: string;
  readonly requests: readonly ModuleRequest[];
  readonly isAsync: boolean;
  readonly hasExports: boolean;
  /** Whether each import stands for a `require` in its place. The generator then yields the index of each request there. */
  readonly requires: boolean;
}

/** The namespaces of the requests, the function that takes the getters of the exports, and `import.meta`. */
export const moduleParameters = ['__cp_imports', '__cp_export', '__cp_meta'];

type Edit = (start: number, end: number, text: string) => void;

/** An imported name: the expression behind it, and the offset of its declaration. */
type Imports = ReadonlyMap<string, { readonly value: string; readonly start: number }>;

/** `isForCommonJs` asks for the behaviour of the CommonJS that `tsc` would emit. */
export function rewriteModule(source: string, isForCommonJs: boolean): RewrittenModule {
  const program = parse(source, { ecmaVersion: 'latest', sourceType: 'module' });
  const edits: (readonly [start: number, end: number, text: string])[] = [];
  const edit: Edit = (start, end, text) =>
    edits.push([start, end, text + source.slice(start, end).replaceAll(/[^\n]/g, '')]);
  if (source.startsWith('#!')) edit(0, 2, '//');
  const { requests, imports, exports } = rewriteDeclarations(program, source, edit);
  const { isAsync, needsHoisting } = rewriteExpressions(program, imports, isForCommonJs, edit);
  const requires = isForCommonJs && !isAsync && !needsHoisting;
  const declarations = program.body.filter((node) => 'source' in node && node.source);
  for (const [index, { start }] of (requires ? declarations : []).entries())
    edit(start, start, `;yield ${index}`);
  let [body, position] = ['', 0];
  for (const [start, end, text] of edits.sort((a, b) => a[0] - b[0] || a[1] - b[1])) {
    body += source.slice(position, start) + text;
    position = end;
  }
  const getters = [...exports].map(([name, local]) => {
    const value = imports.get(local)?.value ?? local;
    // In a cycle, what CommonJS has not yet exported is undefined.
    return `[${JSON.stringify(name)}, () => ${requires ? `{ try { return ${value}; } catch {} }` : value}]`;
  });
  const prologue = [
    `'use strict'; const [${requests.map((_, index) => `__cp_${index}`)}] = __cp_imports, __cp_same = (value) => value;`,
    `return ${isAsync ? 'async ' : ''}function* () { __cp_export([${getters}]); yield;`,
    exports.get('default') === '__cp_function'
      ? `Object.defineProperty(__cp_function, 'name', { value: 'default' });`
      : '',
  ];
  const code = `${prologue.join('')}\n${body}${source.slice(position)}\n}`;
  const hasExports = exports.size > 0 || requests.some(({ isStar }) => isStar);
  return { code, requests, isAsync, hasExports, requires };
}

const nameOf = (node: Identifier | Literal): string =>
  node.type === 'Identifier' ? node.name : String(node.value);

/** Removes `import` and `export`. Returns the expression behind each imported and each exported name. */
function rewriteDeclarations(program: Program, source: string, edit: Edit) {
  const requests: ModuleRequest[] = [];
  const imports = new Map<string, { value: string; start: number }>();
  const exports = new Map<string, string>();
  const request = ({ value }: Literal, names: string[] = [], isStar = false): string => {
    requests.push({ specifier: String(value), names, isStar });
    return `__cp_${requests.length - 1}`;
  };
  const member = (namespace: string, name: string) => `${namespace}[${JSON.stringify(name)}]`;
  // What is imported and exported again may be a type, which a compiler of single files cannot know.
  const passedOn = program.body
    .flatMap((node) => (node.type === 'ExportNamedDeclaration' ? node.specifiers : []))
    .map(({ local }) => nameOf(local));
  for (const node of program.body) {
    if (node.type === 'ImportDeclaration') {
      const names: string[] = [];
      const namespace = request(node.source, names);
      for (const item of node.specifiers) {
        const name = item.type === 'ImportSpecifier' ? nameOf(item.imported) : 'default';
        const isAll = item.type === 'ImportNamespaceSpecifier';
        if (!isAll && !passedOn.includes(item.local.name)) names.push(name);
        const value = isAll ? namespace : member(namespace, name);
        imports.set(item.local.name, { value, start: node.start });
      }
      edit(node.start, node.end, ';');
    } else if (node.type === 'ExportAllDeclaration') {
      const namespace = request(node.source, [], !node.exported);
      if (node.exported) exports.set(nameOf(node.exported), namespace);
      edit(node.start, node.end, ';');
    } else if (node.type === 'ExportNamedDeclaration') {
      const namespace = node.source && request(node.source);
      for (const name of node.declaration ? declaredNames(node.declaration) : [])
        exports.set(name, name);
      for (const { exported, local } of node.specifiers)
        exports.set(nameOf(exported), namespace ? member(namespace, nameOf(local)) : nameOf(local));
      edit(node.start, node.declaration?.start ?? node.end, ';');
    } else if (node.type === 'ExportDefaultDeclaration') {
      const { declaration } = node;
      const [name] = declaredNames(declaration);
      const isFunction = declaration.type === 'FunctionDeclaration';
      exports.set('default', name ?? (isFunction ? '__cp_function' : '__cp_default'));
      const endOf = (start: number, pattern: RegExp): number =>
        start + (pattern.exec(source.slice(start, node.end))?.[0].length ?? 0);
      if (name !== undefined || isFunction) edit(node.start, declaration.start, ';');
      if (name === undefined && isFunction) {
        const position = endOf(declaration.start, /^(\/\*.*?\*\/|\/\/[^\n]*|[^(])*/s);
        edit(position, position, ' __cp_function');
      } else if (name === undefined) {
        // As a property, an anonymous function or class gets the name "default".
        const keywords = /^export(\/\*.*?\*\/|\/\/[^\n]*|\s)*default/s;
        edit(node.start, endOf(node.start, keywords), ';const __cp_default = { default:');
        edit(node.end - Number(source[node.end - 1] === ';'), node.end, '}.default;');
      }
    }
  }
  return { requests, imports, exports };
}

/**
 * Makes imported names read their namespaces, so that they are live. Returns whether the top level awaits, and whether a
 * name is used above its import.
 */
function rewriteExpressions(
  program: Program,
  imports: Imports,
  isForCommonJs: boolean,
  edit: Edit,
) {
  const scopes = scopesOf(program);
  let [isAsync, needsHoisting] = [false, false];
  const awaits = (path: readonly AnyNode[]): void => {
    isAsync ||= !path.some(({ type }) => type.includes('Function'));
  };
  ancestor(program, {
    AwaitExpression: (_node, _state, path) => awaits(path),
    ForOfStatement: (node, _state, path) => node.await && awaits(path),
    VariableDeclaration: ({ kind }, _state, path) => kind === 'await using' && awaits(path),
    MetaProperty: ({ meta, start, end }) => meta.name === 'import' && edit(start, end, '__cp_meta'),
    Identifier(node, _state, path) {
      const { name, start, end } = node;
      const imported = imports.get(name);
      if (imported === undefined || path.some((outer) => scopes.get(outer)?.has(name))) return;
      const parent = path.at(-2) as AnyNode;
      // The name in `export * as name` is no variable.
      if (parent.type === 'ExportAllDeclaration') return;
      needsHoisting ||= start < imported.start;
      const isCalled =
        (parent.type === 'CallExpression' && parent.callee === node) ||
        (parent.type === 'TaggedTemplateExpression' && parent.tag === node);
      const isConstructor =
        (parent.type === 'NewExpression' && parent.callee === node) ||
        ('superClass' in parent && parent.superClass === node);
      // Without esModuleInterop, `import * as express` is the function itself.
      const isWhole = isForCommonJs && (isCalled || isConstructor) && !imported.value.includes('[');
      const value = isWhole ? `${imported.value}.default` : imported.value;
      // A call must not get the namespace as `this`, and a parenthesis could continue the line before.
      if (isCalled) edit(start, end, `__cp_same(${value})`);
      else if (parent.type === 'Property' && parent.shorthand)
        edit(start, end, `${name}: ${value}`);
      else edit(start, end, value);
    },
  });
  return { isAsync, needsHoisting };
}
