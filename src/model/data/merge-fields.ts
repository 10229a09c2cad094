/** Object spread for hot paths. */

/**
 * Equivalent to `{ ...base, ...fields }`. In Node 20, an object literal that starts with a spread and then adds a key
 * gets its own hidden class, which makes it five times slower to create and slows down all code that reads it. Starting
 * the literal with any other member avoids this.
 */
export function mergeFields<A extends object, B extends object>(base: A, fields: B): A & B {
  return { __proto__: Object.prototype, ...base, ...fields };
}
