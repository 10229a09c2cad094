/** Compares a copy with the object that it was spread from. */

/** The first field, other than the ignored ones, whose value is not the same in both. */
export function changedField(
  original: object,
  copy: object,
  ignored: readonly string[],
): string | undefined {
  return Object.keys({ ...original, ...copy }).find(
    (field) =>
      !ignored.includes(field) && Reflect.get(original, field) !== Reflect.get(copy, field),
  );
}
