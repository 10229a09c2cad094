/** The names that each scope of a module declares, and which therefore hide an import. */
import type { AnyNode, Program } from 'acorn';
import { fullAncestor } from 'acorn-walk';

/** The names that a declaration or a pattern binds. */
export function declaredNames(node: AnyNode | null | undefined): string[] {
  if (node?.type === 'VariableDeclaration') return node.declarations.flatMap(({ id }) => bound(id));
  const isNamed = node?.type === 'FunctionDeclaration' || node?.type === 'ClassDeclaration';
  return isNamed ? bound(node.id) : [];
}

function bound(node: AnyNode | null | undefined): string[] {
  switch (node?.type) {
    case 'Identifier':
      return [node.name];
    case 'ObjectPattern':
      return node.properties.flatMap((item) => bound(item.type === 'Property' ? item.value : item));
    case 'ArrayPattern':
      return node.elements.flatMap(bound);
    case 'AssignmentPattern':
      return bound(node.left);
    case 'RestElement':
      return bound(node.argument);
    default:
      return [];
  }
}

const isFunction = (node: AnyNode | undefined): boolean => node?.type.includes('Function') ?? false;

export function scopesOf(program: Program): ReadonlyMap<AnyNode, ReadonlySet<string>> {
  const scopes = new Map<AnyNode, Set<string>>();
  const declare = (scope: AnyNode | undefined, names: readonly string[]): void => {
    if (scope === undefined) return;
    const known = scopes.get(scope) ?? new Set();
    for (const name of names) known.add(name);
    scopes.set(scope, known);
  };
  fullAncestor(program, (node, _state, path) => {
    if ('params' in node) declare(node, node.params.flatMap(bound));
    if (node.type === 'CatchClause') declare(node, bound(node.param));
    if (node.type === 'FunctionExpression' || node.type === 'ClassExpression')
      declare(node, bound(node.id));
    const names = declaredNames(node);
    if (names.length === 0) return;
    const isVar = node.type === 'VariableDeclaration' && node.kind === 'var';
    const scope = path.findLast(({ type }, index) =>
      isVar
        ? type === 'StaticBlock' || (type === 'BlockStatement' && isFunction(path[index - 1]))
        : /Block|^For|^SwitchStatement/.test(type),
    );
    // The value on which a `switch` decides is outside the scope of its cases.
    for (const part of scope?.type === 'SwitchStatement' ? scope.cases : [scope])
      declare(part, names);
  });
  return scopes;
}
