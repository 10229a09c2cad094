/** Mutants of a reference solution: each replaces one operator, operand, literal or condition of one rule. */
import { readFileSync } from 'node:fs';
import { transformSync } from 'esbuild';
import ts from 'typescript';
import { labs, type Rules } from '../../src/labs/index.ts';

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
  if (ts.isNumericLiteral(node)) return [`${Number(text) - 1}`, `${Number(text) + 1}`];
  if (ts.isStringLiteral(node))
    return alternativesOf(node.text, literalGroups).map((alternative) => `'${alternative}'`);
  if (ts.isIdentifier(node) && numericVariables.includes(text))
    return [`${text} - 1`, `${text} + 1`, '3', '4'];
  if (text === 'one.notify') return ['[]', `${text}.slice(1)`, `${text}.slice(0, 1)`];
  if (text === 'one.record') return ["'commit'", "'abort'"];
  return [];
}

export function mutantsOf(lab: string): readonly Mutant[] {
  const source = readFileSync(new URL(`solutions/${lab}.ts`, import.meta.url), 'utf8');
  const file = ts.createSourceFile('rules.ts', source, ts.ScriptTarget.ES2023, true);
  const mutants: Mutant[] = [];
  const visit = (node: ts.Node, rule: string): void => {
    for (const replacement of replacementsOf(node)) {
      const mutated = `${source.slice(0, node.getStart())}(${replacement})${source.slice(node.end)}`;
      const module = { exports: {} };
      new Function('module', transformSync(mutated, { loader: 'ts', format: 'cjs' }).code)(module);
      const isLeaf = !ts.isBinaryExpression(node);
      const context = isLeaf ? ` in ${node.parent.getText()}` : '';
      const change = `${node.getText()} -> ${replacement}${context}`;
      mutants.push({ lab, rule, change, rules: module.exports });
    }
    ts.forEachChild(node, (child) => visit(child, rule));
  };
  for (const statement of file.statements.filter(ts.isFunctionDeclaration)) {
    const rule = statement.name?.text ?? '';
    // `splitNetwork` is not mutated: many partitions break three-phase commit, and the grader accepts any that does.
    if (rule !== 'splitNetwork' && statement.body && labs[lab]?.returns[rule])
      visit(statement.body, rule);
  }
  return mutants;
}
