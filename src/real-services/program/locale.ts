/** Gives this thread another default locale. Node reads the real one only once, when the process starts. */
import { replace } from './incarnation.ts';
import type { AnyFunction } from './thread-pool.ts';

export function installLocale(locale: string): void {
  if (locale === new Intl.DateTimeFormat().resolvedOptions().locale) return;
  // The default also applies if none of the requested locales is supported.
  const completed = (args: unknown[], at: number): unknown[] =>
    Object.assign([...args], { [at]: [...Intl.getCanonicalLocales(args[at] as string), locale] });
  const wrap = (owner: object, name: string, at = 0): void =>
    replace(owner, {
      [name]: new Proxy(Reflect.get(owner, name) as AnyFunction, {
        apply: (target, self, args) => Reflect.apply(target, self, completed(args, at)),
        construct: (target, args, subclass) =>
          Reflect.construct(target, completed(args, at), subclass),
      }),
    });
  for (const name of Object.getOwnPropertyNames(Intl))
    if ('supportedLocalesOf' in Reflect.get(Intl, name)) wrap(Intl, name);
  for (const { prototype } of [BigInt, Date, Number, String])
    for (const name of Object.getOwnPropertyNames(prototype))
      if (name.startsWith('toLocale')) wrap(prototype, name);
  wrap(String.prototype, 'localeCompare', 1);
  installZoneNames();
}

/** A date as a string ends with the name of its zone, in the language of the locale. */
function installZoneNames(): void {
  const format = new Intl.DateTimeFormat(undefined, { timeZoneName: 'long' });
  const zoneOf = (date: Date) =>
    format.formatToParts(date).find(({ type }) => type === 'timeZoneName')?.value;
  for (const name of ['toString', 'toTimeString'] as const) {
    const original = Date.prototype[name];
    replace(Date.prototype, {
      [name](this: Date) {
        return original.call(this).replace(/\(.*\)$/, () => `(${zoneOf(this)})`);
      },
    });
  }
}
