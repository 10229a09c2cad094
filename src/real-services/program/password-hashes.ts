/** Remembers password hashes. They are slow by design, and the runs of a search ask for the same ones. */
import crypto from 'node:crypto';
import { serialize } from 'node:v8';
import { replace } from './incarnation.ts';
import type { AnyFunction } from './thread-pool.ts';

const maxResults = 10_000;
const hook = 'counterpoint.bcrypt';

/** The result has its own memory, as that of a hash has. */
const copy = (value: unknown): unknown =>
  Buffer.isBuffer(value) ? Buffer.from(new Uint8Array(value).buffer) : value;

/** An instance of a class, such as a KeyObject, may hide its content. */
const isData = (value: unknown): boolean =>
  typeof value !== 'object' || value === null
    ? typeof value !== 'function' && typeof value !== 'symbol'
    : ArrayBuffer.isView(value) ||
      (Object.getPrototypeOf(value) === Object.prototype && Object.values(value).every(isData));

/** For a pure function. Errors are not kept. A known result comes at once, so the thread pool must wrap an asynchronous one. */
export function memoised(original: AnyFunction): AnyFunction {
  const results = new Map<string, { readonly value: unknown; readonly noError: unknown }>();
  return (...all) => {
    const callback = typeof all.at(-1) === 'function' ? (all.at(-1) as AnyFunction) : undefined;
    const args = callback ? all.slice(0, -1) : all;
    if (!args.every(isData)) return original(...all);
    const key = serialize([all.length, args]).toString('latin1');
    const keep = (value: unknown, noError?: unknown): unknown => {
      if (results.size === maxResults) results.clear();
      results.set(key, { value: copy(value), noError });
      return value;
    };
    const known = results.get(key);
    if (known) return callback ? callback(known.noError, copy(known.value)) : copy(known.value);
    if (callback !== undefined)
      return original(...args, (error: unknown, value: unknown) =>
        callback(error, error ? value : keep(value, error)),
      );
    const result = original(...args);
    return result instanceof Promise ? result.then(keep) : keep(result);
  };
}

/** Call it before the thread pool is installed. */
export function installPasswordHashes(): void {
  for (const name of ['pbkdf2', 'pbkdf2Sync', 'scrypt', 'scryptSync'] as const)
    replace(crypto, { [name]: memoised(crypto[name] as AnyFunction) });
  // Each start evaluates bcryptjs anew, and so brings another function for the same results.
  let compute: () => unknown;
  const resultOf = memoised(() => compute());
  Object.defineProperty(globalThis, Symbol.for(hook), {
    value(key: string, given: () => unknown) {
      compute = given;
      return resultOf(key);
    },
  });
}

/** The core of bcryptjs 2 and 3. It yields after 100 ms and before its result, so in virtual time exactly once. */
const bcryptCore = 'function _crypt(b, salt, rounds, callback, progressCallback) {';

const memoisedCore = `${bcryptCore}
  if (progressCallback || !(rounds >= 4 && rounds <= 31) || salt.length !== 16) return _computeCrypt(...arguments);
  var result = globalThis[Symbol.for('${hook}')]([b, salt, rounds].join(' '), () => _computeCrypt(b, salt, rounds)).slice();
  return callback ? void nextTick(() => callback(null, result)) : result;
} ${bcryptCore.replace('_crypt', '_computeCrypt')}`.replaceAll('\n', '');

/** bcryptjs exports no function that all hashes go through, so its source is changed. Its lines keep their numbers. */
export const withMemoisedBcrypt = (file: string, source: string): string =>
  /node_modules[\\/]bcryptjs[\\/]/.test(file) ? source.replace(bcryptCore, memoisedCore) : source;
