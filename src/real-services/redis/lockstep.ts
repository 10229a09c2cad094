/**
 * The engine of a Redis node. Each simulated connection is a connection to the real server, which never reaches an expiry
 * or a timeout by itself. So the inputs determine the outputs.
 */
import type { StoreDetail } from '../../model/system/opaque-execution.ts';
import type { ExpiryMark, RedisMark } from '../../reports/story/redis-marks.ts';
import type {
  Action,
  Engine,
  Input,
  NodeEvent,
  Output,
  PendingTimer,
  RowChanges,
} from '../node/protocol.ts';
import { nameOf, sessionCommands } from './commands.ts';
import type { Keyspace } from './keyspace.ts';
import { describeCommand, describeReply, readable } from './marks.ts';
import { allValues, KeyQueries, type KeyQuery } from './queries.ts';
import { encode, error, isError, type Reply, textOf } from './resp.ts';
import type { Session } from './session.ts';
import { type Outcome, Sessions } from './sessions.ts';

export interface RedisSettings {
  readonly persistence: 'none' | 'everysec' | 'always';
  readonly queries: readonly KeyQuery[];
  /** Keys then expire only when something arrives, so that none does while the end of a set-up program is awaited. */
  readonly isSetUp?: true;
}

/** The labels of what is sent, each of which hides the earlier ones when they share a segment. */
const labels = ['Redis session', 'Redis message', 'Redis error', 'Redis reply'] as const;
type Label = (typeof labels)[number];

/** What one step has done so far. */
class Step {
  readonly marks: Action[] = [];
  readonly sent = new Map<string, { readonly data: string; readonly label: Label }>();
  readonly accepted: string[] = [];
  readonly closed: string[] = [];
  readonly changes: RowChanges[] = [];
  hasChanged = false;
  /** Only while a run is repeated for its trace. */
  details: StoreDetail[] | undefined;
}

export class Lockstep implements Engine<RedisSettings> {
  readonly #keyspace: Keyspace;
  readonly #sessions: Sessions;
  /** Undefined until the first start of a run. */
  #settings: RedisSettings | undefined;
  #queries = new KeyQueries([]);
  #step = new Step();
  #now = 0;
  /** When the changes so far reach the disk. */
  #syncAt = Infinity;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
    this.#sessions = new Sessions(keyspace);
  }

  async reset(): Promise<void> {
    await this.#sessions.crash();
    await this.#keyspace.reset();
    this.#settings = undefined;
  }

  async keep(): Promise<void> {
    await this.#sessions.crash();
    await this.#keyspace.keep();
  }

  suspects(): readonly string[] {
    return [];
  }

  async step({ now, events, isDetailed }: Input<RedisSettings>): Promise<Output> {
    const step = new Step();
    [this.#now, this.#step] = [now, step];
    step.details = isDetailed && [];
    const start = events.find((event) => event.type === 'start');
    if (start !== undefined) await this.#start(start.settings);
    await this.#passTime();
    for (const event of events) await this.#handle(event);
    await this.#settle();
    const { persistence = 'none', queries = [] } = this.#settings ?? {};
    if (step.hasChanged && persistence !== 'none')
      this.#syncAt = Math.min(this.#syncAt, now + (persistence === 'always' ? 0 : 1000));
    const syncs = this.#syncAt <= now;
    if (syncs) this.#syncAt = Infinity;
    const timers = this.#timers();
    const wakeAt = Math.min(this.#syncAt, ...timers.map(({ dueAt }) => dueAt));
    return {
      actions: [
        ...step.accepted.map((socket): Action => ({ type: 'accept', socket })),
        ...step.marks,
        ...(syncs ? [{ type: 'sync' } as const] : []),
        ...(step.hasChanged || start ? await this.#queries.evaluate(this.#keyspace.control) : []),
        ...[...step.sent].map(([socket, sent]): Action => ({ type: 'write', socket, ...sent })),
        ...step.closed.map((socket): Action => ({ type: 'close', socket })),
      ],
      wakeAt: wakeAt === Infinity ? null : wakeAt,
      timers,
      writes: [...new Set(step.changes.map(({ name }) => name))],
      ...(step.changes.length > 0 && { changes: step.changes }),
      ...(step.details && { details: step.details }),
      ...(start && { reads: Object.fromEntries(queries.map(readsOf)) }),
    };
  }

  /**
   * After a crash, the node continues from its last `sync`. The first start is one, so that a restart can be told from it.
   */
  async #start(settings: RedisSettings): Promise<void> {
    const isRestart = this.#settings !== undefined;
    const losesData = isRestart && settings.persistence === 'none';
    await this.#sessions.crash();
    await this.#keyspace.restart(losesData, this.#now);
    if (losesData) this.#mark('log', "restarted without its keys (persistence: 'none')");
    this.#settings = settings;
    this.#queries = new KeyQueries(settings.queries);
    this.#syncAt = isRestart ? Infinity : this.#now;
    if (this.#step.details) await this.#inspect(undefined);
  }

  /** Notes the keys after a mark, or after the start. */
  async #inspect(action: Action | undefined): Promise<void> {
    const values = await allValues(this.#keyspace.control);
    const mark = action?.type === 'mark' ? action.data : undefined;
    this.#step.details?.push({ mark, isWhole: true, ...(values && { values }) });
  }

  async #passTime(): Promise<void> {
    const expired = await this.#keyspace.expire(this.#now);
    for (const { key, fields, ms } of expired) {
      const part = fields.length > 0 && { fields: fields.map((field) => readable(field)) };
      this.#mark('expired', { key: readable(key), ...part, ms } satisfies ExpiryMark);
    }
    if (expired.length > 0) await this.#follow();
    for (const session of this.#sessions.open.values())
      if (session.blocked && session.blocked.dueAt <= this.#now)
        await this.#report(await this.#sessions.timeOut(session), []);
  }

  async #handle(event: NodeEvent<RedisSettings>): Promise<void> {
    if (event.type === 'incoming') {
      this.#step.accepted.push(event.socket);
      return this.#sessions.accept(event.socket, event.peer);
    }
    const session = 'socket' in event ? this.#sessions.open.get(event.socket) : undefined;
    if (session === undefined) return;
    if (event.type !== 'data') session.hasEnded = true;
    else for (const command of session.reader.read(event.data)) session.queue.push(command);
  }

  /** Runs commands, a session at a time, until every session is idle or blocked. */
  async #settle(): Promise<void> {
    for (;;) {
      const session = [...this.#sessions.open.values()].find(
        ({ queue, blocked, hasEnded }) => hasEnded || (queue.length > 0 && !blocked),
      );
      if (session === undefined) return;
      const command = session.blocked ? undefined : session.queue.shift();
      if (command === undefined) await this.#close(session);
      else if (command === null) await this.#reject(session, 'bytes that are no Redis command');
      else await this.#follow(await this.#sessions.execute(session, command, this.#now));
    }
  }

  /** Reports a command, if any, and what it has set off in other sessions. */
  async #follow(outcome?: Outcome): Promise<void> {
    const served = await this.#sessions.served();
    for (const each of outcome === undefined ? served : [outcome, ...served])
      await this.#sessions.stampDeliveries(each, this.#now);
    const { keys, rows, hasChanged } = await this.#keyspace.changes(this.#now);
    this.#step.hasChanged ||= hasChanged;
    for (const change of rows) this.#step.changes.push(change);
    if (outcome !== undefined) await this.#report(outcome, keys);
    if (hasChanged && this.#step.details) await this.#inspect(this.#step.marks.at(-1));
    for (const other of served) await this.#report(other, []);
    for (const session of this.#sessions.open.values())
      this.#send(session, await this.#sessions.messagesFor(session), 'Redis message');
  }

  async #report(outcome: Outcome, changed: readonly string[]): Promise<void> {
    const { session, command, replies, unsupported } = outcome;
    if (unsupported !== undefined) return this.#reject(session, unsupported);
    const isSetUp = sessionCommands.includes(nameOf(command));
    const isQueued = session.transaction !== undefined && textOf(replies[0]) === 'QUEUED';
    for (const part of outcome.parts ?? []) await this.#markCommand(part, []);
    if (!isQueued) await this.#markCommand(outcome, changed);
    const label = isSetUp ? 'Redis session' : replies.some(isError) ? 'Redis error' : 'Redis reply';
    this.#send(session, replies, label);
    if (nameOf(command) === 'quit') await this.#close(session);
  }

  async #markCommand(
    { session, command, script, replies: [reply] }: Outcome,
    changed: readonly string[],
  ): Promise<void> {
    const isSetUp = sessionCommands.includes(nameOf(command));
    const keys = isSetUp ? [] : await this.#keyspace.keysOf(command);
    const description = describeCommand(command, script);
    // A library tries what older servers lack, and a password does not belong in a trace.
    const ending = isSetUp
      ? { arguments: [], result: 'OK', isSetUp }
      : reply === undefined
        ? { result: 'waits', isWaiting: true }
        : describeReply(reply);
    this.#mark('redis', {
      client: session.client,
      session: session.number,
      ...description,
      keys: keys.map(readable),
      changed: changed.map(readable),
      ...ending,
    } satisfies RedisMark);
  }

  #reject(session: Session, facility: string): Promise<void> {
    this.#mark('unsupported', { facility });
    const text = `ERR ${facility.replaceAll(/[\r\n]/g, ' ')} is not simulated`;
    this.#send(session, [error(text)], 'Redis error');
    return this.#close(session);
  }

  #close(session: Session): Promise<void> {
    this.#step.closed.push(session.socket);
    return this.#sessions.release(session);
  }

  #send({ socket }: Session, replies: readonly Reply[], label: Label): void {
    if (replies.length === 0) return;
    const earlier = this.#step.sent.get(socket) ?? { data: '', label };
    this.#step.sent.set(socket, {
      data: earlier.data + replies.map(encode).join(''),
      label: labels.indexOf(label) > labels.indexOf(earlier.label) ? label : earlier.label,
    });
  }

  #mark(name: string, data: unknown): void {
    this.#step.marks.push({ type: 'mark', name, data });
  }

  /** The earliest expiry or timeout of each length. */
  #timers(): PendingTimer[] {
    const blocked = [...this.#sessions.open.values()].flatMap(({ blocked }) => blocked ?? []);
    const expiries = this.#settings?.isSetUp ? [] : this.#keyspace.expiries;
    const earliest = new Map<number, number>();
    for (const { ms, dueAt } of [...expiries, ...blocked])
      if (dueAt < (earliest.get(ms) ?? Infinity)) earliest.set(ms, dueAt);
    return [...earliest].map(([ms, dueAt]) => ({ ms, dueAt })).sort((a, b) => a.ms - b.ms);
  }
}

/** In `reads`, only `*` is special, so the other wildcards become one too. */
const readsOf = ({ name, pattern }: KeyQuery) =>
  [name, [pattern.replaceAll(/\\(.)|\?|\[[^\]]*\]/gs, (_, escaped) => escaped ?? '*')]] as const;
