/** The names of the instances of a process that has one for each key. */

/** Encodes a key as the name of a process instance, which cannot contain a slash. */
export function instanceName(key: string): string {
  return key === '' ? '%' : key.replaceAll('%', '%25').replaceAll('/', '%2F');
}

/** The key of the instance with that name. */
export function keyOfInstance(name: string): string {
  return name === '%' ? '' : name.replaceAll('%2F', '/').replaceAll('%25', '%');
}
