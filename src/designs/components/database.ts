/** A relational database with unique keys, conditional writes and transactions: its service and its client. */
import { UserError } from '../../model/data/errors.ts';
import { CallError, reject } from '../errors.ts';
import { type Capacity, type Service, service } from '../service.ts';
import type { Steps } from '../steps.ts';
import { databaseNotation } from './database-notation.ts';
import {
  type Changes,
  isSame,
  merged,
  type Row,
  type Tables,
  type Where,
} from './database-rows.ts';
import {
  begin,
  commit,
  execute,
  hasReadConflict,
  type Isolation,
  type Statement,
  type Surroundings,
  type Transaction,
} from './database-transactions.ts';

/** The statements of a {@link database} whose tables have the rows `T`, within a transaction or on their own. */
export interface Statements<T> {
  select<K extends keyof T>(table: K, where?: Where<T[K]>): Steps<T[K][]>;
  /** Also locks the rows until the transaction ends. */
  selectForUpdate<K extends keyof T>(table: K, where?: Where<T[K]>): Steps<T[K][]>;
  /** Fails with `duplicate-key` if another row has one of its unique keys. */
  insert<K extends keyof T>(table: K, row: T[K]): Steps<unknown>;
  /** Returns the number of rows that have matched. */
  update<K extends keyof T>(table: K, where: Where<T[K]>, changes: Changes<T[K]>): Steps<number>;
  delete<K extends keyof T>(table: K, where: Where<T[K]>): Steps<number>;
}

export interface DatabaseClient<T> extends Statements<T> {
  /** Commits if the body returns, and rolls back if it throws. */
  transaction<R>(body: (tx: Statements<T>) => Steps<R>, isolation?: Isolation): Steps<R>;
}

interface TableOptions<R> {
  /** Each unique key is a column or a list of columns. */
  readonly unique?: readonly (keyof R | readonly (keyof R)[])[];
  /** The rows at the start. */
  readonly rows?: readonly R[];
}

interface DatabaseOptions extends Capacity {
  /** The default isolation level of transactions. Default `read-committed`. */
  readonly isolation?: Isolation;
  /** The server aborts a transaction that has been open for this long, as after a crash of its job. Default 2000. */
  readonly transactionTimeoutMs?: number;
}

/** An aborted transaction is only its error. It keeps its id until its client ends it, since statements can be late. */
type OpenTransactions = Record<number, Transaction | string>;
type State = { readonly openTransactions: OpenTransactions };
type Response = { readonly output: unknown } | { readonly error: string };

const isolations: readonly string[] = ['read-committed', 'snapshot', 'serializable'];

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
  const names = Object.keys(keys);
  const surroundings = (
    { openTransactions, ...tables }: State,
    own?: Transaction,
  ): Surroundings => ({
    tables,
    keys,
    others: Object.values(openTransactions).filter(
      (other): other is Transaction => typeof other !== 'string' && other !== own,
    ),
  });
  const run = (state: State, own: Transaction, statement: Statement) => {
    if (!names.includes(statement.table))
      throw new UserError(
        `there is no table "${statement.table}"; expected one of ${names.join(', ')}`,
        'invalid-system',
      );
    return execute(own, statement, surroundings(state, own));
  };
  const autocommit = (state: State, statement: Statement) => {
    const own = begin('read-committed', {});
    const output = run(state, own, statement);
    Object.assign(state, commit(own, surroundings(state)));
    return output;
  };
  const abort = ({ openTransactions }: State, id: number, error: string) => {
    openTransactions[id] = error;
    return { error };
  };
  const server = service({
    ...capacity,
    state: { ...initial, openTransactions: {} } as State,
    operations: {
      query: (state, statement: Statement) => run(state, begin('read-committed', {}), statement),
      execute: autocommit,
      begin(state, isolation: Isolation) {
        if (!isolations.includes(isolation))
          throw new UserError(
            `the isolation is "${isolation}"; expected one of ${isolations.join(', ')}`,
            'invalid-system',
          );
        // Ids are reused, so that a worker's rounds lead back to known states.
        let id = 1;
        while (id in state.openTransactions) id++;
        state.openTransactions[id] = begin(isolation, surroundings(state).tables);
        return id;
      },
      statement(state, { id, ...statement }: Statement & { id: number }): Response {
        const own = state.openTransactions[id] ?? 'transaction-aborted';
        if (typeof own === 'string') return { error: own };
        try {
          return { output: run(state, own, statement) };
        } catch (error) {
          if (error instanceof CallError) return abort(state, id, error.code);
          throw error;
        }
      },
      // The statements identify the transaction, since a late copy of this request can meet another with its id.
      commit(state, { id, statements }: { id: number; statements: Statement[] }): Response {
        const own = state.openTransactions[id];
        if (typeof own === 'string') return { error: own };
        if (own === undefined || !isSame(merged(own.statements), merged(statements)))
          return { error: 'repeated' };
        if (hasReadConflict(own)) return abort(state, id, 'serialization-failure');
        Object.assign(state, commit(own, surroundings(state, own)));
        delete state.openTransactions[id];
        return { output: null };
      },
      rollback(state, id: number) {
        delete state.openTransactions[id];
      },
      disconnect(state, id: number) {
        abort(state, id, 'transaction-aborted');
      },
    },
    readOnly: ['query'],
    // A connection delivers these once. A statement on its own and a commit are executed again if they are resent.
    idempotent: { begin: true, statement: true, rollback: true, disconnect: true },
    timers: ({ openTransactions }) =>
      Object.entries(openTransactions)
        .filter(([, transaction]) => typeof transaction !== 'string')
        .map(([id]) => ({
          name: `transaction ${id} times out`,
          afterMs: transactionTimeoutMs,
          fire: (state) => void abort(state, Number(id), 'transaction-timeout'),
        })),
    client(calls): DatabaseClient<T> {
      function* transaction<R>(
        body: (tx: Statements<T>) => Steps<R>,
        isolation = defaultIsolation,
      ): Steps<R> {
        const id = yield* calls.begin(isolation);
        const statements: Statement[] = [];
        let unanswered = 0;
        const tx = statementsOf<T>(function* (statement) {
          statements.push(JSON.parse(JSON.stringify(statement)));
          unanswered++;
          const response = yield* calls.statement({ id, ...statement });
          unanswered--;
          return 'error' in response ? reject(response.error) : response.output;
        });
        function* giveUp(error: unknown): Steps<never> {
          // A statement without a response can still arrive, so its transaction's id must not be reused.
          if (error instanceof CallError)
            yield* quietly(unanswered > 0 ? calls.disconnect(id) : calls.rollback(id));
          throw error;
        }
        let result: R;
        try {
          result = yield* body(tx);
          if (unanswered > 0) reject('transaction-aborted');
        } catch (error) {
          return yield* giveUp(error);
        }
        const response = yield* calls.commit({ id, statements });
        if ('output' in response) return result;
        // The response to a commit was lost. A durable engine then runs the whole transaction again.
        if (response.error === 'repeated') return yield* transaction(body, isolation);
        return yield* giveUp(new CallError(response.error));
      }
      const alone = statementsOf<T>((statement) =>
        statement.kind === 'select' ? calls.query(statement) : calls.execute(statement),
      );
      return { ...alone, transaction };
    },
  });
  return { ...server, notation: databaseNotation } as never;
}

function statementsOf<T>(send: (statement: Statement) => Steps<unknown>): Statements<T> {
  const withWhere =
    (kind: Statement['kind']) =>
    (table: string, where: Row = {}) =>
      send({ kind, table, where });
  return {
    select: withWhere('select'),
    selectForUpdate: withWhere('selectForUpdate'),
    delete: withWhere('delete'),
    insert: (table: string, values: Row) => send({ kind: 'insert', table, values }),
    update: (table: string, where: Row, values: Row) =>
      send({ kind: 'update', table, values, where }),
  } as unknown as Statements<T>;
}

function* quietly(steps: Steps): Steps {
  try {
    yield* steps;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
  }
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
