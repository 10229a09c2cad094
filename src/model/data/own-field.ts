/** Looks up a name that the user has chosen, which can be that of an inherited property, such as `constructor`. */
export function ownField<T>(record: Readonly<Record<string, T>>, name: string): T | undefined {
  return Object.hasOwn(record, name) ? record[name] : undefined;
}
