/** An escape analysis: if an expression gave steps, or a list of them, could they still be run? */
import type { AnyNode, CallExpression, MemberExpression } from 'acorn';
import type { Scopes, Variable } from './scopes.ts';

/**
 * What the code does with a value. Of several uses, the last in this list counts.
 *
 * - `dropped`: it is discarded, or only tested, compared, printed or read as data.
 * - `passed`: it is returned, so that the caller decides, or run at once.
 * - `kept`: anything else, so it may be run later, or never on purpose.
 */
const usages = ['dropped', 'passed', 'kept'] as const;
export type Usage = (typeof usages)[number];

const strongest = (found: readonly Usage[]): Usage =>
  usages.findLast((usage) => found.includes(usage)) ?? 'dropped';

const keptUnlessDropped = (usage: Usage): Usage => (usage === 'dropped' ? usage : 'kept');

/** The methods and functions that neither run nor hand out the steps in their receiver or arguments. */
const readingMethods = /^(?:push|unshift|join|includes|indexOf|every|some|toString)$/;
const readingFunctions =
  /^(?:console\.\w+|Math\.\w+|Promise\.\w+|JSON\.stringify|Array\.isArray|String|Number|Boolean)$/;

export function usageOf(expression: AnyNode, scopes: Scopes): Usage {
  const visited = new Set<Variable>();

  function ofValue(node: AnyNode): Usage {
    const parent = scopes.parentOf(node);
    switch (parent?.type) {
      case 'ExpressionStatement':
      case 'IfStatement':
      case 'WhileStatement':
      case 'DoWhileStatement':
      case 'ForStatement':
      case 'SwitchStatement':
      case 'UnaryExpression':
      case 'UpdateExpression':
      case 'BinaryExpression':
        return 'dropped';
      case 'TemplateLiteral':
        return scopes.parentOf(parent)?.type === 'TaggedTemplateExpression' ? 'kept' : 'dropped';
      case 'ReturnStatement':
      case 'ArrowFunctionExpression':
        return 'passed';
      case 'YieldExpression':
        return parent.delegate && visited.size === 0 ? 'passed' : 'kept';
      case 'ChainExpression':
        return ofValue(parent);
      case 'ConditionalExpression':
        return parent.test === node ? 'dropped' : ofValue(parent);
      case 'LogicalExpression':
        return parent.operator === '&&' && parent.left === node ? 'dropped' : ofValue(parent);
      case 'SequenceExpression':
        return parent.expressions.at(-1) === node ? ofValue(parent) : 'dropped';
      case 'ArrayExpression':
        return keptUnlessDropped(ofValue(parent));
      case 'SpreadElement':
        return scopes.parentOf(parent)?.type === 'ObjectExpression' ? 'dropped' : 'kept';
      case 'VariableDeclarator':
        return ofTarget(parent.id);
      case 'AssignmentExpression':
        if (!/^(?:\?\?|\|\||&&)?=$/.test(parent.operator)) return 'dropped';
        return strongest([ofTarget(parent.left), ofValue(parent)]);
      case 'MemberExpression':
        return parent.object === node ? ofMember(parent) : 'dropped';
      case 'CallExpression':
        return ofArgument(node, parent);
      default:
        return 'kept';
    }
  }

  function ofTarget(target: AnyNode): Usage {
    if (target.type === 'ObjectPattern') return 'dropped';
    const variable = scopes.variableOf(target);
    if (variable === undefined || variable.scope.type === 'Program') return 'kept';
    if (visited.has(variable)) return 'dropped';
    visited.add(variable);
    const home = scopes.functionOf(variable.scope);
    // A closure can return the same steps several times.
    const ofRead = (read: AnyNode): Usage =>
      scopes.functionOf(read) === home ? ofValue(read) : keptUnlessDropped(ofValue(read));
    return strongest(variable.reads.map(ofRead));
  }

  function ofMember(member: MemberExpression): Usage {
    const [use, field] = [scopes.parentOf(member), fieldOf(member)];
    if (field === undefined) return keptUnlessDropped(ofValue(member));
    if (use?.type === 'CallExpression' && use.callee === member)
      return readingMethods.test(field) ? 'dropped' : 'kept';
    return /^(?:next|throw|return)$/.test(field) ? 'kept' : 'dropped';
  }

  function ofArgument(node: AnyNode, { callee, arguments: inputs }: CallExpression): Usage {
    if (callee === node || inputs.some(({ type }) => type === 'SpreadElement')) return 'kept';
    if (readingFunctions.test(calleeName(callee))) return 'dropped';
    const isPushed =
      callee.type === 'MemberExpression' &&
      fieldOf(callee) === 'push' &&
      scopes.variableOf(callee.object)?.value?.type === 'ArrayExpression';
    const target = isPushed
      ? callee.object
      : scopes.functionNamedBy(callee)?.params[inputs.indexOf(node as never)];
    return target === undefined ? 'kept' : keptUnlessDropped(ofTarget(target));
  }

  return ofValue(expression);
}

export const isMapping = ({ callee }: CallExpression): boolean =>
  /\b(?:map|flatMap|from)$/.test(calleeName(callee));

export const fieldOf = ({ computed, property }: MemberExpression): string | undefined =>
  !computed && property.type === 'Identifier' ? property.name : undefined;

/** `pay` or `billing.pay`, without what a compiler puts before an imported name; empty if there is no name. */
export function calleeName(node: AnyNode): string {
  if (node.type === 'Identifier') return /^import_/.test(node.name) ? '' : node.name;
  if (node.type === 'SequenceExpression') return calleeName(node.expressions.at(-1) as AnyNode);
  if (node.type !== 'MemberExpression') return '';
  const [object, field] = [calleeName(node.object), fieldOf(node)];
  if (field === undefined) return `${object}[...]`;
  return object === '' ? field : `${object}.${field}`;
}
