/**
 * Runs real nodes with the time zone and the locale of another computer. A process has one time zone, which each thread
 * caches, so the nodes get other threads, and those run only while the process has that zone.
 */
import { UserError } from '../../model/data/errors.ts';
import { formatValue } from '../../model/data/fields.ts';
import type { RegionalSettings } from '../../model/relation/trace.ts';

/** During a step, `process.env` is a guard. */
const { env } = process;

let adopted: RegionalSettings | undefined;

/** Undefined while the nodes have the settings of this computer. */
export const adoptedSettings = (): RegionalSettings | undefined => adopted;

export const regionalSettings = (): RegionalSettings => adopted ?? settingsOfProcess();

/** Throws a UserError if the settings are invalid, or this thread cannot adopt them. */
export function withRegionalSettings<T>(settings: RegionalSettings, work: () => T): T {
  const { timeZone = '', locale = '' } = settings ?? {};
  const present = regionalSettings();
  const hasZone = canonicalZone(timeZone) === present.timeZone;
  if (hasZone && locale === present.locale) return work();
  if (nameOf(timeZone, locale) === undefined)
    throw new UserError(
      `regionalSettings is ${formatValue(settings)}; it must name a time zone and a locale that Node knows, as in { timeZone: 'UTC', locale: 'en-US' }`,
      'invalid-option',
    );
  const [outer, variable] = [adopted, env.TZ];
  try {
    if (!hasZone) setZone(timeZone);
    adopted = { timeZone: canonicalZone(timeZone), locale };
    return work();
  } finally {
    adopted = outer;
    if (variable === undefined) delete env.TZ;
    else env.TZ = variable;
  }
}

/** Returns a function that gives the value for the present settings, and creates it on first use. */
export function perRegionalSettings<T>(create: () => T): () => T {
  const values = new Map<string, T>();
  return () => {
    const key = adopted === undefined ? '' : `${adopted.timeZone} ${adopted.locale}`;
    if (!values.has(key)) values.set(key, create());
    return values.get(key) as T;
  };
}

function settingsOfProcess(): RegionalSettings {
  const { timeZone, locale } = new Intl.DateTimeFormat().resolvedOptions();
  if (/^[a-z]/i.test(nameOf(timeZone ?? '') ?? '')) return { timeZone, locale };
  // A zone without a name, such as that of `TZ=JST-9`, has a fixed offset.
  const hours = new Date(0).getTimezoneOffset() / 60;
  return { timeZone: canonicalZone(`Etc/GMT${hours < 0 ? '' : '+'}${hours}`), locale };
}

function nameOf(timeZone: string, locale = 'en'): string | undefined {
  try {
    return new Intl.DateTimeFormat(locale, { timeZone }).resolvedOptions().timeZone;
  } catch {
    return undefined;
  }
}

const canonicalZone = (timeZone: string): string => nameOf(timeZone) ?? timeZone;

function setZone(timeZone: string): void {
  env.TZ = canonicalZone(timeZone);
  if (settingsOfProcess().timeZone !== env.TZ)
    throw new UserError(
      `the run needs the time zone ${timeZone}, which a worker thread cannot set; start the process with TZ=${timeZone}, or give Vitest the pool 'forks'`,
      'real-service-failed',
    );
}
