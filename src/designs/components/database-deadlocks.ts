/** The wait-for graph of the database. */
import { canResume } from './database-statements.ts';
import type { Schema, Transaction } from './database-transactions.ts';

/** The transactions for which a statement of this one waits. */
export const blockersOf = (own: Transaction, all: readonly Transaction[], schema: Schema) =>
  all.filter((other) => other !== own && !canResume(own, { schema, others: [other] }));

/** A cycle of waits that begins with this transaction. Empty if there is none. */
export function deadlockOf(own: Transaction, all: readonly Transaction[], schema: Schema) {
  const paths = new Map([[own, [own]]]);
  for (const [last, path] of paths)
    for (const next of blockersOf(last, all, schema)) {
      if (next === own) return path;
      if (!paths.has(next)) paths.set(next, [...path, next]);
    }
  return [];
}
