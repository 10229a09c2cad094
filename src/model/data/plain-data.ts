/** Plain data, which contexts, messages, records and observer states must be, and its canonical encoding. */

import { encodeAliasing, haveSameAliasing } from './aliasing.ts';
import { UserError } from './errors.ts';
import { hasPlainPrototype } from './prototypes.ts';

/** Strings, finite numbers, booleans, null, and arrays and plain objects of these. */
export type PlainData =
  | string
  | number
  | boolean
  | null
  | undefined
  | readonly PlainData[]
  | { readonly [key: string]: PlainData };

/**
 * The canonical encoding: two values have the same string exactly if they are equal as plain data. Object keys are
 * sorted, `undefined` differs from an absent key and from an array hole, and -0 is 0. Within {@link withExactKeys}, key
 * order and the sign of zero count too; for object identity see {@link aliasingKey}.
 *
 * Throws a {@link UserError} for a value that is not plain data (a Map, a class instance, a function, NaN), because
 * different values would have the same encoding and their states would be merged.
 */
export function canonical(value: unknown, path = 'value'): string {
  try {
    return encode(value, 0);
  } catch (error) {
    if (!(error instanceof NotPlainError)) throw error;
    const location = error.path.reduceRight((outer, inner) => outer + inner, path);
    // Truncate the path if it reached the depth limit, as it does for cyclic data.
    throw new UserError(
      `${error.path.length < maxDepth ? location : `${location.slice(0, 40)}...`} ${error.message}`,
      { code: 'not-plain-data', cause: error },
    );
  }
}

/**
 * Thrown for a value that is not plain data. The path to the value is collected as the error propagates, so valid data
 * pays nothing for path tracking.
 */
class NotPlainError extends Error {
  /** The path to the offending value, innermost segment first. */
  readonly path: string[] = [];
}

/** Data that nests more deeply is taken to be cyclic. */
const maxDepth = 1000;

function encode(value: unknown, depth: number): string {
  switch (typeof value) {
    case 'string':
      return quoteString(value);
    case 'boolean':
      return value ? 'true' : 'false';
    case 'undefined':
      return 'undefined';
    case 'number':
      if (Number.isFinite(value)) return isExact && Object.is(value, -0) ? '-0' : String(value);
      throw new NotPlainError(`is ${value}, which is not plain data; use a finite number or null`);
    case 'object':
      if (value === null) return 'null';
      if (depth >= maxDepth)
        throw new NotPlainError(
          'is nested too deeply and is probably cyclic; keep references out of contexts, messages and records',
        );
      return Array.isArray(value) ? encodeArray(value, depth + 1) : encodeObject(value, depth + 1);
    case 'bigint':
      throw new NotPlainError(
        'is a bigint, which is not plain data; use a number, or a string for one with more digits',
      );
    default:
      throw new NotPlainError(
        `is a ${typeof value}, which is not plain data; keep functions and symbols out of contexts, messages and records`,
      );
  }
}

function encodeArray(array: readonly unknown[], depth: number): string {
  let text = '[';
  let index = 0;
  try {
    for (; index < array.length; index++) {
      if (index > 0) text += ',';
      // An array hole is encoded as empty text. It must differ from `undefined`, since `forEach` and `Object.keys` skip
      // holes.
      if (array[index] !== undefined || index in array) text += encode(array[index], depth);
    }
  } catch (error) {
    if (error instanceof NotPlainError) error.path.push(`[${index}]`);
    throw error;
  }
  return `${text}]`;
}

function encodeObject(object: object, depth: number): string {
  if (!hasPlainPrototype(object))
    throw new NotPlainError(
      `is a ${object.constructor?.name ?? 'object of a class'}, which is not plain data; use an array or a plain object instead`,
    );
  const keys = isExact ? Object.keys(object) : sortedKeys(object);
  let text = '{';
  let index = 0;
  try {
    for (; index < keys.length; index++) {
      const key = keys[index] as string;
      if (index > 0) text += ',';
      text += `${quoteString(key)}:${encode((object as Record<string, unknown>)[key], depth)}`;
    }
  } catch (error) {
    if (error instanceof NotPlainError) error.path.push(`.${keys[index]}`);
    throw error;
  }
  return `${text}}`;
}

/** Insertion sort for small objects, where it is several times faster than `Array.prototype.sort`. */
function sortedKeys(object: object): readonly string[] {
  const keys = Object.keys(object);
  if (keys.length > 24) return keys.sort();
  for (let next = 1; next < keys.length; next++) {
    const key = keys[next] as string;
    let at = next;
    for (; at > 0 && (keys[at - 1] as string) > key; at--) keys[at] = keys[at - 1] as string;
    keys[at] = key;
  }
  return keys;
}

const quotedStrings = new Map<string, string>();

/** `JSON.stringify` of a string, cached: a model uses the same few keys and names in every state. */
function quoteString(string: string): string {
  let text = quotedStrings.get(string);
  if (text === undefined) {
    text = JSON.stringify(string);
    if (quotedStrings.size >= 10_000) quotedStrings.clear();
    if (string.length <= 64) quotedStrings.set(string, text);
  }
  return text;
}

/** Whether two values have the same canonical encoding, without building it. The second must be plain data. */
export function isEqualData(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a) || Array.isArray(b)) {
    if (!Array.isArray(a) || !Array.isArray(b) || a.length !== b.length) return false;
    for (let index = 0; index < a.length; index++) if (!isEqualAt(a, b, index)) return false;
    return true;
  }
  const keys = Object.keys(a);
  if (!hasPlainPrototype(a) || keys.length !== Object.keys(b).length) return false;
  for (const key of keys) if (!isEqualAt(a, b, key)) return false;
  return true;
}

function isEqualAt(a: object, b: object, key: string | number): boolean {
  const value = (a as Record<string, unknown>)[key];
  if (!isEqualData(value, (b as Record<string, unknown>)[key])) return false;
  // Distinguish an explicit `undefined` from an absent key or an array hole, which also read as undefined.
  return value !== undefined || Object.hasOwn(a, key) === Object.hasOwn(b, key);
}

/** Whether canonical encodings include key order and the sign of zero. */
let isExact = false;

export function hasExactKeys(): boolean {
  return isExact;
}

/** Runs `callback` with canonical encodings that distinguish key orders and the sign of zero. */
export function withExactKeys<T>(callback: () => T): T {
  return withKeyMode(true, callback);
}

/**
 * Runs `callback` with sorted keys, even within {@link withExactKeys}, so that a state's digest does not depend on the
 * caller's encoding mode.
 */
export function withSortedKeys<T>(callback: () => T): T {
  return withKeyMode(false, callback);
}

function withKeyMode<T>(exact: boolean, callback: () => T): T {
  const wasExact = isExact;
  isExact = exact;
  try {
    return callback();
  } finally {
    isExact = wasExact;
  }
}

/**
 * Within {@link withExactKeys}, encodes the positions at which the value refers to one object repeatedly; otherwise
 * empty.
 */
export function aliasingKey(value: unknown): string {
  return isExact ? encodeAliasing(value) : '';
}

/**
 * Returns a getter for a per-object cache of encodings. Within {@link withExactKeys}, the getter returns a separate
 * cache.
 */
export function encodingCache(): () => WeakMap<object, string> {
  const [sorted, exact] = [new WeakMap<object, string>(), new WeakMap<object, string>()];
  return () => (isExact ? exact : sorted);
}

/** Whether two values with the same canonical encoding also agree in key order, the sign of zero and aliasing. */
export function haveSameRepresentation(a: unknown, b: unknown): boolean {
  return haveSameKeyOrder(a, b) && haveSameAliasing(a, b);
}

/** Compares key order and the sign of zero, but not aliasing. */
export function haveSameKeyOrder(a: unknown, b: unknown): boolean {
  if (a === b) return a !== 0 || Object.is(a, b);
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return true;
  if (Array.isArray(a)) {
    for (let index = 0; index < a.length; index++)
      if (!haveSameKeyOrder(a[index], (b as readonly unknown[])[index])) return false;
    return true;
  }
  const keys = Object.keys(a);
  const otherKeys = Object.keys(b);
  for (let index = 0; index < keys.length; index++)
    if (keys[index] !== otherKeys[index]) return false;
  for (const key of keys)
    if (!haveSameKeyOrder((a as Record<string, unknown>)[key], (b as Record<string, unknown>)[key]))
      return false;
  return true;
}

const keyCache = encodingCache();

/** {@link canonical} of an immutable object, computed once for each object. */
export function keyOf(value: object, path?: string): string {
  const cache = keyCache();
  let key = cache.get(value);
  if (key === undefined) {
    key = canonical(value, path);
    cache.set(value, key);
  }
  return key;
}

/** Whether two immutable values are equal. The encoding of each object is cached. */
export function isSameData(a: unknown, b: unknown): boolean {
  return a === b || cachedCanonical(a) === cachedCanonical(b);
}

/** {@link canonical} of an immutable value, computed once for each object. */
export function cachedCanonical(value: unknown): string {
  return typeof value === 'object' && value !== null ? keyOf(value) : canonical(value);
}

/**
 * Deep-freezes the value, skipping objects that are already frozen. `visit` is called with each object before it is
 * frozen.
 */
export function deepFreeze<T>(value: T, visit?: (object: object) => void): T {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  // The bytes of a buffer cannot be frozen.
  if (ArrayBuffer.isView(value)) return value;
  visit?.(value);
  // V8 reads the elements of a frozen array slowly.
  const children = Object.values(value);
  Object.freeze(value);
  for (const child of children) if (typeof child === 'object') deepFreeze(child, visit);
  return value;
}

/**
 * Throws a {@link UserError} for symbol keys and for named fields of arrays. {@link canonical} ignores those, so
 * different values would compare as equal.
 */
export function rejectHiddenFields(value: object): void {
  const [symbol] = Object.getOwnPropertySymbols(value);
  if (symbol !== undefined)
    throw new UserError(
      `it holds an object with the key ${String(symbol)}, which is not plain data; use a string as the key`,
      'not-plain-data',
    );
  if (!Array.isArray(value)) return;
  const field = Object.keys(value).find((key) => !/^\d+$/.test(key));
  if (field !== undefined)
    throw new UserError(
      `it holds a list that also has the field "${field}", which is not plain data; copy the needed fields into an object, such as { text: match[0], index: match.index }`,
      'not-plain-data',
    );
}
