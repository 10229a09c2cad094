/** Describes the difference between two values, for error messages. */
import { formatValue } from './fields.ts';

let isComparing = false;

/** The `toJSON` of a large immutable object, for which {@link serialize} writes only a digest. */
export const comparedByDigest = <T>(digestOf: (value: T) => string): PropertyDescriptor => ({
  value(this: T) {
    return isComparing ? `data with the digest ${digestOf(this)}` : this;
  },
});

/** Serialises a value as JSON. A Map or Set, which simulated runs allow in a context, is written as its entries. */
export function serialize(value: unknown): string | undefined {
  const isObject = typeof value === 'object' && value !== null;
  const hasEntries = isObject && Object.values(value).some(isCollection);
  const wasComparing = isComparing;
  isComparing = true;
  try {
    return JSON.stringify(value, hasEntries ? collectionReplacer : undefined);
  } catch {
    // A cyclic value cannot be serialised, so it is not compared. The model checker rejects such values.
    return undefined;
  } finally {
    isComparing = wasComparing;
  }
}

function isCollection(value: unknown): value is Iterable<unknown> {
  return value instanceof Map || value instanceof Set;
}

function collectionReplacer(_: string, value: unknown): unknown {
  return isCollection(value) ? [...value] : value;
}

/** The first difference between two values: `context.charges is 1, then 2`. */
export function describeDifference(
  name: string,
  a: string | undefined,
  b: string | undefined,
): string | undefined {
  return a === b ? undefined : firstDifference(name, parseIfDefined(a), parseIfDefined(b));
}

function parseIfDefined(text: string | undefined): unknown {
  return text === undefined ? undefined : (JSON.parse(text) as unknown);
}

function firstDifference(path: string, a: unknown, b: unknown): string {
  if (typeof a === 'object' && typeof b === 'object' && a !== null && b !== null)
    for (const key of new Set([...Object.keys(a), ...Object.keys(b)])) {
      const [leftChild, rightChild] = [a, b].map(
        (parent) => (parent as Readonly<Record<string, unknown>>)[key],
      );
      if (JSON.stringify(leftChild) !== JSON.stringify(rightChild))
        return firstDifference(
          Array.isArray(a) ? `${path}[${key}]` : `${path}.${key}`,
          leftChild,
          rightChild,
        );
    }
  return `${path} is ${formatValue(a)}, then ${formatValue(b)}`;
}

/** Whether the error comes from an attempt to mutate a frozen object. */
export function isMutationError(error: unknown): boolean {
  return (
    error instanceof Error &&
    // XState wraps the error of a guard in its own error.
    (error instanceof TypeError || error.message.startsWith('Unable to evaluate guard')) &&
    /read[- ]?only|not extensible|Cannot (?:delete|redefine) property/i.test(error.message)
  );
}
