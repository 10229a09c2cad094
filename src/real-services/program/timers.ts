/** Timers in virtual time. */
import { AsyncResource } from 'node:async_hooks';
import timers from 'node:timers';
import timerPromises from 'node:timers/promises';
import { promisify } from 'node:util';
import { current, replace, type Wakeup } from './incarnation.ts';

type Callback = (...args: unknown[]) => void;

/** A pending callback. It keeps the context of AsyncLocalStorage, as Node's own timers do. */
class Pending {
  readonly #resource = new AsyncResource('Timeout');
  readonly #callback: Callback;
  readonly #args: readonly unknown[];
  #hasRef = true;
  isClosed = false;

  constructor(callback: Callback, args: readonly unknown[]) {
    if (typeof callback !== 'function') throw new TypeError('The callback must be a function');
    this.#callback = callback;
    this.#args = args;
  }

  run(): void {
    if (!this.isClosed) this.#resource.runInAsyncScope(this.#callback, this, ...this.#args);
  }

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  close(): this {
    this.isClosed = true;
    return this;
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

/** The timeouts that the program has converted to numbers, by which it may clear them. */
const numbered = new WeakMap<object, Timeout[]>();

export class Timeout extends Pending {
  readonly #delayMs: number;
  readonly #repeats: boolean;
  readonly #owner = current();
  #wakeup: Wakeup | undefined;
  #id: number | undefined;
  /** Whether it would only close a connection that is idle. The pool of `pg` is known by its log message. */
  isKeepAlive: () => boolean;

  constructor(callback: Callback, ms: unknown, args: readonly unknown[] = [], repeats = false) {
    super(callback, args);
    this.#delayMs = Number(ms) >= 1 && Number(ms) < 2 ** 31 ? Math.trunc(Number(ms)) : 1;
    this.#repeats = repeats;
    this.isKeepAlive = () => String(callback).includes('remove idle client');
    this.refresh();
  }

  refresh(): this {
    if (this.#wakeup !== undefined) this.#wakeup.run = undefined;
    if (this.isClosed) return this;
    this.#wakeup = this.#owner.schedule(this.#delayMs, () => {
      if (this.#repeats) this.refresh();
      this.run();
    });
    this.#wakeup.hasRef = () => this.hasRef();
    this.#wakeup.isKeepAlive = () => this.isKeepAlive();
    return this;
  }

  override close(): this {
    return super.close().refresh();
  }

  [Symbol.toPrimitive](): number {
    const timeouts = numbered.get(this.#owner) ?? [];
    numbered.set(this.#owner, timeouts);
    this.#id ??= timeouts.push(this);
    return this.#id;
  }
}

export function immediately(callback: Callback, ...args: unknown[]): Pending {
  const pending = new Pending(callback, args);
  current().immediates.push(() => pending.run());
  return pending;
}

function clear(timer: unknown): void {
  const pending = timer instanceof Pending ? timer : numbered.get(current())?.[Number(timer) - 1];
  pending?.close();
}

interface Abortable {
  readonly signal?: AbortSignal;
}

function promised(
  start: (resolve: () => void) => Pending,
  value: unknown,
  { signal }: Abortable = {},
) {
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      pending.close();
      const error = new Error('The operation was aborted', { cause: signal?.reason });
      reject(Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' }));
    };
    const pending = start(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    });
    if (signal?.aborted) abort();
    else signal?.addEventListener('abort', abort, { once: true });
  });
}

const sleep = (ms: unknown, value?: unknown, options?: Abortable) =>
  promised((resolve) => new Timeout(resolve, ms), value, options);

const yieldOnce = (value?: unknown, options?: Abortable) => promised(immediately, value, options);

export function installTimers(): void {
  const virtual = {
    setTimeout: Object.assign(
      (callback: Callback, ms: unknown, ...args: unknown[]) => new Timeout(callback, ms, args),
      { [promisify.custom]: sleep },
    ),
    setInterval: (callback: Callback, ms: unknown, ...args: unknown[]) =>
      new Timeout(callback, ms, args, true),
    setImmediate: Object.assign(immediately, { [promisify.custom]: yieldOnce }),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  };
  replace(globalThis, virtual);
  replace(timers, virtual);
  replace(timerPromises, {
    setTimeout: sleep,
    setImmediate: yieldOnce,
    async *setInterval(ms: unknown, value: unknown, options?: Abortable) {
      let due = 0;
      let wake = (): void => {};
      const tick = (): void => {
        due++;
        wake();
      };
      const interval = new Timeout(tick, ms, [], true);
      const awaitTick = (resolve: () => void): Pending => {
        wake = resolve;
        return interval;
      };
      try {
        for (; ; due--) {
          if (due === 0 || options?.signal?.aborted) await promised(awaitTick, value, options);
          yield value;
        }
      } finally {
        interval.close();
      }
    },
    scheduler: {
      wait: (ms: unknown, options?: Abortable) => sleep(ms, undefined, options),
      yield: yieldOnce,
    },
  });
  AbortSignal.timeout = (ms) => {
    const controller = new AbortController();
    const reason = 'The operation was aborted due to timeout';
    new Timeout(() => controller.abort(new DOMException(reason, 'TimeoutError')), ms);
    return controller.signal;
  };
}
