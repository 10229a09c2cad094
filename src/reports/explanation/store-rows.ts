/** The rows for SQL statements and Redis commands. Those on the data of the violated property rank first. */
import { type ApplicationEntry, oneLine, type SqlMark } from '../story/application-trace.ts';
import { commandText, type RedisMark } from '../story/redis-marks.ts';
import { clip, type Draft, delayMs, ranks, sentenceOf } from './row-drafts.ts';

export class Statements {
  readonly #tables: RegExp;
  /** The sessions whose transaction has touched one of the tables. */
  readonly #relatedSessions = new Set<string>();
  readonly #emptyCounts = new Map<string, number>();

  constructor(tables: RegExp) {
    this.#tables = tables;
  }

  rowOf(mark: SqlMark, { transit }: ApplicationEntry, atMs: number): Draft | undefined {
    const { client, statement, parameters = [], result } = mark;
    const key = `${client} ${mark.session}`;
    // A query may go on to other statements, and ROLLBACK TO ends no transaction.
    const endsTransaction = /^(commit|rollback)\b(?!.*(;|\bto\b))/is.test(statement);
    const isRelated = endsTransaction
      ? this.#relatedSessions.delete(key)
      : this.#tables.test(statement);
    if (isRelated && !endsTransaction && !mark.isEmpty) this.#relatedSessions.add(key);
    const lateMs = transit?.protocol === 'sql' ? transit.ms : mark.commitMs;
    const isLate = lateMs > delayMs;
    const isRoutine =
      mark.isImplicit || /^begin\b[^;]*$/i.test(statement) || (endsTransaction && !isRelated);
    if (isRoutine && !isLate && !mark.isError) return undefined;
    const text = statement.replaceAll(/\$(\d+)/g, (name, number) => {
      const value = parameters[number - 1];
      return value === undefined ? name : value === null ? 'null' : `'${clip(value, 12)}'`;
    });
    // A poll that finds nothing is shown at most twice.
    const emptyCount = mark.isEmpty ? (this.#emptyCounts.get(text) ?? 0) + 1 : 0;
    if (mark.isEmpty) this.#emptyCounts.set(text, emptyCount);
    if (emptyCount > 2 && !isLate) return undefined;
    const outcome =
      /^[A-Z]+$/.test(result) && text.toUpperCase().startsWith(result)
        ? ''
        : ` → ${clip(oneLine(result), 40)}`;
    const sentence = sentenceOf(
      `${client} #${mark.session}: `,
      text,
      outcome + (isLate ? ` (${Math.round(lateMs)} ms late)` : ''),
    );
    const isWrite = /^\s*(insert|update|delete|with)/i.test(text);
    const rank =
      mark.isError || (isLate && isRelated)
        ? ranks.error
        : isRelated
          ? ranks.related
          : isWrite || mark.isWaiting
            ? ranks.write
            : ranks.other;
    return { sentence, rank, ...(isLate && { sinceMs: atMs - lateMs }) };
  }
}

export class Commands {
  readonly #keys: RegExp;
  readonly #idleCounts = new Map<string, number>();

  /** Every wildcard counts as `*`, which is close enough for a ranking. */
  constructor(patterns: readonly string[]) {
    const sources = patterns.map((pattern) => pattern.replaceAll(/\[.*?\]|[^\w:-]/g, '.*'));
    this.#keys = new RegExp(`^(${sources.join('|')})$`);
  }

  rowOf(mark: RedisMark, { transit }: ApplicationEntry, atMs: number): Draft | undefined {
    const { client, session, keys, changed, result, script } = mark;
    const lateMs = transit?.protocol === 'redis' ? transit.ms : 0;
    const isLate = lateMs > delayMs;
    // A poll that changes nothing is shown at most twice.
    const poll = `${client} ${script ?? mark.command} ${keys} ${result}`;
    const idleCount = changed.length === 0 ? (this.#idleCounts.get(poll) ?? 0) + 1 : 0;
    if (changed.length === 0) this.#idleCounts.set(poll, idleCount);
    if (mark.command === 'MULTI' || (idleCount > 2 && !isLate)) return undefined;
    const isRelated = [...(script === undefined ? keys : []), ...changed].some((key) =>
      this.#keys.test(key),
    );
    const sentence = sentenceOf(
      `${client} #${session}: `,
      commandText(mark),
      ` → ${clip(oneLine(result), 20)}${isLate ? ` (${Math.round(lateMs)} ms late)` : ''}`,
    );
    // Libraries answer NOSCRIPT by sending the script.
    const isFailure = mark.isError && !result.startsWith('NOSCRIPT');
    const rank =
      isFailure || (isLate && isRelated)
        ? ranks.error
        : isRelated
          ? ranks.related
          : changed.length > 0
            ? ranks.write
            : ranks.other;
    return { sentence, rank, ...(isLate && { sinceMs: atMs - lateMs }) };
  }
}
