/**
 * Forbids spreading a literal, as in `...{ a, b }`, which only hides ordinary fields from the formatter. Biome has no
 * such rule.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { filesBelow, root } from './sources.ts';

function spreadLiterals(text: string): readonly string[] {
  const spreads: string[] = [];
  if (!/\.\.\.[{[]/.test(text)) return spreads;
  const file = ts.createSourceFile('file.ts', text, ts.ScriptTarget.Latest);
  const visit = (node: ts.Node): void => {
    const isOfLiteral =
      (ts.isSpreadAssignment(node) && ts.isObjectLiteralExpression(node.expression)) ||
      (ts.isSpreadElement(node) && ts.isArrayLiteralExpression(node.expression));
    if (isOfLiteral) spreads.push(node.getText(file));
    ts.forEachChild(node, visit);
  };
  visit(file);
  return spreads;
}

test('the rule finds spreads of literals, and no others', () => {
  const text = 'f({ ...{ a }, ...b }, [...[1], ...[2].map(g)]);';
  expect(spreadLiterals(text)).toEqual(['...{ a }', '...[1]']);
});

test('no source file spreads a literal', () => {
  const violations = filesBelow('src').flatMap((file) =>
    spreadLiterals(readFileSync(join(root, file), 'utf8')).map((spread) => `${file}: ${spread}`),
  );
  expect(violations).toEqual([]);
});
