/** Tells the writes that may advance a long job from heartbeats and retries, which can go on forever. */
import { hash } from 'node:crypto';

/** A long number is a time, unless it is an id. */
const times = /\d{4}-\d\d-\d\d[ T][\d:.]+|\b(?<!id"? ?(=|in ?\() ?'?)\d{10,}(\.\d+)?\b/gi;
const countsRetries = /(attempt|retr[yi]|\btries|failure)\w*"?\s*[=\d]/i;
/** A step that succeeds may also reset the count, save it again, or add nothing to it. */
const firstAttempt = /\b\w+"?\s*=\s*([01]|\(?[\w".]+\s*\+\s*0)\b(?!\s*\+)/g;

/** The columns and fields that differ between the attempts of one step. */
const bookkeeping =
  /attempt|retr[yi]|^tries|fail|error|version|revision|epoch|fenc|^lock|^lease|owner$|delay|backoff|_at$/i;

/** An assignment or a comparison, with the name of its column. */
const equation =
  /\b(\w+)"?\s*=\s*('[^']*'|[^,]*?(?=,|\b(where|and|or|from|limit|returning)\b|$))/gi;

/** Each repetition has a further effect: a counter, a new or removed item, or a batch that is no claim. */
const cumulative = [
  /\b(\w+)"?\s*=\s*\(?[\w".]*\b\1"?\s*[+-]\s*[\d$]+(?![\d:]|\s*\*)/,
  /^\s*(delete\s|insert\s(?!.*\bdo\s+update\b)|update\s(?!.*\breturning\b).*\blimit\b)/is,
  /^([HZ]?(INCR|DECR)|[LR]PUSH|[LRSZ]POP|XADD)/,
];

const accumulates = (text: string): boolean => cumulative.some((pattern) => pattern.test(text));

/** A write that counts attempts is judged without its bookkeeping. */
function effectOf(text: string, values: readonly unknown[]) {
  const bind = (sql: string) => sql.replaceAll(/\$(\d+)/g, (_, at) => String(values[at - 1]));
  const write = [bind(text), ...values].join(' ');
  if (!countsRetries.test(write.replaceAll(firstAttempt, '')))
    return { write, isCumulative: accumulates(text) };
  const isRedisCommand = /^\w+$/.test(text);
  if (isRedisCommand) {
    const rest = values.filter((_, at) => !bookkeeping.test(String(values[at - 1])));
    return { write: [text, ...rest].join(' '), isCumulative: false };
  }
  const rest = text.replaceAll(equation, (part, column) =>
    bookkeeping.test(column) || /\+\s*0[\s)]*$/.test(bind(part)) ? '' : part,
  );
  return { write: bind(rest), isCumulative: accumulates(rest) };
}

export class ProgressLog {
  /** The last such write to the tables or keys of each query. */
  readonly #latest = new Map<string, { readonly text: string; readonly at: number }>();
  readonly #seen = new Set<string>();

  add(text: string, values: unknown, queries: readonly string[], at: number): void {
    if (queries.length === 0) return;
    const { write, isCumulative } = effectOf(text, [values].flat());
    if (isCumulative || this.#isNew(write.replaceAll(times, '')))
      for (const query of queries) this.#latest.set(query, { text, at });
  }

  since(time: number, queries: readonly string[]): string | undefined {
    return queries.flatMap((query) => this.#latest.get(query) ?? []).find(({ at }) => at > time)
      ?.text;
  }

  #isNew(write: string): boolean {
    const { size } = this.#seen;
    return this.#seen.add(hash('sha1', write)).size > size;
  }
}
