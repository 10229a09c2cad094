/** Copies of the plain data that services and processes exchange, so that no two of them share an object. */
import { canonical, deepFreeze } from '../model/data/plain-data.ts';

/**
 * An immutable copy with sorted keys. A search merges states that differ only in the order of their keys, so that order
 * must not depend on how a state was reached. Throws a `UserError`, which starts with `label`, unless the value is
 * plain data.
 */
export function snapshotOf<T>(value: T, label: string): T {
  canonical(value, label);
  return deepFreeze(copyOf(value));
}

/** A mutable deep copy of plain data, with sorted keys. As in JSON, `undefined` is no field, and `null` in a list. */
export function copyOf<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return (value === 0 ? 0 : value) as T;
  // Plain loops, since a search copies the state of a service for each execution of a request.
  if (Array.isArray(value)) {
    const list: unknown[] = [];
    for (const element of value) list.push(copyOf(element ?? null));
    return list as T;
  }
  const fields = value as Readonly<Record<string, unknown>>;
  const keys = Object.keys(fields);
  if (keys.some((key, at) => at > 0 && key < (keys[at - 1] as string))) keys.sort();
  let copy: Record<string, unknown> = {};
  for (const key of keys) {
    if (fields[key] === undefined) continue;
    // An assignment would go to the inherited property, such as the setter of `__proto__`.
    if (key in Object.prototype) copy = { ...copy, [key]: copyOf(fields[key]) };
    else copy[key] = copyOf(fields[key]);
  }
  return copy as T;
}

export function mapValues<T, U>(
  object: Readonly<Record<string, T>>,
  change: (value: T, key: string) => U,
): Record<string, U> {
  return Object.fromEntries(
    Object.entries(object).map(([key, value]) => [key, change(value, key)]),
  );
}
