// Compiles the search core, TypeScript modules in which every value is a 32-bit integer, to one WebAssembly module.
// All modules share one namespace.
//
//     let size = 0;                       a global
//     const chunk = 16384;                a constant
//     declare function ask(a: number): number;    an import
//     export function begin(at: number): void {}  an export
//
// Anything else is rejected; core-subset.mjs has the rules for integers. `load`, `store`, `pages` and `grow` are the
// memory instructions, and addresses are in words.

import ts from 'typescript';
import { compileError, validateSubset } from './core-subset.mjs';

const { SyntaxKind: Kind } = ts;
const i32 = 0x7f;
const op = {
  block: 0x02,
  loop: 0x03,
  if: 0x04,
  else: 0x05,
  end: 0x0b,
  br: 0x0c,
  brIf: 0x0d,
  return: 0x0f,
  call: 0x10,
  drop: 0x1a,
  get: 0x20,
  set: 0x21,
  tee: 0x22,
  getGlobal: 0x23,
  setGlobal: 0x24,
  load: 0x28,
  store: 0x36,
  pages: 0x3f,
  grow: 0x40,
  const: 0x41,
  isZero: 0x45,
  xor: 0x73,
  subtract: 0x6b,
  shiftLeft: 0x74,
  unreachable: 0x00,
};
const emptyBlockType = 0x40;
/** The limits flag for unshared memory with a maximum size. Threads require a maximum, and use flag 3 (shared). */
const unsharedMemoryFlag = 1;
const maxPages = 65536;
/** The longest body that is inlined, in characters. */
const maxInlinedLength = 240;
/** The built-in functions, with the number of their arguments. */
const instructions = new Map([
  ['load', 1],
  ['store', 2],
  ['pages', 0],
  ['grow', 1],
  ['Math.imul', 2],
]);

const operators = new Map([
  [Kind.EqualsEqualsEqualsToken, 0x46],
  [Kind.ExclamationEqualsEqualsToken, 0x47],
  [Kind.LessThanToken, 0x48],
  [Kind.GreaterThanToken, 0x4a],
  [Kind.LessThanEqualsToken, 0x4c],
  [Kind.GreaterThanEqualsToken, 0x4e],
  [Kind.PlusToken, 0x6a],
  [Kind.MinusToken, 0x6b],
  [Kind.AsteriskToken, 0x6c],
  [Kind.AmpersandToken, 0x71],
  [Kind.BarToken, 0x72],
  [Kind.CaretToken, 0x73],
  [Kind.LessThanLessThanToken, 0x74],
  [Kind.GreaterThanGreaterThanToken, 0x75],
  [Kind.GreaterThanGreaterThanGreaterThanToken, 0x76],
]);
const assignments = new Map([
  [Kind.PlusEqualsToken, 0x6a],
  [Kind.MinusEqualsToken, 0x6b],
  [Kind.AmpersandEqualsToken, 0x71],
  [Kind.BarEqualsToken, 0x72],
  [Kind.CaretEqualsToken, 0x73],
]);

/** Compiles the source files, each given by name and text, to the bytes of a WebAssembly module. */
export function compileCore(files) {
  const sources = files.map(({ name, text }) =>
    ts.createSourceFile(name, text, ts.ScriptTarget.ES2023, true),
  );
  const constants = new Map();
  const globals = new Map();
  const functions = new Map();
  const declared = [];
  const defined = [];
  const names = new Set();
  const declareName = (node) => {
    if (names.has(node.text)) throw compileError(node, 'is declared twice');
    names.add(node.text);
    return node.text;
  };
  for (const statement of sources.flatMap(({ statements }) => statements)) {
    if (ts.isImportDeclaration(statement)) continue;
    if (ts.isVariableStatement(statement)) {
      if (isDeclared(statement)) continue;
      const isConstant = (statement.declarationList.flags & ts.NodeFlags.Const) !== 0;
      for (const { name: identifier, initializer } of statement.declarationList.declarations)
        if (isConstant) constants.set(declareName(identifier), numberOf(initializer));
        else
          globals.set(declareName(identifier), {
            index: globals.size,
            initial: numberOf(initializer),
          });
    } else if (ts.isFunctionDeclaration(statement)) {
      declareName(statement.name);
      (isDeclared(statement) ? declared : defined).push(statement);
    } else throw compileError(statement);
  }
  validateSubset(sources, constants);
  const imports = declared.filter(({ name }) => !instructions.has(name.text));
  for (const [index, { name, parameters, type }] of [...imports, ...defined].entries())
    functions.set(name.text, {
      index,
      parameters: parameters.length,
      isVoid: type.kind === Kind.VoidKeyword,
    });
  // Engines do not inline WebAssembly calls, so short functions are inlined here, unless they call the host (the slow
  // path).
  const callsHost = new RegExp(`\\b(${imports.map(({ name }) => name.text).join('|')})\\(`);
  for (const node of defined) {
    const text = node.body.getText();
    if (text.length < maxInlinedLength && !callsHost.test(text))
      functions.get(node.name.text).inlined = node;
  }

  const signatures = [...imports, ...defined].map(({ name }) => functions.get(name.text));
  const typeOf = ({ parameters, isVoid }) => [
    0x60,
    ...encodeVector(Array.from({ length: parameters }, () => [i32])),
    ...encodeVector(isVoid ? [] : [[i32]]),
  ];
  const section = (id, content) => [id, ...encodeUnsigned(content.length), ...content];
  const exported = defined.filter(({ modifiers }) =>
    modifiers?.some(({ kind }) => kind === Kind.ExportKeyword),
  );
  return Uint8Array.from([
    0x00,
    0x61,
    0x73,
    0x6d,
    0x01,
    0x00,
    0x00,
    0x00,
    ...section(1, encodeVector(signatures.map(typeOf))),
    ...section(
      2,
      encodeVector([
        [
          ...encodeName('host'),
          ...encodeName('memory'),
          2,
          unsharedMemoryFlag,
          1,
          ...encodeUnsigned(maxPages),
        ],
        ...imports.map(({ name }, at) => [
          ...encodeName('host'),
          ...encodeName(name.text),
          0,
          ...encodeUnsigned(at),
        ]),
      ]),
    ),
    ...section(3, encodeVector(defined.map((_, at) => encodeUnsigned(imports.length + at)))),
    ...section(
      6,
      encodeVector(
        [...globals.values()].map(({ initial }) => [
          i32,
          1,
          op.const,
          ...encodeSigned(initial),
          op.end,
        ]),
      ),
    ),
    ...section(
      7,
      encodeVector(
        exported.map(({ name }) => [
          ...encodeName(name.text),
          0,
          ...encodeUnsigned(functions.get(name.text).index),
        ]),
      ),
    ),
    ...section(
      10,
      encodeVector(
        defined.map((definition) => {
          const body = compileBody(definition, { constants, globals, functions });
          return [...encodeUnsigned(body.length), ...body];
        }),
      ),
    ),
  ]);
}

/** The byte offset of the limits flag of the imported memory, which selects shared or unshared memory. */
export function memoryKindAt(bytes) {
  const name = Buffer.from(encodeName('memory'));
  return Buffer.from(bytes).indexOf(name) + name.length + 1;
}

function compileBody({ parameters, body, type }, { constants, globals, functions }) {
  const code = [];
  const emit = (...bytes) => code.push(...bytes);
  let localCount = parameters.length;
  let scope = new Map(parameters.map(({ name }, index) => [name.text, index]));
  /** The label that a `return` in the current inlined function jumps to. */
  let returnLabel;
  /** The label of each enclosing block, innermost last; undefined for a block that is never a jump target. */
  const labels = [];
  const enter = (opcode, label) => {
    emit(opcode, emptyBlockType);
    labels.push(label);
  };
  const leave = () => {
    emit(op.end);
    labels.pop();
  };
  const jump = (opcode, label) => {
    const depth = labels.length - 1 - labels.lastIndexOf(label);
    emit(opcode, ...encodeUnsigned(depth));
  };

  /** Pushes a variable's value onto the stack, or pops a value into it. */
  const emitAccess = (name, isWrite) => {
    const local = scope.get(name.text);
    const global = globals.get(name.text);
    if (local !== undefined) emit(isWrite ? op.set : op.get, ...encodeUnsigned(local));
    else if (global !== undefined)
      emit(isWrite ? op.setGlobal : op.getGlobal, ...encodeUnsigned(global.index));
    else if (constants.has(name.text) && !isWrite)
      emit(op.const, ...encodeSigned(constants.get(name.text)));
    else throw compileError(name);
  };
  /**
   * Emits code that pushes the byte address of a word. Returns the constant offset that the load or store instruction
   * must add.
   */
  const compileAddress = (node) => {
    const isSum =
      ts.isBinaryExpression(node) &&
      node.operatorToken.kind === Kind.PlusToken &&
      ts.isNumericLiteral(node.right);
    compileExpression(isSum ? node.left : node);
    emit(op.const, 2, op.shiftLeft);
    return isSum ? 4 * Number(node.right.text) : 0;
  };
  const assign = (target, emitValue) => {
    if (!ts.isIdentifier(target)) throw compileError(target);
    emitValue();
    emitAccess(target, true);
  };
  /** Compiles a call. Returns whether the call leaves a value on the stack. */
  const compileCall = ({ expression, arguments: args }) => {
    const name = expression.getText();
    const callee = functions.get(name);
    if ((callee?.parameters ?? instructions.get(name)) !== args.length)
      throw compileError(expression.parent);
    if (name === 'load' || name === 'store') {
      const offset = compileAddress(args[0]);
      if (name === 'store') compileExpression(args[1]);
      emit(name === 'load' ? op.load : op.store, 2, ...encodeUnsigned(offset));
      return name === 'load';
    }
    for (const argument of args) compileExpression(argument);
    if (callee?.inlined !== undefined) inline(callee);
    else if (callee !== undefined) emit(op.call, ...encodeUnsigned(callee.index));
    else if (name === 'Math.imul') emit(0x6c);
    else if (name === 'pages') emit(op.pages, 0);
    else emit(op.grow, 0);
    return !callee?.isVoid;
  };
  /** Inlines the body of a function whose arguments are on the stack. */
  const inline = ({ inlined, isVoid }) => {
    const outer = { scope, returns: returnLabel };
    scope = new Map();
    for (const { name } of [...inlined.parameters].reverse()) {
      scope.set(name.text, localCount);
      emit(op.set, ...encodeUnsigned(localCount++));
    }
    returnLabel = `return ${labels.length}`;
    emit(op.block, isVoid ? emptyBlockType : i32);
    labels.push(returnLabel);
    compileStatement(inlined.body);
    if (!isVoid) emit(op.unreachable);
    leave();
    ({ scope, returns: returnLabel } = outer);
  };
  const compileExpression = (node) => {
    if (ts.isParenthesizedExpression(node)) compileExpression(node.expression);
    else if (ts.isNumericLiteral(node)) emit(op.const, ...encodeSigned(Number(node.text)));
    else if (ts.isIdentifier(node)) emitAccess(node, false);
    else if (node.kind === Kind.TrueKeyword) emit(op.const, 1);
    else if (node.kind === Kind.FalseKeyword) emit(op.const, 0);
    else if (ts.isCallExpression(node)) {
      if (!compileCall(node)) throw compileError(node);
    } else if (ts.isPrefixUnaryExpression(node) && node.operator === Kind.ExclamationToken) {
      compileExpression(node.operand);
      emit(op.isZero);
    } else if (ts.isPrefixUnaryExpression(node) && node.operator === Kind.TildeToken) {
      compileExpression(node.operand);
      emit(op.const, ...encodeSigned(-1), op.xor);
    } else if (ts.isPrefixUnaryExpression(node) && node.operator === Kind.MinusToken) {
      emit(op.const, 0);
      compileExpression(node.operand);
      emit(op.subtract);
    } else if (ts.isConditionalExpression(node)) {
      compileExpression(node.condition);
      emitIfElse(
        () => compileExpression(node.whenTrue),
        () => compileExpression(node.whenFalse),
      );
    } else if (ts.isBinaryExpression(node)) compileBinary(node);
    else throw compileError(node);
  };
  /** Selects one of two values by the condition on the stack. */
  const emitIfElse = (whenTrue, whenFalse) => {
    emit(op.if, i32);
    labels.push(undefined);
    whenTrue();
    emit(op.else);
    whenFalse();
    leave();
  };
  const compileBinary = (node) => {
    const { left, operatorToken, right } = node;
    const { kind } = operatorToken;
    if (kind === Kind.AmpersandAmpersandToken || kind === Kind.BarBarToken) {
      const emitRight = () => compileExpression(right);
      compileExpression(left);
      if (kind === Kind.AmpersandAmpersandToken) emitIfElse(emitRight, () => emit(op.const, 0));
      else {
        // `a || b` evaluates to `a` if that is non-zero, not to 1.
        const saved = encodeUnsigned(localCount++);
        emit(op.tee, ...saved);
        emitIfElse(() => emit(op.get, ...saved), emitRight);
      }
      return;
    }
    if (kind === Kind.BarToken && right.getText() === '0') return compileExpression(left);
    const instruction = operators.get(kind);
    if (instruction === undefined) throw compileError(node);
    compileExpression(left);
    compileExpression(right);
    emit(instruction);
  };
  /** Compiles an expression whose value is unused. */
  const compileForEffect = (node) => {
    if (ts.isCallExpression(node)) {
      if (compileCall(node)) emit(op.drop);
    } else if (ts.isPostfixUnaryExpression(node)) {
      const step = node.operator === Kind.PlusPlusToken ? 1 : -1;
      assign(node.operand, () => {
        compileExpression(node.operand);
        emit(op.const, ...encodeSigned(step), 0x6a);
      });
    } else if (ts.isBinaryExpression(node)) {
      const { left, operatorToken, right } = node;
      const instruction = assignments.get(operatorToken.kind);
      if (operatorToken.kind === Kind.EqualsToken) assign(left, () => compileExpression(right));
      else if (instruction === undefined) throw compileError(node);
      else
        assign(left, () => {
          compileExpression(left);
          compileExpression(right);
          emit(instruction);
        });
    } else throw compileError(node);
  };
  const declare = ({ declarations }) => {
    for (const { name, initializer } of declarations) {
      if (initializer === undefined) throw compileError(name, 'has no initial value');
      compileExpression(initializer);
      const local = localCount++;
      scope.set(name.text, local);
      emit(op.set, ...encodeUnsigned(local));
    }
  };
  const withScope = (action) => {
    const outer = scope;
    scope = new Map(outer);
    action();
    scope = outer;
  };
  /**
   * Jumps if the condition equals `jumpsOn`. Compiles `&&` and `||` to branches, which is faster than computing a value.
   */
  const jumpIf = (node, jumpsOn, label) => {
    const kind = node.operatorToken?.kind;
    if (ts.isParenthesizedExpression(node)) jumpIf(node.expression, jumpsOn, label);
    else if (kind === Kind.AmpersandAmpersandToken || kind === Kind.BarBarToken) {
      const shortCircuitValue = kind === Kind.BarBarToken;
      if (shortCircuitValue === jumpsOn) {
        jumpIf(node.left, jumpsOn, label);
        jumpIf(node.right, jumpsOn, label);
        return;
      }
      const skipLabel = Symbol();
      enter(op.block, skipLabel);
      jumpIf(node.left, shortCircuitValue, skipLabel);
      jumpIf(node.right, jumpsOn, label);
      leave();
    } else {
      compileExpression(node);
      if (!jumpsOn) emit(op.isZero);
      jump(op.brIf, label);
    }
  };
  const compileLoop = (condition, loopBody, increment) => {
    enter(op.block, 'break');
    enter(op.loop, 'again');
    if (condition !== undefined) jumpIf(condition, false, 'break');
    enter(op.block, 'continue');
    compileStatement(loopBody);
    leave();
    if (increment !== undefined) compileForEffect(increment);
    jump(op.br, 'again');
    leave();
    leave();
  };
  const compileStatement = (node) => {
    if (ts.isBlock(node)) withScope(() => node.statements.forEach(compileStatement));
    else if (ts.isVariableStatement(node)) declare(node.declarationList);
    else if (ts.isExpressionStatement(node)) compileForEffect(node.expression);
    else if (ts.isIfStatement(node)) {
      const [endLabel, elseLabel] = [Symbol(), Symbol()];
      if (node.elseStatement !== undefined) enter(op.block, endLabel);
      enter(op.block, elseLabel);
      jumpIf(node.expression, false, elseLabel);
      compileStatement(node.thenStatement);
      if (node.elseStatement !== undefined) jump(op.br, endLabel);
      leave();
      if (node.elseStatement === undefined) return;
      compileStatement(node.elseStatement);
      leave();
    } else if (ts.isWhileStatement(node)) compileLoop(node.expression, node.statement);
    else if (ts.isForStatement(node))
      withScope(() => {
        if (node.initializer !== undefined)
          if (ts.isVariableDeclarationList(node.initializer)) declare(node.initializer);
          else compileForEffect(node.initializer);
        compileLoop(node.condition, node.statement, node.incrementor);
      });
    else if (ts.isBreakStatement(node)) jump(op.br, 'break');
    else if (ts.isContinueStatement(node)) jump(op.br, 'continue');
    else if (ts.isReturnStatement(node)) {
      if (node.expression !== undefined) compileExpression(node.expression);
      if (returnLabel === undefined) emit(op.return);
      else jump(op.br, returnLabel);
    } else throw compileError(node);
  };
  compileStatement(body);
  // Never reached: a function with a result has returned before the end of its body.
  if (type.kind !== Kind.VoidKeyword) emit(op.unreachable);
  const extraLocals = localCount - parameters.length;
  return [
    ...encodeVector(extraLocals === 0 ? [] : [[...encodeUnsigned(extraLocals), i32]]),
    ...code,
    op.end,
  ];
}

function isDeclared({ modifiers }) {
  return modifiers?.some(({ kind }) => kind === Kind.DeclareKeyword) ?? false;
}

function numberOf(node) {
  if (ts.isNumericLiteral(node)) return Number(node.text);
  if (ts.isPrefixUnaryExpression(node) && node.operator === Kind.MinusToken)
    return -numberOf(node.operand);
  throw compileError(node);
}

function encodeVector(items) {
  return [...encodeUnsigned(items.length), ...items.flat()];
}

function encodeName(text) {
  return encodeVector([...new TextEncoder().encode(text)]);
}

/** Encodes an integer as unsigned LEB128. */
function encodeUnsigned(number) {
  return number < 0x80 ? [number] : [(number & 0x7f) | 0x80, ...encodeUnsigned(number >>> 7)];
}

function encodeSigned(number) {
  const integer = number | 0;
  const isLast = integer >= -64 && integer < 64;
  return isLast ? [integer & 0x7f] : [(integer & 0x7f) | 0x80, ...encodeSigned(integer >> 7)];
}
