/** A node has one database, for which every name stands. The names that programs use tell whether that is faithful. */
import type { Activity } from '../../model/system/activity.ts';
import type { Output } from '../node/protocol.ts';
import type { Connection } from './connection.ts';
import { significantWords, sqlString, tokenize, unquote } from './sql-tokens.ts';

/** Every server has these. pg_dumpall visits them, and so does a program that waits for its own database. */
export const isBuiltIn = (name: string): boolean => name === 'template1' || name === 'postgres';

/** Whether the SQL names something that each database has for itself: a table or function of the user, a lock or a channel. */
export async function usesDatabase(control: Connection, sql: string): Promise<boolean> {
  const words = significantWords(
    tokenize(sql).filter(({ kind }) => kind === 'word' || kind === 'quoted'),
  ).filter((_, at, all) => all[at - 1] !== 'database');
  if (words.some((word) => /^(listen|(pg_)?notify|nextval|pg_(try_)?advisory_.*)$/.test(word)))
    return true;
  const found = await control.column(
    `select 1 from (select oid, relname, relnamespace from pg_class union all select oid, proname, pronamespace from pg_proc) o
    where oid >= 16384 and relnamespace::regnamespace::text not in ('counterpoint', 'pg_catalog')
      and lower(relname) = any (array[${words.map((word) => sqlString(unquote(word)))}]::text[])`,
  );
  return found.length > 0;
}

export class DatabaseNames {
  readonly #byNode = new Map<string, readonly string[]>();

  record(node: string, { databases }: Output): void {
    if (databases === undefined) return;
    this.#byNode.set(node, [...new Set([...(this.#byNode.get(node) ?? []), ...databases])]);
  }

  activity(): Pick<Activity, 'databases'> {
    const merged = [...this.#byNode].filter(([, names]) => names.length > 1);
    return merged.length === 0 ? {} : { databases: Object.fromEntries(merged) };
  }
}
