/**
 * Aliasing. `[a, a]` and `[a, b]` with equal `a` and `b` are equal data, but code can distinguish them by `===`,
 * `includes` and `indexOf`.
 */
import { hasPlainPrototype } from './prototypes.ts';

/**
 * Encodes the aliasing within a value: the positions that refer to an object seen earlier. Equal values with equal
 * aliasing cannot be distinguished by `===`. Empty if there is no aliasing.
 */
export function encodeAliasing(value: unknown): string {
  return hasAliases(value, new Set()) ? aliasPositions(value) : '';
}

/** Whether two equal values have the same aliasing. */
export function haveSameAliasing(a: unknown, b: unknown): boolean {
  return (a === b || compareAliasing(a, b, [], [])) ?? encodeAliasing(a) === encodeAliasing(b);
}

/**
 * The maximum number of objects to compare by linear search, which beats a Map for the few objects of a typical state.
 */
const maxListedObjects = 48;

/**
 * Compares the aliasing of two equal values. `inA` and `inB` list the objects visited so far, pairwise. Undefined if
 * there are too many objects.
 */
function compareAliasing(
  a: unknown,
  b: unknown,
  inA: object[],
  inB: object[],
): boolean | undefined {
  if (!isObject(a) || !isObject(b)) return true;
  const seenIndex = inA.indexOf(a);
  if (seenIndex !== inB.indexOf(b)) return false;
  if (seenIndex >= 0) return true;
  inB.push(b);
  if (inA.push(a) > maxListedObjects) return undefined;
  let isSame: boolean | undefined = true;
  if (Array.isArray(a))
    for (let index = 0; isSame === true && index < a.length; index++)
      isSame = compareAliasing(a[index], (b as readonly unknown[])[index], inA, inB);
  else
    for (const key in a)
      isSame &&= compareAliasing(a[key as keyof object], b[key as keyof object], inA, inB);
  return isSame;
}

/** Whether the value refers to some object twice. `seen` collects the objects visited. */
function hasAliases(value: unknown, seen: Set<object>): boolean {
  if (!isObject(value)) return false;
  if (seen.size === seen.add(value).size) return true;
  if (Array.isArray(value)) {
    for (let index = 0; index < value.length; index++)
      if (hasAliases(value[index], seen)) return true;
    return false;
  }
  for (const key in value)
    if (hasAliases((value as Readonly<Record<string, unknown>>)[key], seen)) return true;
  return false;
}

function aliasPositions(value: unknown): string {
  const firstPositions = new Map<object, number>();
  let position = 0;
  let text = '';
  const visit = (part: unknown): void => {
    if (!isObject(part)) return;
    position++;
    const first = firstPositions.get(part);
    if (first !== undefined) {
      text += `${position}=${first} `;
      return;
    }
    firstPositions.set(part, position);
    for (const child of Object.values(part)) visit(child);
  };
  visit(value);
  return text;
}

/**
 * Copies a message as a network would, so that the receiver shares no nested objects with the sender. A message without
 * nested objects is returned as is. Skipping other unnecessary copies would need a scan of the receiver's state, which
 * gets slower as the run grows.
 */
export function copyForDelivery<T extends object>(value: T): T {
  for (const key in value) if (isObject(value[key])) return deepCopy(value);
  return value;
}

/** Returns a copy if the object has been seen before, and otherwise the value itself. */
export function copyIfAliased<T>(value: T, seen: Set<unknown>): T {
  if (!isObject(value)) return value;
  const result = seen.has(value) ? deepCopy(value) : value;
  seen.add(result);
  return result;
}

/** A deep copy without aliasing. Class instances and cyclic references are not copied. */
export function deepCopy<T>(value: T): T {
  return isObject(value) ? (copyOf(value, []) as T) : value;
}

/** Deep copies that a caller may mutate. Aliasing between the originals is preserved. */
export class MutableCopies {
  readonly #copies = new WeakMap<object, object>();

  of<T>(value: T): T {
    return isObject(value) ? (this.#copy(value) as T) : value;
  }

  #copy(value: object): object {
    const existing = this.#copies.get(value);
    if (existing !== undefined) return existing;
    const copy = shallowCopy(value);
    if (copy === undefined) return value;
    this.#copies.set(value, copy);
    for (const key of Object.keys(value)) copy[key] = this.of(copy[key]);
    return copy;
  }
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** Deep-copies an object. `ancestors` holds the objects that contain it, to detect cycles. */
function copyOf(value: object, ancestors: object[]): object {
  if (ancestors.length > 0 && ancestors.includes(value)) return value;
  const copy = shallowCopy(value);
  if (copy === undefined) return value;
  ancestors.push(value);
  if (Array.isArray(copy))
    for (let index = 0; index < copy.length; index++) {
      const element: unknown = copy[index];
      if (isObject(element)) copy[index] = copyOf(element, ancestors);
    }
  else
    for (const key in copy) {
      const field = copy[key];
      if (isObject(field)) copy[key] = copyOf(field, ancestors);
    }
  ancestors.pop();
  return copy;
}

/** A shallow copy of an array or plain object; undefined for a class instance, such as a Map. */
function shallowCopy(value: object): Record<string, unknown> | undefined {
  // Preserves the holes of an array.
  if (Array.isArray(value)) return value.slice() as unknown as Record<string, unknown>;
  if (Object.getPrototypeOf(value) === null) return Object.assign(Object.create(null), value);
  return hasPlainPrototype(value) ? { ...value } : undefined;
}
