/** Tells the writes that may advance a long job from heartbeats and retries, which can go on forever. */
import { hash } from 'node:crypto';
import type { StoreDetail } from '../model/system/opaque-execution.ts';

/** An SQL statement with its parameters, or a Redis command with its arguments. */
interface StoreWrite {
  readonly text: string;
  readonly values: readonly unknown[];
  /** The first rows of the response, if it names their columns. */
  readonly returned?: StoreDetail['rows'];
}

/** What a write does, apart from the bookkeeping of its attempts. */
interface Effect {
  readonly identity: string;
  readonly isCumulative: boolean;
}

const distanceUnitMs = 10_000;

/** A long number may be a time, unless it is an id. */
const times = /\d{4}-\d\d-\d\d[ T][\d:.]+|\b(?<!id"? ?(=|in ?\() ?'?)\d{10,}(\.\d+)?\b/gi;
const countsRetries = /(attempt|retr[yi]|\btries|failure)\w*"?\s*[=\d]/i;
/** A step that succeeds may also reset the count, save it again, or add nothing to it. */
const firstAttempt = /\b\w+"?\s*=\s*([01]|\(?[\w".]+\s*\+\s*0)\b(?!\s*\+)/g;

/** The columns and fields that differ between the attempts of one step. */
const bookkeeping =
  /attempt|retr[yi]|^tries|fail|error|version|revision|epoch|fenc|^lock|^lease|owner$|delay|backoff/i;

/** An assignment or a comparison, with the name of its column. */
const equation =
  /\b(\w+)"?\s*=\s*('[^']*'|[^,]*?(?=,|\b(where|and|or|from|limit|returning)\b|$))/gi;

/** Each repetition has a further effect: a counter, or a new or removed item. */
const cumulative = [
  /\b(\w+)"?\s*=\s*\(?[\w".]*\b\1"?\s*[+-]\s*[\d$]+(?![\d:]|\s*\*)/,
  /^\s*(delete\s|insert\s(?!.*\bdo\s+update\b))/is,
  /\bdelete\s+from\s+([\w."]+)\s(?!.*\binsert\s+into\s+\1[\s(])/is,
  /^([HZ]?(INCR|DECR)|[LR]PUSH|[LRSZ]POP|XADD)/,
];

/** A function, a procedure, or a value from a query. The text does not show what they write. */
const opaque = [
  /^\s*(call|select(\s+\*\s+from)?)\s+(?!pg_|count\()[\w."]+\(/i,
  /\bset\s((?!\b(where|from)\b).)*\bselect\b/is,
];

/** An update with a query. Only the ids that it returns tell whether its rows are the same as before. */
const picksRows = /^(?=.*\bset\s).*\bselect\b/is;

const attemptsKey = /(^|:)(attempts|retries|tries)$/i;

const accumulates = (text: string): boolean => cumulative.some((pattern) => pattern.test(text));

const isRetry = (write: string): boolean => countsRetries.test(write.replaceAll(firstAttempt, ''));

function redisEffect({ text, values }: StoreWrite): Effect {
  const [key, ...words] = values;
  if (attemptsKey.test(String(key)) && /^H?(SET|INCR)/.test(text))
    return { identity: `${key} ${text.startsWith('H') && words[0]}`, isCumulative: false };
  const rest = isRetry(words.join(' '))
    ? words.filter((_, at) => !bookkeeping.test(String(words[at - 1])))
    : words;
  return {
    identity: [text, key, ...rest].join(' '),
    isCumulative: rest.length === words.length && accumulates(text),
  };
}

function sqlEffect({ text, values, returned = [] }: StoreWrite): Effect {
  const bind = (sql: string) => sql.replaceAll(/\$(\d+)/g, (_, at) => String(values[at - 1]));
  const whole = [bind(text), ...values].join(' ');
  const rest = isRetry(whole) ? withoutBookkeeping(text, bind) : text;
  const identity = rest === text ? whole : bind(rest);
  const isCumulative = accumulates(rest) || opaque.some((pattern) => pattern.test(text));
  if (isCumulative || !picksRows.test(text)) return { identity, isCumulative };
  const columns = returned.flat().filter(([name]) => !bookkeeping.test(name));
  const showsRows = columns.some(([name]) => name === 'id');
  return { identity: `${identity} ${columns.join()}`, isCumulative: !showsRows };
}

/** A column that is only compared may be part of a key, so it stays. */
function withoutBookkeeping(text: string, bind: (sql: string) => string): string {
  const assignments = text.match(/\bset\b.*?(?=\bwhere\b|$)/gis)?.join() ?? '';
  const assigned = Array.from(assignments.matchAll(equation), ([, column]) => column);
  return text.replaceAll(equation, (part, column) => {
    if (!assigned.includes(column)) return part;
    // A time may be a cursor, but the delay that is added to one is a backoff.
    if (/_at$/i.test(column)) return bind(part).match(times)?.join() ?? '';
    return bookkeeping.test(column) || /\+\s*0[\s)]*$/.test(bind(part)) ? '' : part;
  });
}

/** A number is in seconds, or in a unit that is a power of 1,000 smaller. */
const millisecondsOf = (time: string): number =>
  time.includes('-')
    ? Date.parse(`${time.replace(' ', 'T')}Z`)
    : Number(time) / 1000 ** Math.floor(Math.log10(Number(time)) / 3 - 4);

export class ProgressLog {
  /** The last such write to the tables or keys of each query. */
  readonly #latest = new Map<string, { readonly text: string; readonly at: number }>();
  readonly #seen = new Set<string>();

  add(write: StoreWrite, queries: readonly string[], at: number): void {
    if (queries.length === 0) return;
    const { text } = write;
    const { identity, isCumulative } = /^\w+$/.test(text) ? redisEffect(write) : sqlEffect(write);
    if (isCumulative || this.#hasNewValue(identity, at))
      for (const query of queries) this.#latest.set(query, { text, at });
  }

  since(time: number, queries: readonly string[]): string | undefined {
    return queries.flatMap((query) => this.#latest.get(query) ?? []).find(({ at }) => at > time)
      ?.text;
  }

  /** The time of a heartbeat or a lease keeps its distance from the clock. A cursor or a long id does not. */
  #hasNewValue(identity: string, at: number): boolean {
    const cursors = (identity.match(times) ?? []).filter(
      (time) =>
        this.#isNew(`time ${time}`) &&
        this.#isNew(`distance ${Math.round((millisecondsOf(time) - at) / distanceUnitMs)}`),
    );
    return this.#isNew(identity.replaceAll(times, '')) || cursors.length > 0;
  }

  #isNew(value: string): boolean {
    const { size } = this.#seen;
    return this.#seen.add(hash('sha1', value)).size > size;
  }
}
