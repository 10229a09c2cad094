/** Mutants of a reference solution: each replaces one operator, operand, literal or condition, or drops or moves one step. */
import { readFileSync } from 'node:fs';
import * as counterpoint from 'counterpoint';
import * as designs from 'counterpoint/designs';
import * as patterns from 'counterpoint/patterns';
import { transformSync } from 'esbuild';
import ts from 'typescript';
import type { Rules } from '../../src/labs/index.ts';

export interface Mutant {
  readonly lab: string;
  readonly rule: string;
  /** `original -> replacement` */
  readonly change: string;
  readonly rules: Rules;
}

const comparisons = ['<', '<=', '>', '>=', '===', '!=='];
const operatorGroups = [comparisons, ['+', '-', '*'], ['&&', '||']];
const literalGroups = [
  ['committed', 'aborted', 'in doubt'],
  ['commit', 'abort', 'wait'],
  ['prepared', 'commit', 'abort'],
  ['end', 'commit', 'abort'],
  ['COMMIT', 'ABORT'],
  ['timeout', 'declined'],
  ['duplicate-key', 'timeout'],
];
const numericVariables = [
  'uncertain',
  'committable',
  'sites',
  'term',
  'currentTerm',
  'copies',
  'servers',
];

const alternativesOf = (value: string, groups: readonly (readonly string[])[]): readonly string[] =>
  [...new Set(groups.flatMap((group) => (group.includes(value) ? group : [])))].filter(
    (alternative) => alternative !== value,
  );

function replacementsOf(node: ts.Node): readonly string[] {
  const text = node.getText();
  if (ts.isBinaryExpression(node)) {
    const operator = node.operatorToken.getText();
    const [left, right] = [node.left.getText(), node.right.getText()];
    const swapped = alternativesOf(operator, operatorGroups).map(
      (alternative) => `${left} ${alternative} ${right}`,
    );
    return [...swapped, ...(comparisons.includes(operator) ? ['true', 'false'] : [left, right])];
  }
  if (ts.isNumericLiteral(node) && isSetting(node))
    return [`${Number(text) * 10}`, `${Math.ceil(Number(text) / 10)}`];
  if (ts.isNumericLiteral(node)) return [`${Number(text) - 1}`, `${Number(text) + 1}`];
  if (ts.isStringLiteral(node))
    return alternativesOf(node.text, literalGroups).map((alternative) => `'${alternative}'`);
  if (ts.isIdentifier(node) && numericVariables.includes(text))
    return [`${text} - 1`, `${text} + 1`, '3', '4'];
  if (text === 'one.notify') return ['[]', `${text}.slice(1)`, `${text}.slice(0, 1)`];
  if (text === 'one.record') return ["'commit'", "'abort'"];
  if (ts.isCallExpression(node) && node.expression.getText() === 'persist')
    return [`(${node.arguments[0]?.getText()})()`];
  if (text === 'body.id') return ['String(id)', 'body.account'];
  if (text === 'body.amount') return ['10'];
  if (text === 'tx' && ts.isPropertyAccessExpression(node.parent)) return ['db'];
  return [];
}

/** A number that tunes a policy, which is changed by an order of magnitude. */
const isSetting = ({ parent }: ts.Node): boolean =>
  ts.isPropertyAssignment(parent) || ts.isCallExpression(parent);

interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
  readonly change: string;
}

/** The steps of a block and the policies of a list: each is dropped, and swapped with the next. */
function stepEdits(node: ts.Node): readonly Edit[] {
  const isStep = (step: ts.Node) => ts.isExpressionStatement(step) || ts.isThrowStatement(step);
  const steps: readonly ts.Node[] = ts.isBlock(node)
    ? node.statements.filter(isStep)
    : ts.isArrayLiteralExpression(node)
      ? node.elements.filter(ts.isCallExpression)
      : [];
  const separator = ts.isBlock(node) ? '' : ',';
  const nameOf = (step: ts.Node) => /(\w+)\((?!\(\))|throw/.exec(step.getText())?.[1] ?? 'throw';
  return steps.flatMap((step, index) => {
    const [start, next] = [step.getStart(), steps[index + 1]];
    const dropped = {
      start,
      end: step.end + separator.length,
      text: '',
      change: `no ${nameOf(step)}`,
    };
    if (next === undefined) return [dropped];
    const text = `${next.getText()}${separator} ${step.getText()}`;
    return [
      dropped,
      { start, end: next.end, text, change: `${nameOf(next)} before ${nameOf(step)}` },
    ];
  });
}

function expressionEdits(node: ts.Node): readonly Edit[] {
  const context = ts.isBinaryExpression(node) ? '' : ` in ${node.parent.getText()}`;
  return replacementsOf(node).map((replacement) => ({
    start: node.getStart(),
    end: node.end,
    text: `(${replacement})`,
    change: `${node.getText()} -> ${replacement}${context}`,
  }));
}

const modules: Readonly<Record<string, unknown>> = {
  counterpoint,
  'counterpoint/designs': designs,
  'counterpoint/patterns': patterns,
};

function load(source: string): Rules {
  const module = { exports: {} };
  const { code } = transformSync(source, { loader: 'ts', format: 'cjs' });
  new Function('module', 'require', code)(module, (name: string) => modules[name]);
  return module.exports;
}

export function mutantsOf(lab: string): readonly Mutant[] {
  const source = readFileSync(new URL(`solutions/${lab}.ts`, import.meta.url), 'utf8');
  const file = ts.createSourceFile('rules.ts', source, ts.ScriptTarget.ES2023, true);
  const mutants: Mutant[] = [];
  const visit = (node: ts.Node, rule: string): void => {
    for (const { start, end, text, change } of [...expressionEdits(node), ...stepEdits(node)])
      mutants.push({
        lab,
        rule,
        change,
        rules: load(source.slice(0, start) + text + source.slice(end)),
      });
    ts.forEachChild(node, (child) => visit(child, rule));
  };
  for (const statement of file.statements.filter(ts.isFunctionDeclaration)) {
    const rule = statement.name?.text ?? '';
    // `splitNetwork` is not mutated: many partitions break three-phase commit, and the grader accepts any that does.
    if (rule !== 'splitNetwork' && statement.body) visit(statement.body, rule);
  }
  return mutants;
}
