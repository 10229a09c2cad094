/** The outcome of the orders of the system `order`: which steps are done, what others see, and how long rows are locked. */
import { type AnySystem, check, type Observer, type Run, type RunOptions } from 'counterpoint';
import { orderIsolation } from 'counterpoint/patterns';

interface Order {
  readonly outcome: string;
  readonly done: Readonly<Record<string, number>>;
}

/** The status of an order: `all done`, `nothing done`, or the services whose step is done. */
export function standOf({ end }: { readonly end: Run['end'] }, call: string): string {
  const { orders } = end.observed as {
    readonly orders: { readonly rows: Readonly<Record<string, Order>> };
  };
  const done = Object.entries(orders.rows[call]?.done ?? {});
  const names = done.filter(([, times]) => times > 0).map(([service]) => service);
  if (names.length === 0) return 'nothing done';
  return names.length === done.length ? 'all done' : `only ${names.join(' and ')} done`;
}

const observer = orderIsolation.observe as Observer<unknown>;
/** Isolation forbids dirty reads and orders that are turned away. This system overlooks the second. */
const dirtyReadsOnly = {
  ...orderIsolation,
  observe: {
    ...observer,
    on: (seen, mark) => (mark.name === 'turned-away' ? seen : observer.on(seen, mark)),
  } satisfies Observer<unknown>,
};

/** The checker's verdicts on "no dirty reads" and on isolation. */
export function isolationOf(coordination: string): readonly string[] {
  return [dirtyReadsOnly, orderIsolation].map(
    (system) => check(system as AnySystem, { parameters: { coordination } }).verdict,
  );
}

/**
 * The longest time for which a service has kept a row locked, up to the end of the run. Two-phase commit locks the row
 * until the order is decided; the other coordination modes only reserve the unit.
 */
export function lockTimes(coordination: string): {
  readonly listener: NonNullable<RunOptions['listener']>;
  readonly longestMs: (endMs: number) => number;
} {
  const lockedAtMs = new Map<string, number>();
  let longest = 0;
  const releaseMarks = new Set(['taken', 'confirmed', 'undone', 'refused', 'sold-out']);
  if (coordination !== '2pc') releaseMarks.add('held');
  const listener: NonNullable<RunOptions['listener']> = {
    effect: (event, _, atUs) => {
      if (event.type !== 'mark') return;
      const { order } = (event.data ?? {}) as { readonly order?: string };
      const row = `${event.process} ${order}`;
      if (event.name === 'locked') lockedAtMs.set(row, lockedAtMs.get(row) ?? atUs / 1000);
      const from = lockedAtMs.get(row);
      if (from === undefined || !releaseMarks.has(event.name)) return;
      longest = Math.max(longest, atUs / 1000 - from);
      lockedAtMs.delete(row);
    },
  };
  return {
    listener,
    longestMs: (endMs) =>
      Math.max(longest, ...[...lockedAtMs.values()].map((from) => endMs - from)),
  };
}
