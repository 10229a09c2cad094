/** The parameters and literals of a statement that may name the item on which it works. */
import type { StoreMark } from './change-log.ts';
import { isBookkeeping } from './data-progress.ts';

const assignments = /\bset\s+[\w".]+\s*=.*?(?=\b(?:from|where|returning)\b|;|$)/gis;
const insertion = /\binto\s+[^\s(]+\s*\(([^()]*)\)\s*values\s*\(([^()]*)/i;
const lockInsertion = /^\s*insert\s+into\s+([^\s(]*[_."])?locks?\b/i;

/** An assigned value names no item: once it is committed, the stored data shows whether it is progress. */
export function statementArguments(
  { statement = '', parameters = [], isEmpty }: StoreMark,
  isUncommitted = false,
): object {
  if (isEmpty && lockInsertion.test(statement)) return {};
  const text = isUncommitted ? statement : statement.replaceAll(assignments, ' ');
  const [all, kept] = [new Set(statement.match(/\$\d+/g)), new Set(text.match(/\$\d+/g))];
  const columns = columnsOf(text);
  const values = [
    ...[parameters].flat().map((value, index) => [`$${index + 1}`, `${value}`] as const),
    ...[...text.matchAll(/'([^']*)'|(?<![\w$])\d+/g)].map(
      ([token, string]) => [token, string ?? token] as const,
    ),
  ];
  return {
    ...values.map(([token, value]) =>
      (all.has(token) && !kept.has(token)) || isBookkeeping(columns.get(token) ?? '', value)
        ? '?'
        : value,
    ),
  };
}

/** The column with which each placeholder or literal is compared, or into which it is inserted. */
function columnsOf(text: string): ReadonlyMap<string, string> {
  const [names = [], tokens = []] = (insertion.exec(text)?.slice(1) ?? []).map((list) =>
    list.replaceAll(/[\s"]/g, '').split(','),
  );
  return new Map([
    ...tokens.map((token, index) => [token, names[index] ?? ''] as const),
    ...[...text.matchAll(/\b(\w+)"?\s*=\s*(\$?\d+|'[^']*')/g)].map(
      ([, name = '', token = '']) => [token, name] as const,
    ),
  ]);
}
