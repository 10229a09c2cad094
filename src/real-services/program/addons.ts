/** Native addons. Two password hashes are loaded, because they only compute. No other is, since it could do real I/O. */

import { basename } from 'node:path';
import { replace } from './incarnation.ts';
import { memoised } from './password-hashes.ts';
import { packageOf, placeholderFor } from './placeholders.ts';
import { type AnyFunction, callingBack, promising } from './thread-pool.ts';

type Addon = Record<string, AnyFunction>;

// Rough times on one core of a server: 60 ms for bcrypt's 10 rounds, and for three passes of Argon2 over 64 MiB.
const bcryptMs = (_password: unknown, salt: unknown): number =>
  60 * 2 ** (Number(/^\$\w+\$(\d\d)\$/.exec(String(salt))?.[1] ?? 0) - 10);
const argon2Ms = (...args: unknown[]): number => {
  const options = (args[2] ?? args[0]) as Record<string, number>;
  const { memoryCost = 0, timeCost = 0, m = memoryCost, t = timeCost } = options;
  return (60 * m * t) / (65_536 * 3);
};

const hashes: Readonly<Record<string, (original: AnyFunction) => AnyFunction>> = {
  bcrypt: (original) => callingBack(original, bcryptMs),
  // Before version 0.40, it took a callback.
  argon2:
    (original) =>
    (...args) =>
      (typeof args.at(-1) === 'function' ? callingBack : promising)(original, argon2Ms)(...args),
};

/** Packages that only speed up JavaScript which does the same, and to which their users fall back. */
const accelerators =
  /^(@?(msgpackr|cbor)-extract(\/.*)?|bufferutil|utf-8-validate|cpu-features|ssh2|fsevents)$/;

export function installAddons(): void {
  const { dlopen } = process;
  const loaded = new Map<string, Addon>();
  replace(process, {
    dlopen(module: { exports: unknown }, path: string): void {
      const name = packageOf(path) ?? basename(path);
      if (accelerators.test(name))
        throw Object.assign(new Error(`${name} is not loaded`), { code: 'ERR_DLOPEN_FAILED' });
      const wrap = Object.hasOwn(hashes, name) ? hashes[name] : undefined;
      if (wrap === undefined) {
        module.exports = placeholderFor(name);
        return;
      }
      // A thread can load an addon only once.
      if (!loaded.has(path)) {
        dlopen(module, path);
        const functions = Object.entries(module.exports as Addon);
        loaded.set(
          path,
          Object.fromEntries(functions.map(([key, value]) => [key, wrap(memoised(value))])),
        );
      }
      module.exports = { ...loaded.get(path) };
    },
  });
}
