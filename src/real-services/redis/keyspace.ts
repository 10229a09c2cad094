/** The data of a Redis node: which keys change, when they expire in virtual time, and the reset before each run. */
import { epochMs } from '../node/epoch.ts';
import type { RowChanges } from '../node/protocol.ts';
import { Connection } from './connection.ts';
import { type OptionsByCommand, uncontrolledOptions } from './options.ts';
import { type Command, fromUtf8, isError, itemsOf, type Reply, textOf } from './resp.ts';
import { type Server, startServer } from './server.ts';
import { expiryOffsetMs } from './shim.ts';

/** Hashes and sorted sets stay lists, whose order is the same in every process. */
const serverSettings = Object.fromEntries(
  ['hash', 'zset'].flatMap((type) =>
    ['entries', 'value'].map((limit) => [`${type}-max-listpack-${limit}`, '1000000000']),
  ),
);

/** A script that runs `body` in each database that has keys, and returns the `rows` that it adds. */
export const inEachDatabase = (body: string): string => `local rows = {}
  for db = 0, 15 do
    redis.call('SELECT', db)
    if redis.call('DBSIZE') > 0 then ${body} end
  end
  return rows`;

const readExpiries = inEachDatabase(`for _, key in ipairs(ARGV) do
  local at = redis.call('PEXPIRETIME', key)
  if at >= 0 then rows[#rows + 1] = { db, key, at } end
  -- A hash gets another encoding with its first field that expires.
  if redis.call('TYPE', key).ok == 'hash' and redis.call('OBJECT', 'ENCODING', key) ~= 'listpack' then
    for _, field in ipairs(redis.call('HKEYS', key)) do
      at = redis.pcall('HPEXPIRETIME', key, 'FIELDS', 1, field)[1] or -1
      if at >= 0 then rows[#rows + 1] = { db, key, at, field } end
    end
  end
end`);

const readSizes = inEachDatabase(`
  local commands = { hash = 'HLEN', list = 'LLEN', set = 'SCARD', zset = 'ZCARD', stream = 'XLEN' }
  for at, key in ipairs(ARGV) do
    rows[at] = (rows[at] or 0) + redis.call(commands[redis.call('TYPE', key).ok] or 'EXISTS', key)
  end`);

/** Deletes a key, or else the given fields of it, and notifies subscribers as the server would. */
const expireScript = `local db, key, flags = unpack(ARGV, 1, 3)
  local function notify(class, event)
    if not string.find(flags, '[A' .. class .. ']') then return end
    if string.find(flags, 'K') then redis.call('PUBLISH', '__keyspace@' .. db .. '__:' .. key, event) end
    if string.find(flags, 'E') then redis.call('PUBLISH', '__keyevent@' .. db .. '__:' .. event, key) end
  end
  redis.call('SELECT', db)
  if redis.call('EXISTS', key) == 0 then return end
  if #ARGV == 3 then redis.call('DEL', key) return notify('x', 'expired') end
  for i = 4, #ARGV do redis.call('HDEL', key, ARGV[i]) end
  notify('h', 'hexpired')
  if redis.call('EXISTS', key) == 0 then notify('g', 'del') end`;

const dumpKeys = inEachDatabase(`for _, key in ipairs(redis.call('KEYS', '*')) do
  rows[#rows + 1] = { db, key, math.max(0, redis.call('PEXPIRETIME', key)), redis.call('DUMP', key) }
end`);

export interface Expiry {
  readonly database: string;
  readonly key: string;
  /** The fields of a hash that expire together; none if the key itself does. */
  readonly fields: string[];
  /** The first time on the node's clock at which the key is gone: Redis keeps it through its last millisecond. */
  readonly dueAt: number;
  /** How long it had to live when it got this expiry. */
  readonly ms: number;
}

export interface Changes {
  readonly keys: readonly string[];
  readonly rows: readonly RowChanges[];
  /** Also true if no key is named, as after FLUSHALL or XACK. */
  readonly hasChanged: boolean;
}

export class Keyspace {
  readonly server: Server;
  /** The connection for the simulator's own commands. */
  readonly control: Connection;
  readonly uncontrolledOptions: OptionsByCommand;
  /** Is told of every changed key. Unlike keyspace notifications, programs cannot see that. */
  readonly #tracker: Connection;
  /** By key, with an element for each database and time at which the key or some of its fields expire. */
  readonly #expiries = new Map<string, Expiry[]>();
  /** The number of elements of each key. */
  readonly #sizes = new Map<string, number>();
  #initial: (readonly string[])[] = [];
  #changeCount = '';

  private constructor(
    server: Server,
    control: Connection,
    tracker: Connection,
    uncontrolled: OptionsByCommand,
  ) {
    this.uncontrolledOptions = uncontrolled;
    this.server = server;
    this.control = control;
    this.#tracker = tracker;
  }

  static async create(): Promise<Keyspace> {
    const server = await startServer(serverSettings);
    const [control, tracker] = [await Connection.open(server), await Connection.open(server)];
    await tracker.call('HELLO', '3');
    await tracker.call('CLIENT', 'TRACKING', 'ON', 'BCAST');
    return new Keyspace(server, control, tracker, await uncontrolledOptions(control));
  }

  get expiries(): Expiry[] {
    return [...this.#expiries.values()].flat();
  }

  /** Makes the present keys those that `reset` restores. */
  async keep(): Promise<void> {
    this.#initial = rowsOf(await this.control.call('EVAL', dumpKeys, '0'));
  }

  reset(): Promise<void> {
    this.#expiries.clear();
    this.#sizes.clear();
    return this.#run([
      ['FLUSHALL', 'SYNC'],
      ...this.#initial.flatMap(([database = '', key = '', at = '', value = '']) => [
        ['SELECT', database],
        ['RESTORE', key, at, value, 'ABSTTL'],
      ]),
    ]);
  }

  /** As a restart does. The programs' settings are lost in any case. */
  async restart(losesData: boolean, now: number): Promise<void> {
    await this.#run([notifyOf(''), ...(losesData ? [['FLUSHALL', 'SYNC']] : [])]);
    await this.changes(now);
  }

  /** The keys among the arguments of a command. The server is asked only where they are not evident. */
  async keysOf(command: Command): Promise<readonly string[]> {
    if (command.length === 1) return [];
    if (/^eval/i.test(command[0] ?? '')) return command.slice(3, 3 + Number(command[2]));
    const [keys] = await this.control.exchange([['COMMAND', 'GETKEYS', ...command]]);
    return itemsOf(keys).map(textOf);
  }

  /** What has changed since the last call. */
  async changes(now: number): Promise<Changes> {
    const replies = await this.#tracker.exchange([['INFO', 'persistence']]);
    const changeCount = /rdb_changes_since_last_save:\d+/.exec(replies.map(textOf).join())?.[0];
    const invalidated = replies.filter(({ type }) => type === '>').map((push) => itemsOf(push)[1]);
    const keys = [...new Set(invalidated.flatMap(itemsOf).map(textOf))].sort();
    const isFlushed = invalidated.some((reply) => reply?.type === '_');
    const hasChanged = invalidated.length > 0 || changeCount !== this.#changeCount;
    this.#changeCount = changeCount ?? '';
    const stale = isFlushed ? [...new Set([...keys, ...this.#sizes.keys()])] : keys;
    if (stale.length === 0) return { keys, rows: [], hasChanged };
    const [expiries, sizes] = await this.control.exchange(
      [readExpiries, readSizes].map((script) => ['EVAL', script, '0', ...stale]),
    );
    this.#noteExpiries(stale, rowsOf(expiries as Reply), now);
    const rows = stale.map((key, at) => this.#resize(key, Number(textOf(itemsOf(sizes)[at]))));
    return { keys, rows: rows.slice(0, keys.length), hasChanged };
  }

  /** Which keyspace notifications the programs have turned on. */
  async eventFlags(): Promise<string> {
    return textOf(itemsOf(await this.control.call('CONFIG', 'GET', notifySetting))[1]);
  }

  /** Deletes the keys and fields that are due, oldest first. */
  async expire(now: number): Promise<readonly Expiry[]> {
    const due = this.expiries
      .filter(({ dueAt }) => dueAt <= now)
      .sort((a, b) => a.dueAt - b.dueAt || (a.key < b.key ? -1 : Number(a.key > b.key)));
    if (due.length === 0) return due;
    const flags = await this.eventFlags();
    await this.#run([
      notifyOf(''),
      ...due.map(({ database, key, fields }) => [
        'EVAL',
        expireScript,
        '0',
        database,
        key,
        flags,
        ...fields,
      ]),
      notifyOf(flags),
    ]);
    return due;
  }

  #resize(key: string, size: number): RowChanges {
    const growth = size - (this.#sizes.get(key) ?? 0);
    this.#sizes.set(key, size);
    const [inserted, deleted] = [Math.max(0, growth), Math.max(0, -growth)];
    return { name: fromUtf8(key), inserted, updated: Number(growth === 0), deleted };
  }

  #noteExpiries(keys: readonly string[], rows: readonly string[][], now: number): void {
    const found = new Map<string, Expiry>();
    for (const [database = '', key = '', at, ...field] of rows) {
      const dueAt = Number(at) - expiryOffsetMs - epochMs + 1;
      const known = this.#expiries.get(key)?.find((expiry) => expiry.dueAt === dueAt);
      const ms = known?.ms ?? dueAt - 1 - Math.floor(now);
      const id = `${database} ${at} ${field.length} ${key}`;
      if (!found.has(id)) found.set(id, { database, key, fields: [], dueAt, ms });
      found.get(id)?.fields.push(...field);
    }
    for (const key of keys) this.#expiries.delete(key);
    for (const expiry of found.values())
      this.#expiries.set(expiry.key, [...(this.#expiries.get(expiry.key) ?? []), expiry]);
  }

  async #run(commands: readonly Command[]): Promise<void> {
    const failure = (await this.control.exchange(commands)).find(isError);
    if (failure !== undefined) throw new Error(`invariant broken: Redis says ${failure.value}`);
  }
}

const notifySetting = 'notify-keyspace-events';
const notifyOf = (flags: string): Command => ['CONFIG', 'SET', notifySetting, flags];

const rowsOf = (reply: Reply): string[][] => itemsOf(reply).map((row) => itemsOf(row).map(textOf));
