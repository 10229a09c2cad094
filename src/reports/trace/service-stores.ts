/** The steps for SQL statements and Redis commands. Those on the data of the violated property rank first. */

import { type ApplicationEntry, oneLine, type SqlMark } from '../story/application-trace.ts';
import { commandText, type RedisMark } from '../story/redis-marks.ts';
import type { Connection } from './service-connections.ts';
import type { StoreData } from './service-data.ts';
import { jobsText, ofPgBoss, rankOfJobs } from './service-jobs.ts';
import { foldStatement, rowsText } from './service-sql.ts';
import { clip, inParentheses, lateness, maxLength, type Ranked, ranks } from './service-steps.ts';

function callFields(
  call: string,
  given: string,
  isError: boolean | undefined,
  remark: string | undefined,
  short: { readonly call?: string | undefined; readonly result?: string | undefined } = {},
) {
  const result = oneLine(given);
  // The result of `commit` is `COMMIT`.
  const isEcho = /^[A-Z ]+$/.test(result) && call.toUpperCase().startsWith(result);
  const text = `${clip(short.call ?? call, maxLength)}${isEcho ? '' : ` → ${short.result ?? clip(result, maxLength / 2)}`}`;
  return {
    call,
    result,
    isError: isError || undefined,
    remark,
    text: text + inParentheses(remark),
  };
}

/** A `$1` in a quoted text is no parameter. A comment gets an end, since the statement is shown on one line. */
const withValues = (statement: string, parameters: readonly (string | null)[]): string =>
  statement.replaceAll(/--.*|'[^']*'|"[^"]*"|\$(\d+)/g, (text, number) => {
    if (text.startsWith('--')) return `/* ${text.slice(2).trim()} */`;
    const value = parameters[number - 1];
    if (value === undefined) return text;
    return value === null ? 'null' : `'${clip(value, 40).replaceAll("'", "''")}'`;
  });

/** What a mapper sends when it connects. */
const sessionSetUp = /^set (client_|time zone)|\b(pg_type\b|version\(\)|current_schema\(\))/i;

const maxResultLength = 2000;

export class Statements {
  readonly #tables: RegExp;
  /** The connections whose transaction has touched one of the tables. */
  readonly #related = new Set<string | undefined>();
  /** By connection: the start and the writes of its open transaction. */
  readonly #transactions = new Map<string | undefined, Ranked[]>();
  readonly #data: StoreData;
  readonly #usualMs: number;

  constructor(tables: readonly string[], data: StoreData, usualMs: number) {
    [this.#data, this.#usualMs] = [data, usualMs];
    const names = tables.filter((name) => /^\w+$/.test(name));
    this.#tables = new RegExp(`\\b(${names.join('|') || '$^'})\\b`, 'i');
  }

  stepOf(
    mark: SqlMark,
    { transit, statements = [] }: ApplicationEntry,
    { request, ...connection }: Connection,
    holders: readonly string[],
  ): Ranked {
    const { client, statement, parameters = [], isEmpty, isError, isWaiting } = mark;
    // A query may go on to other statements, and ROLLBACK TO ends no transaction.
    const ending = /^(commit|rollback)\b(?!.*(;|\bto\b))/is.exec(statement)?.[1]?.toLowerCase();
    const isRelated = ending ? this.#related.delete(connection.lane) : this.#tables.test(statement);
    if (isRelated && !ending && !isEmpty) this.#related.add(connection.lane);
    const {
      rows = [],
      jobs = [],
      changes,
      reads,
      outdates,
    } = this.#data.take(connection.target ?? '', mark);
    // The statements that a late one frees are not late themselves.
    const lateMs =
      transit?.protocol === 'sql' && mark === statements[0] ? transit.ms : mark.commitMs;
    const remark = lateness(lateMs, this.#usualMs);
    const isLate = remark !== undefined;
    const isBegin = /^(begin|start transaction)\b[^;]*;?$/i.test(statement);
    const isRoutine =
      changes.length === 0 && (mark.isImplicit || isBegin || (ending && !isRelated));
    const named = (length: number): string | undefined =>
      rows.length === 0 || isError
        ? undefined
        : oneLine(rowsText(rows, statement, this.#data.updatedColumns, length)) +
          (/ and \d+ more$/.exec(mark.result)?.[0] ?? '');
    const call = oneLine(withValues(statement, parameters));
    const result =
      holders.length === 0
        ? (named(maxResultLength) ?? mark.result)
        : `${mark.result} of ${holders.join(' and ')}`;
    const isWrite = /^(insert|update|delete|with)/i.test(call) && !isEmpty;
    // The server answers the commit of a failed transaction with ROLLBACK.
    const endKind =
      ending === 'commit' && !isError && result !== 'ROLLBACK' ? 'commit' : 'rollback';
    const rank = (): number => {
      if (isError || (isLate && isRelated)) return ranks.error;
      if (jobs.length > 0) return isRelated ? ranks.related : rankOfJobs(jobs);
      if (isRoutine && !isLate) return ranks.routine;
      if (!isRelated && (sessionSetUp.test(statement) || (ofPgBoss.test(statement) && !isWaiting)))
        return ranks.surplus;
      return isRelated
        ? ranks.related
        : isWrite || isWaiting || changes.length > 0
          ? ranks.write
          : ranks.other;
    };
    const whole = mark.isImplicit ? `${call} (implicit)` : call;
    const transaction = (!isBegin && this.#transactions.get(connection.lane)) || [];
    const hasWritten = changes.length > 0 || transaction.some(({ access }) => access?.isWrite);
    const ranked: Ranked = {
      step: {
        kind: isWaiting ? 'wait' : ending ? endKind : 'call',
        ...connection,
        ...callFields(whole, result, isError, remark, {
          call: foldStatement(whole),
          result: named(maxLength / 2),
        }),
        changes,
        waitsFor: holders.length === 0 ? undefined : holders,
      },
      rank: rank(),
      jobs: jobs.length > 0 ? jobsText(jobs) : undefined,
      lateMs: isLate ? lateMs : undefined,
      request,
      access: {
        client,
        isWrite,
        poll: isEmpty ? call : undefined,
        reading: rows.length > 0 && !isWrite && !isError ? `${call} ${result}` : undefined,
        isCommitted: endKind === 'commit' && hasWritten,
        transaction: ending ? transaction.map(({ step }) => step) : undefined,
        template: statement,
        reads,
        outdates,
      },
    };
    if (ranked.jobs) ranked.step.text += `: ${ranked.jobs}`;
    if (ending) this.#transactions.delete(connection.lane);
    else if (isBegin || (isWrite && !isWaiting && !isError))
      this.#transactions.set(connection.lane, [...transaction, ranked]);
    return ranked;
  }
}

/** Every wildcard counts as `*`, which is close enough for a ranking. */
export function patternOf(patterns: readonly string[]): RegExp {
  const sources = patterns.map((pattern) => pattern.replaceAll(/\[.*?\]|[^\w:-]/g, '.*'));
  return new RegExp(`^(${sources.join('|')})$`);
}

/** The commands whose result is the value of a key, or a part of it. */
const readCommands =
  /^(M?GET|EXISTS|H(M?GET|GETALL|EXISTS|LEN)|L(LEN|RANGE|INDEX)|S(CARD|ISMEMBER|MEMBERS)|Z(CARD|COUNT|SCORE|RANGE\w*))$/;

const memberCommands =
  /^(H(M?GET|EXISTS|M?SET|SETNX|DEL|INCRBY\w*)|S(ISMEMBER|ADD|REM)|Z(SCORE|ADD|REM|INCRBY))$/;

/** How BullMQ notes its version, and wakes a worker. */
const bullSignals = /^(HM?SET bull:.*:meta|BZPOPMIN .*:marker)$/;

/** A script with more keys is taken for that of a library, whose keys tell a reader nothing. */
const maxOwnKeys = 3;

/** The first clause of its comment, and the prefix of its keys, which names a queue. Undefined for a command that is short enough. */
function foldScript(mark: RedisMark): string | undefined {
  const { command, script, keys } = mark;
  const isSentence = script !== undefined && /^[A-Z][a-z]+ /.test(script);
  if (!isSentence || (keys.length <= maxOwnKeys && commandText(mark).length <= maxLength))
    return undefined;
  return `${command} "${oneLine(script).split(/[,.:;](?: |$)| \(| and | by /)[0]}" ${commonPrefixOf(keys)}…`;
}

function commonPrefixOf(keys: readonly string[]): string {
  const [first = [], ...others] = keys.filter(Boolean).map((key) => key.match(/[^:]*:/g) ?? []);
  const end = first.findIndex((part, at) => others.some((other) => other[at] !== part));
  return oneLine(first.slice(0, end < 0 ? undefined : end).join(''));
}

export class Commands {
  /** The keys that a library has last written while it found nothing to do. */
  readonly housekeeping = new Set<string>();
  readonly #keys: RegExp;
  readonly #data: StoreData;
  readonly #usualMs: number;

  constructor(patterns: readonly string[], data: StoreData, usualMs: number) {
    [this.#keys, this.#data, this.#usualMs] = [patternOf(patterns), data, usualMs];
  }

  stepOf(
    mark: RedisMark,
    { transit, commands = [] }: ApplicationEntry,
    { request, ...connection }: Connection,
  ): Ranked {
    const { client, command, keys, changed, result, script } = mark;
    const lateMs =
      transit?.protocol === 'redis' && mark.session === commands[0]?.session ? transit.ms : 0;
    const remark = lateness(lateMs, this.#usualMs);
    const isLate = remark !== undefined;
    const isRelated = [...(script === undefined ? keys : []), ...changed].some((key) =>
      this.#keys.test(key),
    );
    // Libraries answer NOSCRIPT by sending the script.
    const isFailure = mark.isError && !result.startsWith('NOSCRIPT');
    const isWrite = changed.length > 0;
    const {
      changes,
      jobs = [],
      outdates = changed,
    } = this.#data.take(connection.target ?? '', mark);
    const folded = foldScript(mark);
    const isLibrary = folded !== undefined && keys.length > maxOwnKeys;
    const isIdle = isLibrary && result === '[]' && jobs.length === 0;
    for (const key of changed) this.housekeeping[isIdle ? 'add' : 'delete'](key);
    const rank = (): number => {
      if (isFailure || (isLate && isRelated)) return ranks.error;
      if (jobs.length > 0) return isRelated ? ranks.related : rankOfJobs(jobs);
      // Libraries report the failure of a script as a negative number.
      if (isLibrary && /^-\d+$/.test(result)) return ranks.request;
      if (
        !isRelated &&
        (isIdle || (isLibrary && !isWrite) || bullSignals.test(`${command} ${keys}`))
      )
        return ranks.surplus;
      if (command === 'MULTI') return ranks.routine;
      return isRelated ? ranks.related : isWrite ? ranks.write : ranks.other;
    };
    return {
      step: {
        kind: mark.isWaiting ? 'wait' : command === 'EXEC' && isWrite ? 'commit' : 'call',
        ...connection,
        ...callFields(oneLine(commandText(mark)), result, mark.isError, remark, { call: folded }),
        ...(jobs.length > 0 &&
          !mark.isError && {
            text: jobsText(jobs) + inParentheses(remark),
          }),
        changes,
      },
      rank: rank(),
      lateMs: isLate ? lateMs : undefined,
      request,
      access: {
        client,
        isWrite,
        poll: isWrite ? undefined : `${script ?? command} ${keys} ${result}`,
        isCommitted: isWrite,
        template: `${command} ${keys}`,
        reads: readCommands.test(command) ? keys : undefined,
        outdates: /^(P?EXPIRE|PERSIST)/.test(command) ? [] : outdates,
        members: memberCommands.test(command) ? mark.arguments.slice(1) : undefined,
      },
    };
  }
}
