/** Finds the places in a module of a design at which the loader inserts calls of `probes.ts`. */
import { type AnyNode, type CallExpression, parse } from 'acorn';
import { calleeName, fieldOf, usageOf } from './escapes.ts';
import { isInstrumented, marked, probesName } from './markers.ts';
import { accessOf, overlap } from './outer-names.ts';
import { isNameKeeper, Scopes } from './scopes.ts';

/** Text without a line break, and its offset. */
export interface Insertion {
  readonly at: number;
  readonly text: string;
}

/** A call around an expression, which it receives first and returns. */
interface Probe {
  readonly node: AnyNode;
  readonly name: string;
  readonly inputs: readonly string[];
}

/** The insertions for this JavaScript, by offset. None after a syntax error, which Node then reports. */
export function insertionsFor(code: string): readonly Insertion[] {
  const tree = isInstrumented(code) ? undefined : parseModule(code);
  if (tree === undefined) return [];
  const scopes = new Scopes(tree);
  const inFunctions = scopes.nodes.filter((node) => scopes.functionOf(node) !== undefined);
  const variables = variableProbes(inFunctions, scopes);
  const innermostFirst = [
    ...variables.probes,
    ...inFunctions.flatMap((node) => resultProbes(node, scopes)),
    ...inFunctions.flatMap((node) =>
      node.type === 'CallExpression' ? callbackProbes(node, scopes) : [],
    ),
  ]
    .filter(({ node }) => canWrap(node, scopes))
    .sort(({ node: a }, { node: b }) => a.end - a.start - (b.end - b.start));
  const closings = innermostFirst.map(({ node, inputs }) => ({
    at: node.end,
    text: `${['', ...inputs].join()})`,
  }));
  const openings = innermostFirst.toReversed().map(({ node, name }) => {
    const parent = scopes.parentOf(node);
    const key = parent?.type === 'Property' && parent.shorthand ? `${calleeName(node)}:` : '';
    return { at: node.start, text: `${key}${probesName}.${name}(` };
  });
  return [...closings, ...variables.declarations, ...openings]
    .sort((a, b) => a.at - b.at)
    .map(({ at, text }) => ({ at, text: marked(text) }));
}

function parseModule(code: string): AnyNode | undefined {
  for (const sourceType of ['module', 'commonjs'] as const)
    try {
      return parse(code, { ecmaVersion: 'latest', sourceType });
    } catch {
      // The other type is tried.
    }
  return undefined;
}

/** A call would end the short circuit of `a?.b().c`, take the `new` of `new a.B()`, and split `(a, b)`. */
function canWrap(node: AnyNode, scopes: Scopes): boolean {
  const head = (link: AnyNode): AnyNode | undefined =>
    link.type === 'MemberExpression' ? link.object : 'callee' in link ? link.callee : undefined;
  const isOptional = (link: AnyNode | undefined): boolean =>
    link !== undefined && (('optional' in link && link.optional) || isOptional(head(link)));
  const isConstructed = (link: AnyNode, parent = scopes.parentOf(link)): boolean =>
    parent !== undefined &&
    head(parent) === link &&
    (parent.type === 'NewExpression' ||
      (parent.type === 'MemberExpression' && isConstructed(parent)));
  if (node.type === 'Super' || node.type === 'SequenceExpression') return false;
  const endsChain = scopes.parentOf(node)?.type === 'ChainExpression';
  return !isConstructed(node) && (endsChain || !isOptional(node));
}

/** Steps reach a function as the result of a call or of a `yield*`. */
function resultProbes(node: AnyNode, scopes: Scopes): Probe[] {
  const call = node.type === 'YieldExpression' && node.delegate ? node.argument : node;
  if (!call || (call === node && node.type !== 'CallExpression') || isNameKeeper(node)) return [];
  const usage = usageOf(node, scopes);
  if (usage === 'passed') return [];
  if (usage === 'kept') return [{ node, name: usage, inputs: [] }];
  const callee = call.type === 'CallExpression' && calleeName(call.callee);
  const name = callee ? `${callee}(...)` : 'this expression';
  const subject = call === node ? name : `the call that ${name} returns`;
  return [{ node, name: usage, inputs: [JSON.stringify(subject)] }];
}

/** The methods of a collection that discard or only test the results of their callback. */
const droppingMethods = /^(?:forEach|filter|some|every|find|findIndex|findLast|findLastIndex)$/;

function callbackProbes(
  { callee, arguments: [callback] }: CallExpression,
  scopes: Scopes,
): Probe[] {
  if (callee.type !== 'MemberExpression' || callback === undefined) return [];
  const method = fieldOf(callee) ?? '';
  if (!droppingMethods.test(method)) return [];
  // Most callbacks in operations and properties are comparisons, which need no probe.
  const body = scopes.functionNamedBy(callback)?.body;
  if (/^(?:Binary|Unary|Member)Expression$/.test(body?.type ?? '')) return [];
  return [{ node: callee.object, name: 'dropping', inputs: [JSON.stringify(method)] }];
}

/**
 * Probes the variables that one inner function changes and another reads. Their block declares an
 * object, which tells the instances of a variable apart.
 */
function variableProbes(nodes: readonly AnyNode[], scopes: Scopes) {
  const accesses = nodes.flatMap((node) => {
    const [scope, user] = [scopes.variableOf(node)?.scope, scopes.functionOf(node)];
    if (scope?.type !== 'Program' && scope?.type !== 'BlockStatement') return [];
    if (node.type !== 'Identifier' || user === scopes.functionOf(scope)) return [];
    return { node, scope, user, ...accessOf(node.name, scopes.pathTo(node)) };
  });
  const probes = new Map<AnyNode, Probe>();
  const declarations = new Map<AnyNode, Insertion>();
  for (const { scope, written, use } of accesses) {
    if (written === undefined || use === undefined) continue;
    const usersOf = (kind: 'read' | 'written') =>
      accesses.filter((other) => other.scope === scope && overlap(other[kind] ?? '', written));
    const writers = new Set(usersOf('written').map(({ user }) => user));
    const callersOf = (code: AnyNode | undefined) =>
      accesses.filter(({ node }) => scopes.functionNamedBy(node) === code).map(({ user }) => user);
    // A cache can be split into functions, as in `if (!lookUp(key)) store(key)`.
    for (const caller of [...writers].flatMap(callersOf))
      if (!Object(caller).generator) writers.add(caller);
    const isWriter = (user: AnyNode | undefined, callers = callersOf(user)): boolean =>
      writers.has(user) || (callers.length > 0 && callers.every((caller) => writers.has(caller)));
    const reads = usersOf('read').filter((read) => !read.written && !isAssigned(read.node, scopes));
    if (reads.every(({ user }) => isWriter(user))) continue;
    const instance = `${probesName}${scope.start}`;
    const first = scope.body.find((statement) => !Object(statement).directive) as AnyNode;
    const keyword = scope.type === 'Program' ? 'var' : 'const';
    declarations.set(scope, { at: first.start, text: `${keyword} ${instance}={};` });
    const add = (node: AnyNode, path: string | undefined, role: string) =>
      probes.set(node, { node, name: 'accessed', inputs: [instance, `"${path}"`, `"${role}"`] });
    add(use, written, 'writes');
    for (const { node, user, read } of reads)
      add(node, read, isWriter(user) ? 'maintains' : 'reads');
  }
  return { probes: [...probes.values()], declarations: [...declarations.values()] };
}

/** Whether the name is declared here, or assigned by destructuring or by a loop. */
function isAssigned(node: AnyNode, scopes: Scopes): boolean {
  const parent = scopes.parentOf(node) as AnyNode;
  if (parent.type === 'ForInStatement' || parent.type === 'ForOfStatement')
    return parent.left === node;
  return /Pattern$|^RestElement$|^FunctionDeclaration$/.test(parent.type);
}
