/**
 * Strict two-phase locking (Bernstein, Hadzilacos and Goodman 1987, chapter 3): a participant's lock table, as pure
 * functions. Reads take shared locks and writes take exclusive locks, granted in FIFO order.
 */
import type { Address } from '../../../../model/machine/effects.ts';

/** A transaction's locks and writes at a participant, which are enough to finish it after a crash. */
export interface TransactionWork {
  readonly coordinator: Address;
  readonly locks: Readonly<Record<string, LockMode>>;
  /** The buffered writes, which are applied on commit. */
  readonly writes: Readonly<Record<string, number>>;
}

export type LockMode = 'read' | 'write';

/** A transaction that holds locks at this participant. */
export interface OpenTransaction extends TransactionWork {
  readonly prepared: boolean;
  /** Whether the transaction was already open when the `doubt` timer last fired. */
  readonly aged: boolean;
}

/** A lock request that waits in the queue. */
export interface Request {
  readonly coordinator: Address;
  readonly transaction: string;
  readonly row: string;
  readonly mode: LockMode;
  readonly add: number;
}

export interface LockTable {
  /** The committed values; a missing row has the value 0. */
  readonly rows: Readonly<Record<string, number>>;
  readonly open: Readonly<Record<string, OpenTransaction>>;
  /** The waiting lock requests, oldest first. */
  readonly queue: readonly Request[];
}

export const isConflict = (a: LockMode, b: LockMode): boolean => a === 'write' || b === 'write';

/** Whether no other transaction holds a conflicting lock on the row. */
export function isFree({ open }: LockTable, { transaction, row, mode }: Request): boolean {
  return Object.entries(open).every(([holder, { locks }]) => {
    const held = locks[row];
    return holder === transaction || held === undefined || !isConflict(held, mode);
  });
}

/** Grants the lock and executes the access. Returns the new lock table and the value that the transaction sees. */
export function executeAccess(
  table: LockTable,
  request: Request,
): { table: LockTable; value: number } {
  const { transaction, row, mode, add, coordinator } = request;
  const before: OpenTransaction = table.open[transaction] ?? {
    coordinator,
    locks: {},
    writes: {},
    prepared: false,
    aged: false,
  };
  const held = before.locks[row];
  const locks = { ...before.locks, [row]: held === 'write' ? held : mode };
  const value = (before.writes[row] ?? table.rows[row] ?? 0) + add;
  const writes = mode === 'write' ? { ...before.writes, [row]: value } : before.writes;
  const open = { ...table.open, [transaction]: { ...before, locks, writes } };
  return { table: { ...table, open }, value };
}

/** The oldest request that can be granted without overtaking an older conflicting request on its row. */
export function nextToGrant(table: LockTable): Request | undefined {
  return table.queue.find(
    (request, index) =>
      isFree(table, request) &&
      !table.queue
        .slice(0, index)
        .some(({ row, mode }) => row === request.row && isConflict(mode, request.mode)),
  );
}

/** Releases the transaction's locks and removes its queued requests. */
export function releaseLocks({ rows, open, queue }: LockTable, transaction: string): LockTable {
  const { [transaction]: _, ...others } = open;
  return {
    rows,
    open: others,
    queue: queue.filter((request) => request.transaction !== transaction),
  };
}

/** Installs the transaction's writes. */
export function applyWrites(table: LockTable, transaction: string): LockTable {
  return { ...table, rows: { ...table.rows, ...table.open[transaction]?.writes } };
}
