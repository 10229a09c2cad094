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
const lockKey = /^([^.]*:)?(lock|lease)s?(:[^.]*)?$/;

const maxBackoffSpans = 12;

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

/** Its values, and the names of its keys and hash fields. */
export const textsOf = ({ fields }: Snapshot): string[] =>
  [...fields].flatMap(([field, counts]) => [
    field,
    ...[...field.matchAll(/\./g)].flatMap(({ index }) => [
      field.slice(0, index),
      field.slice(index + 1),
    ]),
    ...counts.keys(),
  ]);

/** Whether the field is one of these, or nested in one. */
export const isWithin = (field: string, names: readonly string[]): boolean =>
  names.some((name) => `${field}.`.startsWith(`${name}.`));

/** JSON in a text. A number that a double would round becomes a string. */
function parsed(value: unknown): unknown {
  if (typeof value !== 'string' || !/^[[{]/.test(value)) return value;
  try {
    return JSON.parse(
      value.replaceAll(
        /("[^"\\]*(?:\\.[^"\\]*)*"?)|-?\d[\d.e+-]{15,}/gi,
        (number, text) => text ?? `"${number}"`,
      ),
    );
  } catch {
    return value;
  }
}

/** What later data is compared with. */
export interface Baseline {
  /** From long before the others, so that even a retry with exponential backoff has happened since. */
  readonly origin: Snapshot;
  /** In the order of time. */
  readonly snapshots: readonly Snapshot[];
  /** The length of the period that they sample. */
  readonly spanMs: number;
}

export function advancingFields(baseline: Baseline, later: Snapshot): string[] {
  const fields = new Set(
    [later, ...baseline.snapshots].flatMap(({ fields }) => [...fields.keys()]),
  );
  return [...fields].filter((field) => hasAdvanced(field, baseline, later));
}

export const totalOf = (counts: ReadonlyMap<string, number>): number =>
  [...counts.values()].reduce((sum, count) => sum + count, 0);

function hasAdvanced(field: string, baseline: Baseline, later: Snapshot): boolean {
  const countsIn = ({ fields }: Snapshot) => fields.get(field) ?? new Map<string, number>();
  const [before, now] = [baseline.snapshots.map(countsIn), countsIn(later)];
  /** -1 below the earlier range, 1 above it, and 0 within it. */
  const trendOf = (count: (counts: typeof now) => number): number => {
    const range = before.map(count);
    return Number(count(now) > Math.max(...range)) - Number(count(now) < Math.min(...range));
  };
  if (trendOf(totalOf) !== 0) return true;
  return [...(before[0]?.keys() ?? []), ...now.keys()].some((value) => {
    const trend = trendOf((counts) => counts.get(value) ?? 0);
    if (trend === 0) return false;
    if (trend > 0)
      return (
        !isBookkeeping(field, value) && !followsClock(timeOf(value), later.atMs, field, baseline)
      );
    // Even in bookkeeping, the loss of an old value shows that the work has reached another item.
    if (countsIn(baseline.origin).has(value)) return true;
    return !isBookkeeping(field, value) && Number.isNaN(timeOf(value));
  });
}

/** A part of a key that has a digit is an id, as in `attempts:7`. */
export function isBookkeeping(field: string, value: string): boolean {
  const part = field.split(/[.:]/).findLast((one) => !/\d/.test(one)) ?? '';
  const name = part.replaceAll(/[_-]/g, '').toLowerCase();
  if (!Number.isNaN(Number(value))) return retryNumber.test(name);
  return retryText.test(name) || lockKey.test(field);
}

/** A heartbeat stays near the clock, a lease keeps its lead on it, and a backoff is set when the last has passed. */
function followsClock(
  ms: number,
  nowMs: number,
  field: string,
  { snapshots, spanMs }: Baseline,
): boolean {
  const { atMs, fields } = snapshots.at(-1) as Snapshot;
  const leadMs = ms - nowMs;
  if (!(leadMs > spanMs)) return leadMs >= -spanMs;
  return [...(fields.get(field)?.keys() ?? [])].some((value) => {
    const oldMs = timeOf(value);
    const isBackoff = atMs < oldMs && oldMs <= nowMs && leadMs <= maxBackoffSpans * spanMs;
    return isBackoff || Math.abs(oldMs - atMs - leadMs) <= spanMs / 4;
  });
}

/** NaN if it is no time. A number is in seconds, or in a unit that is a power of 1,000 smaller. */
export function timeOf(value: string): number {
  const [isTimestamp, zone] = timestamp.exec(value) ?? [];
  if (isTimestamp) return Date.parse(value.replace(' ', 'T') + (zone ? '' : 'Z'));
  const number = Number(value);
  return number >= 1e8 ? number / 1000 ** Math.round(Math.log10(number) / 3 - 4) : Number.NaN;
}
