/**
 * Tells the data of a long job from that of heartbeats and retries, which can go on forever. In a cycle, each value
 * occurs about as often as before. So data has advanced if the count of a value has left its earlier range.
 */
import type { Contents } from './node/protocol.ts';

export interface Snapshot {
  /** The wall-clock time. */
  readonly atMs: number;
  /** For each column, key or nested field: how often each value occurs. */
  readonly fields: ReadonlyMap<string, ReadonlyMap<string, number>>;
}

/** Only its name tells the bookkeeping of a retry from a cursor. These are names in lower case, without separators. */
const retryNumber =
  /^((num)?(attempts?|tries|retries|retry)(count|made)?|(retry)?(delay|backoff)(ms|seconds)?)$/;
const retryText = /^((last)?error(message)?|(lock|lease|claim)(e?d)?(by|token|owner))$/;

const timestamp = /^\d{4}-\d\d-\d\d[ T]\d\d:[\d:.]+(Z|[+-][\d:]+)?$/;

export function snapshotOf(contents: Contents, atMs: number): Snapshot {
  const fields = new Map<string, Map<string, number>>();
  function add(field: string, stored: unknown): void {
    const value = parsed(stored);
    if (Array.isArray(value)) for (const item of value) add(field, item);
    else if (typeof value === 'object' && value !== null)
      for (const [name, item] of Object.entries(value)) add(`${field}.${name}`, item);
    else {
      const [counts, text] = [fields.get(field) ?? new Map<string, number>(), String(value)];
      fields.set(field, counts.set(text, (counts.get(text) ?? 0) + 1));
    }
  }
  for (const [name, value] of contents) add(name, value);
  return { atMs, fields };
}

/** JSON in a text, unless a double would round one of its numbers. */
function parsed(value: unknown): unknown {
  if (typeof value !== 'string' || !/^[[{]/.test(value) || /\d{16}/.test(value)) return value;
  try {
    return JSON.parse(value);
  } catch {
    return value;
  }
}

/** `earlier` is in the order of time. */
export function advancingField(earlier: readonly Snapshot[], last: Snapshot): string | undefined {
  const fields = new Set([last, ...earlier].flatMap(({ fields }) => [...fields.keys()]));
  return [...fields].find((field) => hasAdvanced(field, earlier, last));
}

function hasAdvanced(field: string, earlier: readonly Snapshot[], last: Snapshot): boolean {
  const countsIn = ({ fields }: Snapshot) => fields.get(field) ?? new Map<string, number>();
  const [before, now] = [earlier.map(countsIn), countsIn(last)];
  /** -1 below the earlier range, 1 above it, and 0 within it. */
  const trendOf = (count: (counts: typeof now) => number): number => {
    const range = before.map(count);
    return Number(count(now) > Math.max(...range)) - Number(count(now) < Math.min(...range));
  };
  if (trendOf((counts) => [...counts.values()].reduce((sum, count) => sum + count, 0)) !== 0)
    return true;
  return [...(before[0]?.keys() ?? []), ...now.keys()].some((value) => {
    const trend = trendOf((counts) => counts.get(value) ?? 0);
    // Even in bookkeeping, the loss of a lasting value shows that the work has reached another item.
    if (trend <= 0) return trend < 0;
    return !isBookkeeping(field, value) && !followsClock(value, field, earlier, last);
  });
}

/** A part of a key that has a digit is an id, as in `attempts:7`. */
function isBookkeeping(field: string, value: string): boolean {
  const name = field.split(/[.:]/).findLast((part) => !/\d/.test(part)) ?? '';
  const pattern = Number.isNaN(Number(value)) ? retryText : retryNumber;
  return pattern.test(name.replaceAll(/[_-]/g, '').toLowerCase());
}

/** A heartbeat or a backoff stays near the clock, and a lease keeps its lead on it. A cursor does neither. */
function followsClock(
  value: string,
  field: string,
  earlier: readonly Snapshot[],
  last: Snapshot,
): boolean {
  const { atMs, fields } = earlier.at(-1) as Snapshot;
  const [leadMs, elapsedMs] = [timeOf(value) - last.atMs, last.atMs - atMs];
  if (Math.abs(leadMs) <= elapsedMs) return true;
  const hasSameLead = (old: string) => Math.abs(timeOf(old) - atMs - leadMs) <= elapsedMs / 4;
  return leadMs > 0 && [...(fields.get(field)?.keys() ?? [])].some(hasSameLead);
}

/** NaN if it is no time. A number is in seconds, or in a unit that is a power of 1,000 smaller. */
function timeOf(value: string): number {
  const [isTimestamp, zone] = timestamp.exec(value) ?? [];
  if (isTimestamp) return Date.parse(value.replace(' ', 'T') + (zone ? '' : 'Z'));
  const number = Number(value);
  return number >= 1e8 ? number / 1000 ** Math.round(Math.log10(number) / 3 - 4) : Number.NaN;
}
