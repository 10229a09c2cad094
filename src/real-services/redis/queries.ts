/** Reads the keys that the user's conditions name, and reports each result that has changed. */
import type { Action } from '../node/protocol.ts';
import type { Connection } from './connection.ts';
import { inEachDatabase } from './keyspace.ts';
import { fromUtf8, itemsOf, type Reply, textOf, toUtf8 } from './resp.ts';
import { expiryOffsetMs } from './shim.ts';

export interface KeyQuery {
  readonly name: string;
  /** As for the command KEYS. */
  readonly pattern: string;
  /** Whether a predicate reads all keys. Otherwise a few are enough to show. */
  readonly needsAllRows: boolean;
}

const keyLimits = { shown: 5, all: 1000 };

const readKeys = inEachDatabase(`local keys = redis.call('KEYS', ARGV[1])
  table.sort(keys)
  for _, key in ipairs(keys) do
    if #rows == tonumber(ARGV[2]) then break end
    local kind = redis.call('TYPE', key).ok
    local value = redis.call(unpack(({
      string = { 'GET', key }, list = { 'LRANGE', key, 0, -1 }, set = { 'SMEMBERS', key }, hash = { 'HGETALL', key },
      zset = { 'ZRANGE', key, 0, -1, 'WITHSCORES' }, stream = { 'XRANGE', key, '-', '+' } })[kind]))
    if kind == 'set' then table.sort(value) end
    rows[#rows + 1] = { key, kind, value, redis.call('PEXPIRETIME', key), db }
  end`);

export class KeyQueries {
  readonly #queries: readonly KeyQuery[];
  readonly #results = new Map<string, string>();

  constructor(queries: readonly KeyQuery[]) {
    this.#queries = queries;
  }

  /** The marks `rows` and `unevaluated`. */
  async evaluate(control: Connection): Promise<Action[]> {
    const marks: Action[] = [];
    for (const { name: condition, pattern, needsAllRows } of this.#queries) {
      const limit = String(needsAllRows ? keyLimits.all + 1 : keyLimits.shown);
      const rows = itemsOf(await control.call('EVAL', readKeys, '0', toUtf8(pattern), limit)).map(
        rowOf,
      );
      const result = JSON.stringify(rows);
      if (result === this.#results.get(condition)) continue;
      this.#results.set(condition, result);
      const reason = `it matches more than ${keyLimits.all} keys`;
      marks.push(
        rows.length > keyLimits.all
          ? { type: 'mark', name: 'unevaluated', data: { condition, reason } }
          : { type: 'mark', name: 'rows', data: { condition, rows } },
      );
    }
    return marks;
  }
}

/** All keys with their values, for a trace. Undefined if they are too many. */
export async function allValues(control: Connection): Promise<[string, unknown][] | undefined> {
  const rows = itemsOf(await control.call('EVAL', readKeys, '0', '*', String(keyLimits.all + 1)));
  if (rows.length > keyLimits.all) return undefined;
  return rows
    .map(rowOf)
    .map(({ key, value, database }) => [database ? `${key} (database ${database})` : key, value]);
}

const stringOf = (reply: Reply | undefined): string => fromUtf8(textOf(reply));

function pairsOf(reply: Reply | undefined): [string, string][] {
  const items = itemsOf(reply).map(stringOf);
  return items.flatMap((item, index) => (index % 2 === 0 ? [[item, items[index + 1] ?? '']] : []));
}

function rowOf(row: Reply) {
  const [key, type, value, expiry, database] = itemsOf(row);
  const expiresAtMs = Number(textOf(expiry)) - expiryOffsetMs;
  return {
    key: stringOf(key),
    value: jsonOf(textOf(type), value),
    ...(expiresAtMs > 0 && { expiresAtMs }),
    ...(textOf(database) !== '0' && { database: Number(textOf(database)) }),
  };
}

function jsonOf(type: string, value: Reply | undefined): unknown {
  switch (type) {
    case 'string':
      return stringOf(value);
    case 'hash':
      return Object.fromEntries(pairsOf(value));
    case 'zset':
      // JSON has no infinity.
      return pairsOf(value).map(([member, score]) => ({
        member,
        score: score.endsWith('inf') ? score : Number(score),
      }));
    case 'stream':
      return itemsOf(value).map((entry) => ({
        id: stringOf(itemsOf(entry)[0]),
        fields: Object.fromEntries(pairsOf(itemsOf(entry)[1])),
      }));
    default:
      return itemsOf(value).map(stringOf);
  }
}
