/** Work in Node's thread pool. The real work is done, but a job ends at a moment of virtual time that the seed decides. */
import { AsyncResource } from 'node:async_hooks';
import crypto from 'node:crypto';
import zlib from 'node:zlib';
import { Alea } from '../../simulator/kernel/alea.ts';
import { current, type Incarnation, replace } from './incarnation.ts';

export type AnyFunction = (...args: unknown[]) => unknown;

/** The typical duration of a job in ms, from its arguments. */
export type Cost = (...args: never[]) => number;

const shortJobMs = 0.2;

/** When each of the threads is free. The durations have random numbers of their own, which leaves the program's alone. */
const pools = new WeakMap<Incarnation, { readonly freeAt: number[]; readonly random: Alea }>();

/** A job takes between half and twice its typical time, so that two of them can end in either order. */
function schedule(typicalMs: number, ready: Promise<unknown>, finish: () => void): void {
  const owner = current();
  const { node, env } = owner.settings;
  const pool = pools.get(owner) ?? {
    freeAt: Array<number>(
      Math.min(1024, Math.max(1, Number.parseInt(env.UV_THREADPOOL_SIZE ?? '', 10) || 4)),
    ).fill(0),
    random: new Alea(`thread pool ${node} ${owner.startedAt}`),
  };
  pools.set(owner, pool);
  const thread = pool.freeAt.indexOf(Math.min(...pool.freeAt));
  const durationMs = Math.max(typicalMs || 0, shortJobMs) * 2 ** (2 * pool.random.next() - 1);
  const endsAt = Math.max(owner.now, pool.freeAt[thread] ?? 0) + durationMs;
  pool.freeAt[thread] = endsAt;
  const delayMs = Math.round((endsAt - owner.now) * 1000) / 1000;
  owner.schedule(delayMs, AsyncResource.bind(finish)).ready = ready;
}

/** For a function that is asynchronous if its last argument is a callback. Invalid arguments still throw at once. */
export const callingBack = (original: AnyFunction, cost?: Cost): AnyFunction =>
  function (this: unknown, ...args) {
    if (typeof args.at(-1) !== 'function') return original.apply(this, args);
    const callback = args.pop() as AnyFunction;
    let results: unknown[] = [];
    let onEnd = (): void => {};
    const ready = new Promise<void>((resolve) => {
      onEnd = resolve;
    });
    original.call(this, ...args, (...given: unknown[]) => {
      results = given;
      onEnd();
    });
    schedule(cost?.(...(args as never[])) ?? 0, ready, () => callback(...results));
    return undefined;
  };

export const promising = (original: AnyFunction, cost?: Cost): AnyFunction =>
  function (this: unknown, ...args) {
    const result = Promise.resolve(original.apply(this, args));
    const ready = result.catch(() => {});
    return new Promise((resolve) =>
      schedule(cost?.(...(args as never[])) ?? 0, ready, () => resolve(result)),
    );
  };

// Rough times on one core of a server: 50 ms for scrypt's defaults, and for 200,000 iterations of PBKDF2.
const pbkdf2Ms = (iterations = 0): number => iterations / 4000;
const derivation = (algorithm?: { iterations?: number }): number => pbkdf2Ms(algorithm?.iterations);
const costs: Readonly<Record<string, Cost>> = {
  pbkdf2: (_password: unknown, _salt: unknown, iterations: number) => pbkdf2Ms(iterations),
  scrypt(_password: unknown, _salt: unknown, _length: number, options?: crypto.ScryptOptions) {
    const { cost = 16_384, blockSize = 8, parallelization = 1 } = options ?? {};
    const { N = cost, r = blockSize, p = parallelization } = options ?? {};
    return (50 * N * r * p) / (16_384 * 8);
  },
  deriveBits: derivation,
  deriveKey: derivation,
};

function wrap(owner: object, names: RegExp, wrapper: typeof promising): void {
  for (const name of Object.getOwnPropertyNames(owner).filter((key) => names.test(key))) {
    const original = (owner as Record<string, AnyFunction>)[name] as AnyFunction;
    const wrapped = wrapper(original, costs[name]);
    // A symbol tells `promisify` the names of several results.
    for (const key of Object.getOwnPropertySymbols(original))
      Reflect.set(wrapped, key, Reflect.get(original, key));
    replace(owner, { [name]: wrapped });
  }
}

export function installThreadPool(): void {
  const jobs =
    /^(pbkdf2|scrypt|argon2|hkdf|sign|verify|diffieHellman|(en|de)capsulate|generateKey(Pair)?|(generate|check)Prime)$/;
  wrap(crypto, jobs, callingBack);
  wrap(Object.getPrototypeOf(crypto.subtle), /^(?!constructor$|importKey$)/, promising);
  for (const name of [
    'Gzip',
    'BrotliCompress',
    'BrotliDecompress',
    'ZstdCompress',
    'ZstdDecompress',
  ]) {
    const stream = (zlib as unknown as Record<string, () => Compression>)[`create${name}`]?.();
    if (stream !== undefined) wrapCompression(Object.getPrototypeOf(stream._handle));
    stream?.close();
  }
  installWebAssembly();
}

interface Compression {
  readonly _handle: CompressionHandle;
  close(): void;
}

interface CompressionHandle {
  init: AnyFunction;
  writeSync: AnyFunction;
  onerror: AnyFunction;
}

/** Every asynchronous use of zlib comes down to `write` of a native handle, which calls what `init` was given. */
function wrapCompression(prototype: CompressionHandle): void {
  const { init } = prototype;
  const callbacks = new WeakMap<CompressionHandle, AnyFunction | undefined>();
  replace(prototype, {
    init(this: CompressionHandle, ...args: unknown[]) {
      callbacks.set(this, args.find((arg) => typeof arg === 'function') as AnyFunction);
      return init.apply(this, args);
    },
    write(this: CompressionHandle, ...args: unknown[]) {
      const { onerror } = this;
      let finish = (): unknown => callbacks.get(this)?.call(this);
      this.onerror = (...error) => {
        finish = () => onerror.apply(this, error);
      };
      this.writeSync(...args);
      this.onerror = onerror;
      schedule(0, Promise.resolve(), finish);
    },
  });
}

/** V8 would compile on a thread of its own. The HTTP parser of undici is such a module. */
function installWebAssembly(): void {
  const { WebAssembly: wasm } = globalThis as unknown as {
    WebAssembly: Record<'Module' | 'Instance', new (...args: unknown[]) => object>;
  };
  replace(wasm, {
    compile: async (bytes: unknown) => new wasm.Module(bytes),
    async instantiate(source: unknown, imports: unknown) {
      if (source instanceof wasm.Module) return new wasm.Instance(source, imports);
      const module = new wasm.Module(source);
      return { module, instance: new wasm.Instance(module, imports) };
    },
  });
}
