/** Finds the helpers that a function such as `processes` declares for the bodies, and that no definition receives. */
import type { AnyNode } from 'acorn';
import { fullAncestor } from 'acorn-walk';
import { outerNamesOf, parseFunction } from './outer-names.ts';

interface Declared {
  readonly name: string;
  readonly source: string;
  readonly isMethod: boolean;
}

export interface Helper extends Declared {
  /** Whether it is used only in branches that a parameter may turn off. */
  readonly isSwitched: boolean;
}

const byFactory = new WeakMap<object, readonly Declared[]>();

/**
 * The functions within `factory` that these bodies use, directly or not; without bodies, its methods and what they use.
 * Any other function may run only while the design is built, or with other parameters.
 */
export function helpersIn(factory: object, bodies?: readonly object[]): readonly Helper[] {
  const declared = byFactory.get(factory) ?? functionsIn(String(factory));
  byFactory.set(factory, declared);
  const reached = new Map<Declared, boolean>();
  const reach = (helper: Declared, isSwitched: boolean): void => {
    if (reached.get(helper) === false || reached.get(helper) === isSwitched) return;
    reached.set(helper, isSwitched);
    follow(helper.source, isSwitched);
  };
  const follow = (code: object | string, isSwitched: boolean): void => {
    const { calls, reads } = outerNamesOf(code);
    for (const use of [...calls, ...reads]) {
      // Names are not resolved, so one that is declared twice could be either function.
      const [helper, other] = declared.filter(({ name, isMethod }) =>
        isMethod ? use.path.endsWith(`.${name}`) : use.path === name,
      );
      if (helper !== undefined && other === undefined) reach(helper, isSwitched || use.isSwitched);
    }
  };
  for (const body of bodies ?? []) follow(body, false);
  for (const helper of bodies ? [] : declared) if (helper.isMethod) reach(helper, false);
  return Array.from(reached, ([helper, isSwitched]) => ({ ...helper, isSwitched }));
}

function functionsIn(source: string): Declared[] {
  const { tree, text } = parseFunction(source) ?? {};
  const declared: Declared[] = [];
  if (tree === undefined || text === undefined) return declared;
  fullAncestor(tree, (visited, _, path) => {
    const [node, ancestors] = [visited as AnyNode, path as AnyNode[]];
    if (!('params' in node) || ancestors.filter((one) => 'params' in one).length < 2) return;
    // To keep a function's name, a compiler wraps it in a call of `__name`.
    const parent = ancestors.slice(0, -1).findLast((one) => !isNameKeeper(one));
    const isShorthand = parent?.type === 'Property' && (parent.method || parent.kind !== 'init');
    if (parent?.type === 'MethodDefinition') return;
    const { start, end } = isShorthand ? parent : node;
    const id =
      parent?.type === 'Property'
        ? parent.key
        : parent?.type === 'VariableDeclarator'
          ? parent.id
          : node.id;
    if (id?.type !== 'Identifier') return;
    const isMethod = parent?.type === 'Property';
    declared.push({ name: id.name, source: text.slice(start, end), isMethod });
  });
  return declared;
}

const isNameKeeper = (node: AnyNode): boolean =>
  node.type === 'CallExpression' &&
  node.callee.type === 'Identifier' &&
  node.callee.name === '__name';
