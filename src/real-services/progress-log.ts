/** Tells the writes that may advance a long job from heartbeats and retries, which can go on forever. */
import { hash } from 'node:crypto';

const times = /\d{4}-\d\d-\d\d[ T][\d:.]+|\b\d{10,}(\.\d+)?\b/g;
const countsRetries = /(attempt|retr[yi]|\btries|failure)\w*"?\s*[=\d]/i;
/** A step that succeeds may also reset the count, save it again, or add nothing to it. */
const firstAttempt = /\b\w+"?\s*=\s*([01]|\(?[\w".]+\s*\+\s*0)\b(?!\s*\+)/g;

/** The id of a row, and each column that gets a whole number or is raised by such a number. */
const idsAndNumbers =
  /\bid"?\s*=\s*\S+|\b\w+"?\s*=\s*(\(?[\w".]+\s*[+-]\s*)?\d+(?=\s*([,);]|where\b|returning\b|$))/gi;

/** What all attempts of one step have in common, unlike their counts, errors and tokens. */
const stepOf = (statement: string): string =>
  (statement.match(idsAndNumbers) ?? [])
    .filter((part) => !countsRetries.test(part) && !/version|delay|backoff/i.test(part))
    .join();

/** Each repetition has a further effect: a counter, a new or removed item, or a batch that is no claim. */
const cumulative = [
  /\b(\w+)"?\s*=\s*\(?[\w".]*\b\1"?\s*[+-]\s*[\d$]+(?![\d:]|\s*\*)/,
  /^\s*(delete\s|insert\s(?!.*\bdo\s+update\b)|update\s(?!.*\breturning\b).*\blimit\b)/is,
  /^([HZ]?(INCR|DECR)|[LR]PUSH|[LRSZ]POP|XADD)/,
];

export class ProgressLog {
  /** The last such write to the tables or keys of each query. */
  readonly #latest = new Map<string, { readonly text: string; readonly at: number }>();
  readonly #seen = new Set<string>();

  add(text: string, values: unknown, queries: readonly string[], at: number): void {
    if (queries.length === 0) return;
    const parameters = [values].flat();
    const bind = (sql: string) =>
      sql.replaceAll(/\$(\d+)/g, (_, at) => String(parameters[at - 1])).replaceAll(times, '');
    const write = [text, values].flat().join(' ').replaceAll(times, '');
    const isAttempt = countsRetries.test(bind(write).replaceAll(firstAttempt, ''));
    const step = isAttempt ? stepOf(bind(text)) : undefined;
    if (cumulative.some((pattern) => pattern.test(step ?? text)) || this.#isNew(step ?? write))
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
