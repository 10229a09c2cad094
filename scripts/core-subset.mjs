// Rejects TypeScript for which 32-bit WebAssembly instructions would give another result than JavaScript.
//
// Every variable, argument and result of the search core is a signed 32-bit integer. Literals of 2^31 and above, and
// the results of `>>>`, can be outside that range in JavaScript and agree with the instruction only modulo 2^32. Such a
// "wide" value may only be used where JavaScript truncates it too.
//
// One rule cannot be checked here: `+`, `-` and `*` must not overflow, unless a bitwise operator takes the sum or
// difference at once. Use Math.imul for a product that may overflow.

import ts from 'typescript';

const { SyntaxKind: Kind } = ts;

const truncatingOperators = new Set([
  Kind.AmpersandToken,
  Kind.BarToken,
  Kind.CaretToken,
  Kind.LessThanLessThanToken,
  Kind.GreaterThanGreaterThanToken,
  Kind.GreaterThanGreaterThanGreaterThanToken,
  Kind.AmpersandEqualsToken,
  Kind.BarEqualsToken,
  Kind.CaretEqualsToken,
]);

/** Throws for the first construct outside the subset. `constants` has the values of the top-level constants. */
export function validateSubset(sources, constants) {
  const constantOf = (node) => {
    if (ts.isParenthesizedExpression(node)) return constantOf(node.expression);
    if (ts.isNumericLiteral(node)) return Number(node.text);
    return ts.isIdentifier(node) ? constants.get(node.text) : undefined;
  };
  const isWide = (node) => {
    if (ts.isNumericLiteral(node) || ts.isIdentifier(node)) {
      const value = constantOf(node) ?? 0;
      return value !== (value | 0);
    }
    // `>>>` by a non-zero constant clears the sign bit, so only other shift counts can give a wide value.
    return (
      node.operatorToken?.kind === Kind.GreaterThanGreaterThanGreaterThanToken &&
      ((constantOf(node.right) ?? 0) & 31) === 0
    );
  };
  const visit = (node) => {
    if (ts.isImportDeclaration(node)) return;
    if (ts.isNumericLiteral(node)) validateLiteral(node);
    if (isWide(node) && !isTruncated(node) && !isConstantDeclaration(node))
      throw compileError(node, 'may not fit in a signed 32-bit integer; add "| 0"');
    if (ts.isVariableDeclaration(node) || ts.isParameter(node))
      validateDeclaration(node, constants);
    if (node.kind === Kind.AsyncKeyword || node.asteriskToken !== undefined)
      throw compileError(node);
    ts.forEachChild(node, visit);
  };
  for (const source of sources) {
    // The parser recovers from errors, and its guess must not be compiled.
    if (source.parseDiagnostics.length > 0)
      throw new Error(
        `the search core, ${source.fileName}: syntax error at offset ${source.parseDiagnostics[0].start}`,
      );
    visit(source);
  }
}

function validateLiteral(node) {
  const value = Number(node.text);
  if (!Number.isInteger(value) || value > 0xffffffff)
    throw compileError(node, 'is not a 32-bit integer');
}

function validateDeclaration(node, constants) {
  const { name, initializer, parent } = node;
  if (!ts.isIdentifier(name)) throw compileError(node);
  if (ts.isParameter(node)) {
    if (initializer ?? node.questionToken ?? node.dotDotDotToken) throw compileError(node);
  } else if ((parent.flags & ts.NodeFlags.BlockScoped) === 0) throw compileError(parent);
  if (constants.has(name.text) && !isConstantDeclaration(name))
    throw compileError(name, 'shadows a constant');
}

/** Whether the node is the name or the value of a top-level `const`. */
function isConstantDeclaration(node) {
  const { parent } = node;
  if (ts.isPrefixUnaryExpression(parent)) return isConstantDeclaration(parent);
  return (
    ts.isVariableDeclaration(parent) &&
    (parent.parent.flags & ts.NodeFlags.Const) !== 0 &&
    ts.isSourceFile(parent.parent.parent.parent)
  );
}

/** Whether JavaScript uses only the low 32 bits of the expression. */
function isTruncated(node) {
  const { parent } = node;
  if (ts.isParenthesizedExpression(parent)) return isTruncated(parent);
  if (ts.isPrefixUnaryExpression(parent))
    return (
      parent.operator === Kind.TildeToken ||
      (parent.operator === Kind.MinusToken && isTruncated(parent))
    );
  if (ts.isCallExpression(parent)) return parent.expression.getText() === 'Math.imul';
  if (!ts.isBinaryExpression(parent)) return false;
  const { kind } = parent.operatorToken;
  if (kind === Kind.PlusToken || kind === Kind.MinusToken) return isTruncated(parent);
  return truncatingOperators.has(kind);
}

export function compileError(node, reason = 'is not supported') {
  const { line } = node.getSourceFile().getLineAndCharacterOfPosition(node.getStart());
  const location = `${node.getSourceFile().fileName}, line ${line + 1}`;
  return new Error(`the search core, ${location}: "${node.getText()}" ${reason}`);
}
