/**
 * The execution of a statement, after PostgreSQL. Reads never wait. A write first finds its rows, and then locks and
 * changes them one by one. It waits for the transaction that has a row or a unique key, and keeps its locks meanwhile.
 */
import { reject } from '../errors.ts';
import { choose } from '../store.ts';
import {
  changed,
  includes,
  isSame,
  matches,
  merged,
  type Row,
  rowsWhere,
  valueIn,
} from './database-rows.ts';
import { isUnserializable } from './database-serializable.ts';
import {
  type Claim,
  type Progress,
  type Statement,
  type Surroundings,
  type Target,
  type Transaction,
  versions,
} from './database-transactions.ts';

/** The rows of a select, or the number of rows that a statement has changed. Undefined while it waits. */
type Output = Row[] | number | undefined;

/** Up to this many rows are taken in every order. More are taken in sorted order, since orders grow factorially. */
export const maxPermuted = 4;

export function start(own: Transaction, statement: Statement, around: Surroundings): Output {
  const { kind, table, where = {}, values = {} } = statement;
  own.statements = merged(own.statements, [], [statement]);
  if (kind === 'insert') {
    own.claims.push({ table, after: values, isWritten: true, checkedKeys: 0 });
    return proceed(own, { statement, pending: [], output: 1 }, around);
  }
  const { tables } = own.snapshot ?? around;
  const base = rowsWhere(tables[table], (row) => matches(row, where));
  const found = [
    ...merged(base, versions(own.claims, table, 'before')).map((row): Target => ({ row })),
    ...own.claims.flatMap((claim) =>
      claim.table === table && claim.after ? [{ row: claim.after, claim }] : [],
    ),
  ].filter(({ row }) => matches(row, where));
  if (kind === 'select') return merged(found.map(({ row }) => row));
  const output = kind === 'selectForUpdate' ? [] : 0;
  return proceed(own, { statement, pending: merged(found), output }, around);
}

/** Whether the transaction's waiting statement can go on. */
export function canResume(
  own: Transaction,
  { statement, pending }: Progress,
  around: Surroundings,
) {
  const unchecked = uncheckedClaim(own);
  if (unchecked !== undefined) return !isKeyContended(unchecked, around);
  return pending[0] === undefined || !isLocked(statement.table, pending[0], around);
}

export function resume(own: Transaction, progress: Progress, around: Surroundings): Output {
  return proceed(own, progress, around, uncheckedClaim(own) ? undefined : progress.pending[0]);
}

function proceed(own: Transaction, progress: Progress, around: Surroundings, first?: Target) {
  const { table } = progress.statement;
  const leave = (isDone: boolean): Output => {
    own.claims = merged(own.claims);
    own.waiting = isDone ? undefined : progress;
    return isDone ? progress.output : undefined;
  };
  for (let target = first; checkKeys(own, around); target = undefined) {
    target ??= nextTarget(progress, around);
    if (target === undefined) return leave(true);
    // The first updater wins: a snapshot cannot overwrite a change that it has not seen.
    if (isOutdated(own, table, target)) reject('serialization-failure');
    const others = merged(progress.pending, [target]);
    const mustWait = isLocked(table, target, around);
    progress.pending = mustWait ? [target, ...others] : others;
    if (mustWait) break;
    take(own, progress, target, around);
  }
  return leave(false);
}

/** PostgreSQL takes rows in the order of its plan. That order matters only if one of them can wait or fail. */
function nextTarget({ statement, pending }: Progress, around: Surroundings) {
  if (pending.length < 2 || pending.length > maxPermuted) return pending[0];
  const { table, values = {} } = statement;
  const changesKey = around.keys[table]?.flat().some((column) => Object.hasOwn(values, column));
  const matters = changesKey || pending.some((target) => isLocked(table, target, around));
  return matters ? choose(pending) : pending[0];
}

const isOutdated = ({ snapshot }: Transaction, table: string, { row, claim }: Target): boolean =>
  claim === undefined && includes(snapshot?.outdated[table], row);

const isLocked = (table: string, { row, claim }: Target, { others }: Surroundings): boolean =>
  claim === undefined &&
  others.some(({ claims }) => includes(versions(claims, table, 'before'), row));

/** Locks the row, and changes it if it still satisfies the condition after a wait. */
function take(own: Transaction, progress: Progress, target: Target, { keys }: Surroundings): void {
  const { kind, table, where = {}, values = {} } = progress.statement;
  const { row } = target;
  const held = own.claims.find((candidate) => isSame(candidate, target.claim));
  const claim = held ?? { table, before: row, after: row };
  if (held === undefined) own.claims.push(claim);
  if (!matches(row, where)) return;
  const { output } = progress;
  progress.output = typeof output === 'number' ? output + 1 : merged(output, [], [row]);
  if (kind === 'selectForUpdate') return;
  const after = kind === 'update' ? changed(row, values) : undefined;
  const losesKey = keys[table]?.some(
    (key) => sharesKey(key, row, row) && !sharesKey(key, row, after),
  );
  if (claim.isWritten && losesKey) own.claims.push({ table, replaced: row });
  Object.assign(claim, { after, isWritten: true, checkedKeys: after && 0 });
}

/** As in SQL, a null equals nothing. */
const sharesKey = (key: readonly string[], row: Row, other: Row | undefined): boolean =>
  other !== undefined &&
  key.every((column) => valueIn(row, column) !== null && isSame(other[column], row[column]));

const uncheckedClaim = ({ claims }: Transaction) =>
  claims.find(({ checkedKeys }) => checkedKeys !== undefined);

/** Whether another open transaction decides if the next unique key of the claim is free. */
function isKeyContended({ table, after = {}, checkedKeys = 0 }: Claim, around: Surroundings) {
  const key = around.keys[table]?.[checkedKeys] ?? [];
  const versionsWithKey = (other: Claim) =>
    other.isWritten
      ? [other.before, (other.checkedKeys ?? Infinity) > checkedKeys ? other.after : undefined]
      : [other.replaced];
  return around.others
    .flatMap(({ claims }) => claims.filter((other) => other.table === table))
    .flatMap(versionsWithKey)
    .some((version) => sharesKey(key, after, version));
}

/** Takes the unique keys of the version that has just been written, one by one. False if it must wait for one. */
function checkKeys(own: Transaction, around: Surroundings): boolean {
  const claim = uncheckedClaim(own);
  if (claim?.checkedKeys === undefined) return true;
  const { table, after = {} } = claim;
  const added = versions(
    own.claims.filter((other) => other !== claim),
    table,
    'after',
  );
  const removed = versions(own.claims, table, 'before');
  for (const key of around.keys[table]?.slice(claim.checkedKeys) ?? []) {
    if (isKeyContended(claim, around)) return false;
    const [first] = key;
    const candidates = rowsWhere(
      around.tables[table],
      (row) => first === undefined || isSame(row[first], after[first]),
    );
    if (merged(candidates, removed, added).some((row) => sharesKey(key, after, row)))
      reject(isUnserializable(own) ? 'serialization-failure' : 'duplicate-key');
    claim.checkedKeys++;
  }
  claim.checkedKeys = undefined;
  return true;
}
