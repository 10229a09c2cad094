/** Virtual clocks and seeded random numbers. */
import crypto from 'node:crypto';
import { temporalClock, temporalOf } from '../../model/machine/temporal-clock.ts';
import { epochMs } from '../node/epoch.ts';
import { current, replace } from './incarnation.ts';
import { immediately } from './timers.ts';

const wallClock = (): number => Math.floor(epochMs + current().now);
const uptimeMs = (): number => Math.round((current().now - current().startedAt) * 1000) / 1000;
const uptimeNs = (): number => Math.round(uptimeMs() * 1e6);

export function installClocks(): void {
  const RealDate = Date;
  const VirtualDate: DateConstructor = new Proxy(RealDate, {
    // V8 is much slower with a proxy as the new target, and node-cron makes two dates for each second of a jump.
    construct: (target, args, subclass) =>
      Reflect.construct(
        target,
        args.length > 0 ? args : [wallClock()],
        subclass === VirtualDate ? target : subclass,
      ),
    apply: () => new RealDate(wallClock()).toString(),
  });
  replace(RealDate, { now: wallClock });
  replace(RealDate.prototype, { constructor: VirtualDate });
  replace(globalThis, { Date: VirtualDate });
  replace(performance, { now: uptimeMs });
  Object.defineProperty(performance, 'timeOrigin', { get: () => epochMs + current().startedAt });
  const hrtime = ([seconds, nanoseconds] = [0, 0]) => {
    const elapsed = uptimeNs() - seconds * 1e9 - nanoseconds;
    return [Math.floor(elapsed / 1e9), elapsed % 1e9];
  };
  replace(process, {
    uptime: () => uptimeMs() / 1000,
    hrtime: Object.assign(hrtime, { bigint: () => BigInt(uptimeNs()) }),
  });
  installDateFormats();
  installUserTiming();
  const temporal = temporalOf(globalThis);
  if (temporal !== undefined) replace(temporal.Now, temporalClock(temporal, wallClock));
}

/** Without a date, they format the present time. */
function installDateFormats(): void {
  const { prototype } = Intl.DateTimeFormat;
  const { formatToParts } = prototype;
  const format = Object.getOwnPropertyDescriptor(prototype, 'format')?.get;
  Object.defineProperty(prototype, 'format', {
    get() {
      return (date: unknown = wallClock()) => format?.call(this)(date);
    },
  });
  prototype.formatToParts = function (date = wallClock()) {
    return formatToParts.call(this, date);
  };
}

type Interval = { readonly start?: unknown; readonly end?: unknown; readonly duration?: unknown };

/** Node's own marks and measures, with the virtual time wherever they would read the clock. */
function installUserTiming(): void {
  const mark = performance.mark.bind(performance);
  const measure = performance.measure.bind(performance) as (...args: unknown[]) => unknown;
  replace(performance, {
    mark: (name: string, options?: { readonly startTime?: number }) =>
      mark(name, { ...options, startTime: options?.startTime ?? uptimeMs() }),
    measure(name: string, from?: string | Interval, endMark?: string) {
      const interval = typeof from === 'string' ? { start: from } : (from ?? {});
      const { start, end = endMark, duration } = interval;
      const hasEnd = end !== undefined || (start !== undefined && duration !== undefined);
      if (hasEnd) return measure(name, from, endMark);
      return measure(name, { ...interval, duration: undefined, end: uptimeMs() });
    },
  });
}

/** Node keeps them for the life of the thread. */
export function clearUserTiming(): void {
  performance.clearMarks();
  performance.clearMeasures();
}

function fill<T extends ArrayBufferView>(view: T, offset = 0, size?: number): T {
  const bytes = new Uint8Array(
    view.buffer,
    view.byteOffset + offset,
    size ?? view.byteLength - offset,
  );
  const { random } = current();
  for (let index = 0; index < bytes.length; index++) bytes[index] = random.next() * 256;
  return view;
}

const randomUUID = (): string =>
  fill(Buffer.alloc(16))
    .toString('hex')
    .replace(/(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-8$4-');

function randomUUIDv7(): string {
  const time = wallClock().toString(16).padStart(12, '0');
  return `${time.slice(0, 8)}-${time.slice(8)}-7${randomUUID().slice(15)}`;
}

/** Gives a function the optional callback of its original. */
const withCallback =
  <TArguments extends unknown[]>(compute: (...args: TArguments) => unknown) =>
  (...args: unknown[]): unknown => {
    const callback = typeof args.at(-1) === 'function' ? (args.pop() as () => void) : undefined;
    const result = compute(...(args as TArguments));
    return callback === undefined ? result : void immediately(callback, null, result);
  };

export function installRandomNumbers(): void {
  replace(Math, { random: () => current().random.next() });
  replace(Object.getPrototypeOf(globalThis.crypto), {
    getRandomValues: (view: ArrayBufferView) => fill(view),
    randomUUID,
  });
  replace(crypto, {
    randomUUID,
    ...('randomUUIDv7' in crypto && { randomUUIDv7 }),
    randomFillSync: fill,
    randomFill: withCallback(fill),
    randomBytes: withCallback((size: number) => fill(Buffer.alloc(size))),
    randomInt: withCallback((first: number, second?: number) => {
      const [min, max] = second === undefined ? [0, first] : [first, second];
      return min + Math.floor(current().random.next() * (max - min));
    }),
  });
}
