/** A relational database with unique keys, conditional writes and transactions. */
import { UserError } from '../../model/data/errors.ts';
import { snapshotOf } from '../data.ts';
import { type Capacity, type Service, service } from '../service.ts';
import { databaseAssumptions } from './database-assumptions.ts';
import { type DatabaseClient, databaseClient } from './database-client.ts';
import { databaseNotation } from './database-notation.ts';
import { merged, type Row, type Tables } from './database-rows.ts';
import {
  databaseOperations,
  draftOfDatabase,
  lockHolders,
  type State,
  timeouts,
  validateIsolation,
} from './database-server.ts';
import type { Isolation } from './database-transactions.ts';

export type { Statements } from './database-client.ts';

interface TableOptions<R> {
  /** Each unique key is a column or a list of columns. */
  readonly unique?: readonly (keyof R | readonly (keyof R)[])[];
  /** The rows at the start. */
  readonly rows?: readonly R[];
}

interface DatabaseOptions extends Capacity {
  /** The isolation level of statements on their own, and the default of transactions. Default `read-committed`. */
  readonly isolation?: Isolation;
  /** The server aborts a transaction that has been open for this long, as after a crash of its job. Default 2000. */
  readonly transactionTimeoutMs?: number;
}

/**
 * A database. Its state has the committed rows of each table.
 *
 *     const db = database<{ orders: Order }>({ orders: { unique: ['id'] } });
 *     yield* db.transaction(function* (tx) { yield* tx.insert('orders', order); }, 'serializable');
 */
export function database<T extends object>(
  schema: { readonly [K in keyof T]: TableOptions<T[K]> },
  options: DatabaseOptions = {},
): Service<{ [K in keyof T]: T[K][] } & State, DatabaseClient<T>, 'execute'> {
  const { isolation: defaultIsolation = 'read-committed', ...others } = options;
  const { transactionTimeoutMs = 2000, ...capacity } = others;
  const { keys, initial } = readSchema(schema);
  validateIsolation(defaultIsolation);
  // At serializable, the other transactions note what a query has read.
  const notesReads = defaultIsolation === 'serializable';
  const server = service({
    ...capacity,
    state: { ...initial, openTransactions: {} } as State,
    operations: databaseOperations(
      keys,
      defaultIsolation,
      Object.entries(initial).every(staysSorted),
    ),
    readOnly: notesReads ? [] : ['query'],
    // A connection delivers these once. A write on its own and a commit are executed again if they are resent.
    idempotent: {
      ...(notesReads && { query: true }),
      begin: true,
      statement: true,
      resume: true,
      rollback: true,
      disconnect: true,
    },
    timers: (state) => timeouts(state, transactionTimeoutMs),
    client: (calls) => databaseClient<T>(calls as never, defaultIsolation),
  });
  return {
    ...server,
    isComponent: true,
    draftOf: draftOfDatabase,
    notation: databaseNotation,
    lockHolders: (state: State, caller: string) => lockHolders(state, keys, caller),
    readsCaller: ['execute', 'begin', 'commit'],
    assumptions: databaseAssumptions(defaultIsolation),
    allAssumptions: [
      'its differences from PostgreSQL, which docs/components.md lists, do not matter',
    ],
  } as never;
}

/** Whether the rows are still in order once the keys of their nested values are sorted. */
function staysSorted([table, rows]: [string, readonly Row[]]): boolean {
  const stored = snapshotOf(rows, `service: state.${table}`);
  return merged(stored).every((row, at) => row === stored[at]);
}

function readSchema(schema: object) {
  const keys: Record<string, string[][]> = {};
  const initial: Tables = {};
  for (const [table, options] of Object.entries(schema) as [string, TableOptions<Row>][]) {
    const { unique = [], rows = [], ...unknown } = options;
    if (Object.keys(unknown).length > 0 || !Array.isArray(unique) || !Array.isArray(rows))
      throw new UserError(
        `database: the table ${table} has the options ${JSON.stringify(options)}; they must be lists, as in { unique: ['id'], rows: [] }`,
        'invalid-system',
      );
    if (table === 'openTransactions')
      throw new UserError(
        'database: the name openTransactions is reserved; rename the table',
        'invalid-system',
      );
    keys[table] = unique.map((key) => [key].flat());
    initial[table] = merged(rows);
  }
  return { keys, initial };
}
