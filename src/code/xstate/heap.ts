/**
 * Checkpoints of objects, restored in place, because production code often mutates its context and states share
 * objects.
 */

type Fields = Record<string, unknown>;

/** Returns a function that restores the object's current contents. */
export function checkpointOf(object: object): () => void {
  if (object instanceof Map || object instanceof Set) {
    const entries = [...object.entries()];
    return () => {
      object.clear();
      for (const [key, value] of entries)
        if (object instanceof Map) object.set(key, value);
        else object.add(key);
    };
  }
  if (object instanceof Date) {
    const time = object.getTime();
    return () => object.setTime(time);
  }
  const fields = object as Fields;
  const keys = Object.keys(object);
  const values = keys.map((key) => fields[key]);
  const length = Array.isArray(object) ? object.length : undefined;
  return () => {
    const now = Object.keys(object);
    const isSame = (key: string, at: number): boolean =>
      now[at] === key && Object.is(fields[key], values[at]);
    if (now.length === keys.length && keys.every(isSame)) return;
    for (const key of now) Reflect.deleteProperty(object, key);
    for (const [at, key] of keys.entries()) Reflect.set(object, key, values[at]);
    if (length !== undefined) Reflect.set(object, 'length', length);
  };
}

const isPlain = (value: object): boolean => Object.getPrototypeOf(value) === Object.prototype;

/** Deep-copies a sample, so that each use gets fresh data. Class instances and frozen objects are not copied. */
export function deepCopy<T>(value: T, copies = new Map<object, unknown>()): T {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  if (copies.has(value)) return copies.get(value) as T;
  if (value instanceof Date) return new Date(value.getTime()) as T;
  if (value instanceof Set) return new Set(deepCopy([...value], copies)) as T;
  if (value instanceof Map) return new Map(deepCopy([...value], copies)) as T;
  if (!Array.isArray(value) && !isPlain(value)) return value;
  const copy = (Array.isArray(value) ? [] : {}) as Fields;
  copies.set(value, copy);
  for (const [key, one] of Object.entries(value)) copy[key] = deepCopy(one, copies);
  return copy as T;
}

export interface LostValue {
  readonly path: string;
  readonly kind: string;
}

/** The values that do not survive a JSON round trip. */
export function lostInJson(value: unknown, path: string): readonly LostValue[] {
  if (typeof value === 'function') return [{ path, kind: 'function' }];
  if (typeof value !== 'object' || value === null) return [];
  if (!Array.isArray(value) && !isPlain(value) && Object.getPrototypeOf(value) !== null)
    return [{ path, kind: value instanceof Error ? 'Error' : value.constructor.name }];
  return Object.entries(value).flatMap(([key, one]) =>
    lostInJson(one, Array.isArray(value) ? `${path}[]` : `${path}.${key}`),
  );
}
