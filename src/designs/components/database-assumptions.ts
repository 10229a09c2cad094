/** The differences from PostgreSQL that could hide a bug, each for the requests that it concerns. */

import { liveEntries, replacedOrphans, type State } from './database-connections.ts';
import { columnOf, compareBy, maxPermuted } from './database-order.ts';
import { distinct, matches, type Row, type Tables } from './database-rows.ts';
import type { Isolation, Statement } from './database-transactions.ts';

export const databaseAssumptions = (defaultIsolation: Isolation) =>
  function* (
    operation: string,
    input: unknown,
    state: State,
    response: unknown,
  ): Generator<string> {
    const isAlone = operation === 'query' || operation === 'execute';
    const isolation =
      operation === 'begin' ? Object(input).isolation : isAlone ? defaultIsolation : undefined;
    if (operation === 'begin' && isolation !== 'read-committed')
      yield 'a snapshot is taken when its transaction begins, not at the first statement';
    if (isolation === 'serializable')
      yield 'a serializable transaction fails only if it must, while PostgreSQL also fails others';
    if (Object(input).sessionOn !== undefined)
      yield 'a session lasts as long as its process uses it, although a network can break its connection';
    if (Object(response).error === 'deadlock')
      yield 'a deadlock is detected at once, while PostgreSQL waits for its deadlock_timeout';
    if (operation === 'execute' && Object(input).isAtomic)
      yield 'a statement that a policy can reroute takes its locks and its serial number, and commits, in one step';
    if (
      (operation === 'execute' || Object(input).mayGoOn) &&
      liveEntries(state).some(
        ([name, own]) => own.isAlone && replacedOrphans(state, name, own).length > 0,
      )
    )
      yield 'of the equal statements that a program has left waiting, only one takes effect, or three if they increment';
    if (Object(input).table !== undefined)
      yield* ofStatement(input as Statement, state, isAlone ? response : Object(response).output);
  };

function* ofStatement(statement: Statement, state: State, output: unknown): Generator<string> {
  const { kind, table, where, values, orderBy = [], limit, skipLocked } = statement;
  const terms = [orderBy].flat();
  const hasTies = (rows: readonly Row[]) =>
    distinct(rows)
      .sort((a, b) => compareBy(terms, a, b))
      .some((row, at, all) => at > 0 && compareBy(terms, all[at - 1] as Row, row) === 0);
  if (Array.isArray(output) && hasTies(output))
    yield 'a select returns its rows sorted, while PostgreSQL promises no order beyond its orderBy';
  const rows: readonly Row[] = (state as unknown as Tables)[table] ?? [];
  const found =
    where && (kind !== 'select' || limit !== undefined)
      ? rows.filter((row) => matches(row, where))
      : [];
  if (found.length > maxPermuted && (hasTies(found) || (kind !== 'select' && limit !== 1)))
    yield `a statement on more than ${maxPermuted} rows takes them in few orders, and pauses at most once`;
  if (skipLocked && distinct(found).length < found.length)
    yield `equal rows of ${table} share one lock`;
  const columns = [...Object.keys({ ...where, ...values }), ...terms.map(columnOf)];
  for (const column of rows.length > 0 ? columns : [])
    if (!rows.some((row) => Object.hasOwn(row, column)))
      yield `${table} has a column ${column}, although its rows omit it`;
}
