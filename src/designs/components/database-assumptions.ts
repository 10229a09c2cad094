/** The differences from PostgreSQL that could hide a bug, each for the requests that it concerns. */
import { distinct, type Row, type Tables } from './database-rows.ts';
import { liveTransactions, type State } from './database-server.ts';
import { maxPermuted } from './database-statements.ts';
import type { Isolation, Statement } from './database-transactions.ts';

export const databaseAssumptions = (defaultIsolation: Isolation) =>
  function* (
    operation: string,
    input: unknown,
    state: State,
    response: unknown,
  ): Generator<string> {
    const isAlone = operation === 'query' || operation === 'execute';
    const isolation = operation === 'begin' ? input : isAlone ? defaultIsolation : undefined;
    if (operation === 'begin' && isolation !== 'read-committed')
      yield 'a snapshot is taken when its transaction begins, not at the first statement';
    if (isolation === 'serializable')
      yield 'a serializable transaction fails only if it must, while PostgreSQL also fails others';
    const waiting = liveTransactions(state).filter((one) => one.waiting && one.claims.length > 0);
    if (waiting.length > 0 && 'waits' in Object(response))
      yield 'a deadlock ends with a timeout, not with an error of its own';

    const output: unknown = isAlone ? response : Object(response).output;
    const { kind, table = '', where, values } = Object(input) as Partial<Statement>;
    if (Array.isArray(output) && distinct(output).length > 1)
      yield 'a select returns its rows sorted, while PostgreSQL promises no order';
    const count = Array.isArray(output) ? output.length : Number(output);
    if (kind !== 'select' && count > 1)
      yield `only a lock interrupts a statement on several rows${count > maxPermuted ? ', which it takes in sorted order' : ''}`;

    const rows: readonly Row[] = (state as unknown as Tables)[table] ?? [];
    for (const column of rows.length > 0 ? Object.keys({ ...where, ...values }) : [])
      if (!rows.some((row) => Object.hasOwn(row, column)))
        yield `${table} has a column ${column}, although its rows omit it`;
  };
