/** The parameters and literals of a statement that may name the item on which it works. */

import { isBookkeeping } from './data-progress.ts';
import type { StoreMark } from './journal/change-log.ts';
import { tokenize, unquote } from './postgres/sql-tokens.ts';

const assignments =
  /\bset\s+[\w".]+\s*=.*?(?=\b(?:from|where|returning|case|insert|jsonb_set)\b|;|$)/gis;
const insertion = /\binto\s+[^\s(]+\s*\(([^()]*)\)\s*values\s*\(([^()]*)/i;

/** An assigned value names no item: once it is committed, the stored data shows whether it is progress. */
export function statementArguments(
  { statement = '', parameters = [] }: StoreMark,
  isUncommitted = false,
): object {
  // Comments are dropped and strings numbered, so that their words and commas are not read as SQL.
  const strings: string[] = [];
  const sql = tokenize(statement)
    .map(({ kind, text }) => {
      if (kind === 'string' || kind === 'body')
        return `'${strings.push(unquote(text.replace(/^e/i, ''))) - 1}'`;
      return kind === 'space' ? ' ' : text;
    })
    .join('');
  const text = isUncommitted ? sql : sql.replaceAll(assignments, ' ');
  const [all, kept] = [new Set(sql.match(/\$\d+/g)), new Set(text.match(/\$\d+/g))];
  const columns = columnsOf(text);
  const values = [
    ...[parameters].flat().map((value, index) => [`$${index + 1}`, `${value}`] as const),
    ...[...text.matchAll(/'([^']*)'|(?<![\w$])\d+/g)].map(
      ([token, index]) => [token, strings[Number(index)] ?? token] as const,
    ),
  ];
  // A query claims nothing, and each statement of a batch numbers its placeholders anew.
  const keepsAll =
    /^\s*select/i.test(sql) || sql.split(';').filter((one) => /\$1\b/.test(one)).length > 1;
  const isIgnored = (token: string, value: string): boolean =>
    isBookkeeping(columns.get(token) ?? '', value) || (all.has(token) && !kept.has(token));
  return {
    ...values.map(([token, value]) => (!keepsAll && isIgnored(token, value) ? '?' : value)),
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
