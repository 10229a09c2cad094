/** The work and the writes of one run, from which a look-ahead tells idle time and clean-ups. */
import type { Observed } from '../conditions.ts';
import type { RealNode } from '../node/machine.ts';
import type { Output } from '../node/protocol.ts';
import { classifyData, isWork } from '../node/roles.ts';
import { bareName } from '../postgres/sql-text.ts';
import { KeyOrigins, matches } from './key-origins.ts';
import { WriteDigest } from './write-digest.ts';
import { type Purge, redisWrites, type StoreMark, sqlWritesOf, type Write } from './writes.ts';

/** A write that has made a property false or true. */
export interface Change {
  readonly text: string;
  /** `hides`: it deletes nothing, but the property's query returns fewer rows. */
  readonly removal?: 'deletes' | 'hides';
  /** The call sites of its deletions, expiries and overwrites. */
  readonly purges?: readonly string[] | undefined;
  /** The same without the origins of Redis keys, which a fault may change. */
  readonly families?: readonly string[];
}

export class ChangeLog {
  /** When a store was last written, or a program or model got a request, which may be a write. */
  changedAtMs = Number.NEGATIVE_INFINITY;
  readonly digest = new WriteDigest();
  #work = new Map<string, number>();
  /** By query: the write after which its rows last changed. The clock needs none. */
  readonly #causes = new Map<string, Write | undefined>();
  /** By query: the tables that it reads. */
  readonly #tables = new Map<string, readonly string[]>();
  /** By query: the number of its rows. */
  readonly #sizes = new Map<string, number>();
  /** By Redis node. */
  readonly #origins = new Map<string, KeyOrigins>();
  #lastCall: Change | undefined;
  readonly #purges = new Map<string, Purge>();

  record({ name, kind }: RealNode, nowMs: number, output: Output): void {
    const { actions, writes = [], changes = [], sqlWrites = [], reads = {} } = output;
    for (const [query, tables] of Object.entries(reads))
      this.#tables.set(query, kind === 'redis' ? tables : tables.map(bareName));
    if (kind === 'redis' && !this.#origins.has(name))
      this.#origins.set(name, new KeyOrigins(Object.values(reads).flat()));
    const marks: (StoreMark & { readonly name: string })[] = [];
    for (const action of actions) {
      if (action.type === 'mark' && (kind === 'postgres' || kind === 'redis'))
        marks.push({ ...(action.data as StoreMark), name: action.name });
      if (action.type === 'call') {
        this.#lastCall = { text: `${name}: ${action.operation}` };
        this.digest.addCall(JSON.stringify([name, action.operation, action.input]));
      }
      if (action.type === 'work' && action.file?.isWrite) this.changedAtMs = nowMs;
      if (action.type !== 'write') continue;
      const message = classifyData(action.label, action.data);
      if (isWork(message)) this.#work.set(`${name} ${action.label}`, nowMs);
      if (message.role === 'request' && ['http', 'other'].includes(message.protocol))
        this.changedAtMs = nowMs;
    }
    if (writes.length > 0) this.changedAtMs = nowMs;
    // The keys of Redis have ids, so they are no kinds of work.
    for (const table of writes) this.#work.set(`${name} ${kind === 'redis' ? '' : table}`, nowMs);
    if (writes.length === 0 && !marks.some((mark) => ['rows', 'expired'].includes(mark.name)))
      return;
    for (const { statement, parameters } of sqlWrites)
      this.digest.add(JSON.stringify([name, statement, parameters]));
    for (const { command, keys, arguments: words } of marks)
      if (keys?.some((key) => writes.includes(key)))
        this.digest.add(JSON.stringify([name, command, words]));
    const origins = this.#origins.get(name);
    const all = origins ? redisWrites(name, marks, changes, origins) : sqlWritesOf(name, sqlWrites);
    origins?.record(marks, changes);
    for (const purge of all.flatMap(({ purges }) => purges))
      this.#purges.set(purge.ofKey?.text ?? purge.text, purge);
    for (const { condition = '', rows = [] } of marks.filter((mark) => mark.name === 'rows')) {
      const cause = causeAmong(all, this.#tables.get(condition) ?? []);
      const [purge] = cause?.purges ?? [];
      if (kind === 'postgres' && purge && rows.length < (this.#sizes.get(condition) ?? 0))
        this.#purges.set(purge.text, { ...purge, hides: true });
      this.#causes.set(condition, cause);
      this.#sizes.set(condition, rows.length);
    }
  }

  /** A deletion or expiry that was the last change of one of these queries. */
  lastPurgeOf(queries: readonly string[]): string | undefined {
    return queries.map((query) => this.#causes.get(query)).find((cause) => cause?.deletes)?.text;
  }

  /** The deletions, expiries and overwrites since the last call. */
  takePurges(): readonly Purge[] {
    const purges = [...this.#purges.values()];
    this.#purges.clear();
    return purges;
  }

  /** The kinds of work since the last call, each with its last time. */
  takeWork(): ReadonlyMap<string, number> {
    const work = this.#work;
    this.#work = new Map();
    return work;
  }

  /** The write by which a step has changed what a condition with these queries reads. */
  between(before: Observed, after: Observed, queries: readonly string[]): Change | undefined {
    const changed = queries.filter((name) => before.rows[name] !== after.rows[name]);
    const removals = changed.filter((name) => this.#changeOf(name, before, after)?.removal);
    const targetOf = (name: string) => this.#causes.get(name)?.target;
    // As within one query, a write to another table outweighs a removal.
    const query =
      changed.find((name) => targetOf(name) && !removals.map(targetOf).includes(targetOf(name))) ??
      removals[0] ??
      changed[0];
    if (query === undefined) return before === after ? this.#lastCall : undefined;
    return this.#changeOf(query, before, after);
  }

  #changeOf(query: string, before: Observed, after: Observed): Change | undefined {
    const write = this.#causes.get(query);
    const hasFewerRows = (after.rows[query]?.length ?? 0) < (before.rows[query]?.length ?? 0);
    if (write === undefined)
      return hasFewerRows ? { text: 'rows expire by the clock', removal: 'hides' } : undefined;
    const removal = write.deletes ? 'deletes' : hasFewerRows ? 'hides' : undefined;
    return {
      text: write.text,
      purges: write.purges.map(({ text }) => text),
      families: write.purges.map(({ text, ofKey }) => ofKey?.family ?? text),
      ...(removal && { removal }),
    };
  }
}

/** A worker may delete its job in the transaction that does the work, which is no clean-up. */
function causeAmong(writes: readonly Write[], tables: readonly string[]): Write | undefined {
  const read = writes.filter(({ target }) => tables.some((table) => matches(table, target)));
  const deletions = (read.length > 0 ? read : writes).filter(({ deletes }) => deletes);
  const cause = read.findLast(({ deletes }) => !deletes) ?? deletions[0] ?? writes.at(-1);
  return cause?.deletes ? { ...cause, purges: deletions.flatMap(({ purges }) => purges) } : cause;
}
