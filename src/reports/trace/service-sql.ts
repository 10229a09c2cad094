/** Short forms of the statements of object-relational mappers, and of their wide rows. */

import type { StoreDetail } from '../../model/system/opaque-execution.ts';
import { clip, maxLength } from './service-steps.ts';

const column = String.raw`[\w."]+(?:::\w+)?(?: as [\w."]+)?`;
const columnList = new RegExp(
  String.raw`\b(select(?: distinct)?|returning) ${column}(?:, ?${column}){3,}(?= from\b|;|$)`,
  'gi',
);

/** Drops long column lists, needless quotes, and the qualifiers of a statement on one table. Literals stay as they are. */
export function foldStatement(statement: string): string {
  if (statement.length <= maxLength / 2) return statement;
  const literals: string[] = [];
  let text = statement
    .replaceAll(/"[^"]*"|('[^']*')/g, (all, literal) =>
      literal && literals.push(all) ? '\0' : all,
    )
    .replaceAll('"public".', '');
  const hasOneTable = !/\b(join|using|conflict)\b|.\bselect\b|^update\b.*\bfrom\b/i.test(text);
  if (hasOneTable && new Set(text.match(/"\w+"\./g)).size === 1)
    text = text
      .replaceAll(/(?<!\b(?:from|into|update) )"\w+"\./gi, '')
      .replace(/\b(from "\w+") (?:as )?"\w+"/i, '$1');
  text = text.replaceAll(columnList, '$1 …').replaceAll(/"[^"]*"/g, unquoted);
  if (text.length + literals.join('').length > maxLength)
    text = text.replace(/^(insert into [\w.]+ ?)\([\w, ]+\)/i, '$1(…)');
  return text.replaceAll('\0', () => literals.shift() ?? '');
}

const unquoted = (name: string): string => (/^"\w+"$/.test(name) ? name.slice(1, -1) : name);

type Rows = NonNullable<StoreDetail['rows']>;

/** `{ id: 1, balance: 100, … }`. Where `length` does not suffice, the important columns stay, and then the short ones. */
export function rowsText(
  rows: Rows,
  statement: string,
  important: ReadonlySet<string>,
  length: number,
): string {
  const texts = rows.map((row) => {
    const prefix = /^[A-Z][A-Za-z\d]*_/.exec(row[0]?.[0] ?? '')?.[0] ?? '';
    const isAlias = statement.includes(`"${prefix.slice(0, -1)}".`);
    const start = isAlias && row.every(([name]) => name.startsWith(prefix)) ? prefix.length : 0;
    const fields = row.map(([name, value]) => ({
      text: (name === '?column?' ? '' : `${name.slice(start)}: `) + clip(value, length),
      isImportant: [name, name.replace(/^[^_]*_/, '')].some((each) => important.has(each)),
    }));
    let left = length / rows.length;
    const kept = fields
      .toSorted(
        (a, b) => Number(b.isImportant) - Number(a.isImportant) || a.text.length - b.text.length,
      )
      .filter(({ text }, at) => {
        left -= text.length + 2;
        return at === 0 || left >= 0;
      });
    const shown = fields.filter((field) => kept.includes(field)).map(({ text }) => text);
    return `{ ${shown.join(', ')}${kept.length < fields.length ? ', …' : ''} }`;
  });
  return texts.join(', ');
}
