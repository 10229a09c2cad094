/** The requests that one node has served. A job that changes no data still shows its progress in their new values. */

import { hash } from 'node:crypto';
import { addChange, type Changes, kindOf } from './background.ts';
import { bareName, type StoreMark, shapeOf, shortened } from './change-log.ts';
import { isBookkeeping, snapshotOf, timeOf } from './data-progress.ts';
import { bodyOf, type Exchange } from './http-exchanges.ts';
import type { Output } from './node/protocol.ts';
import { splitStatements } from './postgres/sql-text.ts';

interface Request {
  /** Its route, or its statement or command without the values. */
  readonly name: string;
  readonly request: unknown;
  readonly response?: unknown;
  /** The tables or keys that it has written, if it has committed. */
  readonly writes?: readonly string[];
}

const longTransactionMs = 60_000;
/** A time follows the clock if its lead on it is the same, to this precision. */
const leadPrecisionMs = 60_000;
/** Fewer new routes or statements are those of a rare periodic job. More have an id in their names. */
const minNewNames = 10;

const maxParsedLength = 8192;

const healthCheck =
  /^(GET|HEAD) (\S*\/)(health(z|-?check)?|(ready|live)z|readiness|liveness|ping|metrics)(\/(ready|live))?$/;
/** These fields differ in each message. */
const envelope = /\.((request|trace|span|correlation)[_-]?id|nonce|sig(n|nature)?|hmac|uptime)$/i;
/** A cursor, or a function of the application, which may write. */
const opaqueRead =
  /^\s*(fetch|select\s+(\*\s+from\s+)?(?!pg_|(now|version|clock_timestamp)\()[\w."]+\([^)]*\)(\s+as\s+\w+)?[\s;]*$)/i;
/** The shape of a heartbeat, which does nothing new unless it has new values. */
const idempotentUpdate =
  /^\s*update\s+\S+\s+set\s+([\w".]+\s*=\s*(\?|now\(\)|current_timestamp)\s*(,\s*|(where|and)\s+|;?$))+$/i;

export class RequestLog {
  /** They are parsed only if work seems stuck. */
  readonly #entries: (readonly [at: number, parse: () => Request | undefined])[] = [];

  recordExchange(at: number, { route, status, reportsError, request, response }: Exchange): void {
    if (status >= 400 || reportsError || healthCheck.test(route)) return;
    const body = bodyOrHash(response);
    this.#entries.push([at, () => ({ name: route, request: contentsOf(request), response: body })]);
  }

  recordStore(
    at: number,
    { actions, writes = [], transactionMs = 0, fetched }: Output,
    committed: readonly StoreMark[],
  ): void {
    for (const mark of committed) this.#entries.push([at, () => writeOf(mark, writes)]);
    if (writes.length > 0) return;
    const marks = actions.flatMap((action) =>
      action.type === 'mark' && ['sql', 'redis'].includes(action.name)
        ? (action.data as StoreMark)
        : [],
    );
    if (fetched !== undefined) marks.push({ statement: 'fetch from a cursor', result: fetched });
    for (const mark of marks) {
      if (mark.isError || mark.isWaiting) continue;
      const position =
        !mark.isEmpty && transactionMs > longTransactionMs ? this.#entries.length : undefined;
      this.#entries.push([at, () => (mark.command ? commandOf(mark) : queryOf(mark, position))]);
    }
  }

  /**
   * By name of request: the fields that had a value for the first time in this period. A committed write counts only
   * if it leaves its table or key unchanged, since otherwise the stored data tells more.
   */
  newValues(
    from: number,
    until: number,
    epochMs: number,
    isUnchanged: (name: string) => boolean,
  ): Changes {
    const changes: Changes = new Map();
    const seen = new Set<string>();
    const isNew = (...parts: unknown[]) => seen.size < seen.add(parts.join('\0')).size;
    let newNames = 0;
    for (const [at, parse] of this.#entries) {
      const parsed = at <= until && parse();
      if (!parsed || parsed.writes?.some(isUnchanged) === false) continue;
      const { name, request, response } = parsed;
      const inputs = valuesOf('request', request);
      // Jobs that share a route differ in the words of their requests.
      const words = new Set(
        inputs.map(([, value]) => (isNew('word', name, kindOf(value)) ? '?' : kindOf(value))),
      );
      const fresh = [...inputs, ...valuesOf('response', response)].filter(([field, value]) => {
        const lead = Math.round((timeOf(value) - epochMs - at) / leadPrecisionMs);
        if (!isNew('value', name, field, value) || isBookkeeping(field, value)) return false;
        return Number.isNaN(lead) || isNew('lead', name, field, lead);
      });
      const isFirst = isNew('name', name);
      if (at <= from) continue;
      if (isFirst && ++newNames >= minNewNames) addChange(changes, 'requests', 'new names');
      const label = [...words].filter((word) => /[a-z]{2}/i.test(word)).join(' ');
      for (const [field] of isFirst ? [] : fresh)
        addChange(changes, name, `${kindOf(field)} ${shortened(label)}`);
    }
    return changes;
  }
}

function valuesOf(name: string, data: unknown): (readonly [field: string, value: string])[] {
  const { fields } = snapshotOf([[name, data]], 0);
  const isRpcId = (field: string) =>
    field.endsWith('.id') && fields.has(field.replace(/id$/, 'jsonrpc'));
  return [...fields]
    .filter(([field]) => !envelope.test(field) && !isRpcId(field))
    .flatMap(([field, counts]) => [...counts.keys()].map((value) => [field, value] as const));
}

/** A long or compressed body is compared as a whole. */
function bodyOrHash(message: string): string {
  const body = message.length <= maxParsedLength && bodyOf(message);
  return body || hash('sha1', message.slice(message.indexOf('\r\n\r\n')));
}

function contentsOf(request: string): object {
  const [, path, query] = /^\S+ ([^\s?]+)(\S*)/.exec(request) ?? [];
  const fieldsOf = (form = '') => Object.fromEntries(new URLSearchParams(form));
  const body = bodyOrHash(request);
  const isForm = /^content-type:.*urlencoded/im.test(request);
  return { path, query: fieldsOf(query), body: isForm ? fieldsOf(body) : body };
}

/** Without a result, numbers and times are the bounds of a scan, and other ids are the tokens of a poll. */
function argumentsOf(mark: StoreMark): object {
  const { statement = '', parameters = [], arguments: words = [], isEmpty } = mark;
  const literals = [...statement.matchAll(/'([^']*)'|\b\d+/g)].map(([all, text]) => text ?? all);
  const isToken = (text: string) =>
    isEmpty && kindOf(text).includes('?') && Number.isNaN(timeOf(text));
  return {
    ...[words, parameters, literals].flat().map((value) => (isToken(`${value}`) ? '?' : value)),
  };
}

function writeOf(mark: StoreMark, written: readonly string[]): Request | undefined {
  const { statement = '', command, keys = [], script } = mark;
  if (script !== undefined) return undefined;
  const words = statement.toLowerCase().split(/\W+/);
  const writes = written.filter((name) => keys.includes(name) || words.includes(bareName(name)));
  return { name: command ?? shapeOf(statement), request: argumentsOf(mark), writes };
}

/** A script, a blocking read or an attempt to lock that changes nothing is a poll, though its token or timeout may be new. */
function commandOf(mark: StoreMark): Request | undefined {
  const { command = '' } = mark;
  if (/^(EVAL|FCALL|B[LRZ]|[HM]?SET)/.test(command)) return undefined;
  return { name: command, request: argumentsOf(mark) };
}

/** No other session can read what a long transaction does, so each `position` of a write in it is a new value. */
function queryOf(mark: StoreMark, position: number | undefined): Request | undefined {
  const { statement = '', result } = mark;
  const statements = splitStatements(statement).filter(({ control }) => control === undefined);
  const isRead = statements.every(
    ({ verb, writes }) => /^(select|fetch)$/.test(verb) || (verb === 'with' && !writes),
  );
  if (statements.length === 0 || (!isRead && !mark.isEmpty && position === undefined))
    return undefined;
  const name = shapeOf(statement);
  const isOpaque = isRead ? opaqueRead.test(statement) : !idempotentUpdate.test(name);
  // A cursor WITH HOLD outlives its transaction.
  const fetched = statements.some(({ verb }) => verb === 'fetch') && result;
  const readsTable = /\bfrom\b/i.test(statement);
  return {
    name,
    request: argumentsOf(mark),
    response: position === undefined ? fetched : isOpaque ? position : readsTable && result,
  };
}
