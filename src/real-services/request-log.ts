/** The requests that one node has served. A job that changes no data still shows its progress in their new values. */

import { hash } from 'node:crypto';
import { addChange, type Changes, kindOf } from './background.ts';
import { isBookkeeping, snapshotOf, timeOf } from './data-progress.ts';
import { type StoreMark, shapeOf, shortened } from './journal/change-log.ts';
import { bodyOf, type Exchange } from './journal/http-exchanges.ts';
import type { Output } from './node/protocol.ts';
import { splitStatements } from './postgres/sql-text.ts';
import { statementArguments } from './statement-arguments.ts';

interface Request {
  /** Its route, or its statement or command without the values. */
  readonly name: string;
  readonly request: unknown;
  readonly response?: unknown;
  readonly isRedisWrite?: true;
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
  /** They are parsed only if work seems stuck, or to measure background jobs. */
  readonly #entries: (readonly [at: number, parse: () => Request | undefined])[] = [];
  /** By session: when it last declared a cursor that outlives its transaction. */
  readonly #heldSince = new Map<number | undefined, number>();

  recordExchange(at: number, { route, status, reportsError, request, response }: Exchange): void {
    if (healthCheck.test(route)) return;
    const body = bodyOrHash(response);
    const parse = () => ({ name: route, request: contentsOf(request), response: body });
    this.#entries.push([at, status >= 400 || reportsError ? () => failed(parse()) : parse]);
  }

  recordStore(
    at: number,
    { actions, writes = [], transactionMs = 0, hasFetched }: Output,
    committed: readonly StoreMark[],
  ): void {
    for (const mark of committed) this.#entries.push([at, () => writeOf(mark)]);
    if (writes.length > 0) return;
    const marks = actions.flatMap((action) =>
      action.type === 'mark' && ['sql', 'redis'].includes(action.name)
        ? (action.data as StoreMark)
        : [],
    );
    if (hasFetched) marks.push({ statement: 'fetch from a cursor' });
    for (const mark of marks) {
      if (mark.isError) this.#entries.push([at, () => failed(writeOf(mark))]);
      if (mark.isError || mark.isWaiting) continue;
      const { statement = '', session } = mark;
      if (/\bwith\s+hold\b/i.test(statement)) this.#heldSince.set(session, at);
      const heldMs = /^\s*fetch/i.test(statement) ? at - (this.#heldSince.get(session) ?? at) : 0;
      const position =
        !mark.isEmpty && Math.max(transactionMs, heldMs) > longTransactionMs
          ? this.#entries.length
          : undefined;
      this.#entries.push([at, () => (mark.command ? commandOf(mark) : queryOf(mark, position))]);
    }
  }

  /**
   * By name of request: the fields that had a value for the first time in this period. An argument of a Redis
   * write counts only if it was stored long before, as the name of an item is, and a token or expiry is not.
   */
  newValues(
    from: number,
    until: number,
    epochMs: number,
    wasStored: (text: string) => boolean,
  ): Changes {
    const changes: Changes = new Map();
    const seen = new Set<string>();
    const isNew = (...parts: unknown[]) => seen.size < seen.add(parts.join('\0')).size;
    let newNames = 0;
    for (const [at, parse] of this.#entries) {
      const parsed = at <= until && parse();
      if (!parsed) continue;
      const { name, request, response, isRedisWrite } = parsed;
      const inputs = valuesOf('request', request);
      // Jobs that share a route differ in the words of their requests.
      const words = new Set(
        inputs.map(([, value]) => (isNew('word', name, kindOf(value)) ? '?' : kindOf(value))),
      );
      const fresh = [...inputs, ...valuesOf('response', response)].filter(([field, value]) => {
        const lead = Math.round((timeOf(value) - epochMs - at) / leadPrecisionMs);
        if (!isNew('value', name, field, value) || isBookkeeping(field, value)) return false;
        if (isRedisWrite && !wasStored(value)) return false;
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

/** A job may skip each item that is rejected, such as a duplicate. The error tells nothing about its position. */
const failed = ({ name, request }: Request): Request => ({ name: `failed ${name}`, request });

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

const wordsOf = (mark: StoreMark): object => ({ ...[mark.arguments].flat() });

const writeOf = (mark: StoreMark): Request =>
  mark.command
    ? { name: mark.command, request: wordsOf(mark), isRedisWrite: true }
    : { name: shapeOf(mark.statement ?? ''), request: statementArguments(mark, mark.isError) };

/** In a script, a blocking read or an attempt to lock, only the keys count, since a poll may have a new token or timeout. */
function commandOf(mark: StoreMark): Request {
  const { command = '', keys } = mark;
  return {
    name: command,
    request: /^(EVAL|FCALL|B[LRZ]|M?SET)/.test(command) ? keys : wordsOf(mark),
  };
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
  const isOpaque = isRead
    ? opaqueRead.test(statement)
    : !idempotentUpdate.test(
        name.replace(/\sreturning\s.*/is, '').replaceAll(/\bin\s*\(\?\)/gi, '= ?'),
      );
  return {
    name,
    request: statementArguments(mark, position !== undefined),
    response:
      position === undefined
        ? undefined
        : isOpaque
          ? position
          : /\bfrom\b/i.test(statement) && result,
  };
}
