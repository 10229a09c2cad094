/** The work and the writes of one run, from which a look-ahead tells idle time and clean-ups. */
import type { Change, Purge } from '../../model/system/opaque-execution.ts';
import type { StoreCall } from '../activity/attempt-log.ts';
import type { Observed } from '../conditions.ts';
import type { RealNode } from '../node/machine.ts';
import type { Input, Output } from '../node/protocol.ts';
import { classifyData, isWork } from '../node/roles.ts';
import { splitStatements } from '../postgres/sql-text.ts';
import { WriteDigest } from './write-digest.ts';

export interface StoreMark extends StoreCall {
  readonly session?: number;
  readonly isEmpty?: boolean;
  readonly parameters?: unknown;
  readonly arguments?: unknown;
  readonly script?: string;
  readonly key?: string;
  readonly condition?: string;
}

interface Write {
  readonly text: string;
  readonly deletes: boolean;
  /** The tables in which it inserts or updates rows, or the keys that it sets. */
  readonly updates?: readonly string[];
  /** Its text without values, if it deletes or is a soft delete. */
  readonly purge?: string | false;
  /** Otherwise, if it sets rows or keys: its text with the values that are no ids or times. */
  readonly overwrite?: string | false;
}

const maxTextLength = 160;
const redisDeletion = /^(DEL|UNLINK|[HX]DEL|[LSZ]REM\w*|[LX]TRIM)$/;
const sqlUpdate = /\b(?:insert\s+into|merge\s+into|update)\s+(?:only\s+)?([\w$."]+)/gi;
/** The column of a range, as of the rows above some age. */
const sqlRange = /(\w*)"?\s*(?<![-<>#@=])[<>](?![<>@])/g;

export class ChangeLog {
  /** When a store was last written, or a program or model got a request, which may be a write. */
  changedAt = Number.NEGATIVE_INFINITY;
  readonly digest = new WriteDigest();
  #work = new Map<string, number>();
  /** The last statements of each SQL session, by node and number, since its last commit. */
  readonly #statements = new Map<string, StoreMark[]>();
  /** By query: the write after which its rows last changed. The clock needs none. */
  readonly #causes = new Map<string, (Write & Pick<Change, 'purges'>) | undefined>();
  /** By query: the tables that it reads. */
  readonly #tables = new Map<string, readonly string[]>();
  #lastCall: Change | undefined;
  readonly #purges = new Map<string, Purge>();

  /** Returns the statements or commands whose writes the step has committed. */
  record({ name, kind }: RealNode, { now }: Input, output: Output): StoreMark[] {
    const { actions, writes = [], reads = {} } = output;
    for (const [query, tables] of Object.entries(reads))
      this.#tables.set(query, kind === 'redis' ? tables : tables.map(bareName));
    const marks: (StoreMark & { readonly name: string })[] = [];
    for (const action of actions) {
      if (action.type === 'mark' && (kind === 'postgres' || kind === 'redis'))
        marks.push({ ...(action.data as StoreMark), name: action.name });
      if (action.type === 'call') {
        this.#lastCall = { text: `${name}: ${action.operation}` };
        this.digest.addCall(JSON.stringify([name, action.operation, action.input]));
      }
      if (action.type === 'work' && action.file?.isWrite) this.changedAt = now;
      if (action.type !== 'write') continue;
      const message = classifyData(action.label, action.data);
      if (isWork(message)) this.#work.set(`${name} ${action.label}`, now);
      if (message.role === 'request' && ['http', 'other'].includes(message.protocol))
        this.changedAt = now;
    }
    if (writes.length > 0) this.changedAt = now;
    // The keys of Redis have ids, so they are no kinds of work.
    for (const table of writes) this.#work.set(`${name} ${kind === 'redis' ? '' : table}`, now);
    const hasCommitted = actions.some(({ type }) => type === 'sync');
    const committed = kind === 'postgres' ? this.#committed(name, marks, hasCommitted) : [];
    if (writes.length === 0 && !marks.some((mark) => ['rows', 'expired'].includes(mark.name)))
      return [];
    const commands = marks.filter(({ keys }) => keys?.some((key) => writes.includes(key)));
    for (const { statement, command, parameters, arguments: words } of [
      ...committed.filter(mayWrite),
      ...commands,
    ]) {
      const [text = '', values] = [statement ?? command, parameters ?? words];
      this.digest.add(JSON.stringify([name, text, values]));
    }
    const all = kind === 'postgres' ? sqlWrites(committed) : redisWrites(marks, writes);
    const purgesOf = (some: readonly Write[]) =>
      some.flatMap(({ purge, overwrite }) => {
        const text = purge ? shortened(purge) : overwrite;
        return text ? { text: `${name}: ${text}`, isOverwrite: !purge } : [];
      });
    for (const purge of purgesOf(all)) this.#purges.set(purge.text, purge);
    for (const { condition = '' } of marks.filter((mark) => mark.name === 'rows')) {
      const write = causeAmong(all, this.#tables.get(condition) ?? []);
      const purges =
        write &&
        purgesOf(write.deletes ? all.filter(({ purge }) => purge) : [write]).map(
          ({ text }) => text,
        );
      this.#causes.set(
        condition,
        write && { ...write, purges, text: `${name}: ${shortened(write.text)}` },
      );
    }
    if (kind === 'postgres') return committed.filter(mayWrite);
    // A script need not declare its keys.
    return marks.filter((mark) => mark.script !== undefined || commands.includes(mark));
  }

  /** Whether one of these queries reads the table or key. */
  isRead(queries: readonly string[], { kind }: RealNode, written: string): boolean {
    const name = kind === 'redis' ? written : bareName(written);
    return queries.some((query) => this.#tables.get(query)?.some((table) => matches(table, name)));
  }

  /** A deletion, expiry or soft delete that was the last change of one of these queries. */
  lastPurgeOf(queries: readonly string[]): string | undefined {
    return queries.map((query) => this.#causes.get(query)).find((cause) => cause?.purge)?.text;
  }

  /** The deletions, expiries and soft deletes since the last call, without their values. */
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
    const query = queries.find((name) => before.rows[name] !== after.rows[name]);
    if (query === undefined) return before === after ? this.#lastCall : undefined;
    const write = this.#causes.get(query);
    const hasFewerRows = (after.rows[query]?.length ?? 0) < (before.rows[query]?.length ?? 0);
    if (write === undefined)
      return hasFewerRows ? { text: 'rows expire by the clock', removal: 'hides' } : undefined;
    const removal = write.deletes ? 'deletes' : hasFewerRows ? 'hides' : undefined;
    return {
      text: write.text,
      purges: write.purges,
      ...(removal && { removal }),
    };
  }

  /** The statements of the transactions that this step has committed. */
  #committed(node: string, marks: readonly StoreMark[], hasCommitted: boolean): StoreMark[] {
    const committed: StoreMark[] = [];
    for (const mark of marks) {
      const { session, statement, result = '', isEmpty } = mark;
      if (statement === undefined) continue;
      const key = `${node} ${session}`;
      const statements = this.#statements.get(key) ?? [];
      this.#statements.set(key, statements);
      if (result === 'COMMIT' && hasCommitted) committed.push(...statements);
      if (['BEGIN', 'COMMIT', 'ROLLBACK'].includes(result)) statements.length = 0;
      else if (!isEmpty) statements.push(mark);
    }
    return committed;
  }
}

/** A worker may delete its job in the transaction that does the work, which is no clean-up. */
function causeAmong(writes: readonly Write[], tables: readonly string[]): Write | undefined {
  const update = writes.findLast(({ updates }) =>
    updates?.some((one) => tables.some((table) => matches(table, one))),
  );
  if (update !== undefined) return { ...update, deletes: false };
  return writes.find(({ deletes }) => deletes) ?? writes.at(-1);
}

/** `*` in the pattern matches any text. */
export function matches(pattern: string, name: string): boolean {
  const parts = pattern.split('*').map((part) => part.replaceAll(/[^\w]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`, 's').test(name);
}

const bareName = (table: string): string => table.replaceAll(/^.*\.|"/g, '').toLowerCase();

const mayWrite = ({ statement = '' }: StoreMark, at: number, all: readonly StoreMark[]): boolean =>
  at === all.length - 1 || splitStatements(statement).some(({ writes }) => writes);

export const shapeOf = (text: string): string =>
  text.replaceAll(/'[^']*'|\$?\b\d+/g, '?').replaceAll(/\?(\s*,\s*\?)+/g, '?');

/** A function can write without saying so, and is then the last statement. */
function sqlWrites(marks: readonly StoreMark[]): Write[] {
  const statements = marks.flatMap(({ statement = '', parameters }) =>
    splitStatements(statement).map((one) => ({ ...one, parameters })),
  );
  const writing = statements.filter(({ writes, verb }) => writes || verb === 'truncate');
  return (writing.length > 0 ? writing : statements.slice(-1)).map(({ text, verb, parameters }) => {
    const deletes = verb === 'truncate' || /\bdelete\s+from\b/i.test(text);
    const shape = shapeOf(text);
    const updates = [...text.matchAll(sqlUpdate)].map(([, table = '']) => bareName(table));
    const overwrite = verb !== 'insert' && withValues(text, parameters);
    return { text, deletes, updates, overwrite, purge: (deletes || isSoftDelete(shape)) && shape };
  });
}

/** An update of a range of rows. One that sets the column of its range renews a lease instead. */
function isSoftDelete(text: string): boolean {
  const [, assignments = '', filter = ''] = /^update\s(.*?)\swhere\s(.*)/is.exec(text) ?? [];
  const assigned = [...assignments.matchAll(/(\w+)"?\s*=/g)].map(([, column]) => column);
  const ranges = [...filter.matchAll(sqlRange)].map(([, column]) => column);
  return ranges.length > 0 && !ranges.some((column) => assigned.includes(column));
}

/** `changed` are the keys that the step has changed. */
function redisWrites(marks: readonly StoreMark[], changed: readonly string[]): Write[] {
  const calls = marks.flatMap(({ command, keys = [], key, arguments: words, script }) => {
    if (key !== undefined)
      return { text: `${key} expires`, keys: [key], deletes: true, overwrite: '' };
    if (command === undefined) return [];
    // A script need not declare its keys, and is sent as text or by its hash.
    const isScript = command.startsWith('EVAL');
    const mayWrite = isScript || keys.some((one) => changed.includes(one));
    const overwrite = mayWrite ? withValues(isScript ? `EVAL ${script}` : command, words) : '';
    return {
      text: [command, ...keys].join(' '),
      keys,
      deletes: redisDeletion.test(command),
      overwrite,
    };
  });
  const deleted = calls.flatMap(({ keys, deletes }) => (deletes ? keys : []));
  return calls.map(({ text, keys, deletes, overwrite }) => ({
    overwrite,
    text,
    deletes,
    updates: keys.filter((key) => changed.includes(key) && !deleted.includes(key)),
    purge: deletes && withoutIds(text),
  }));
}

const withoutIds = (text: string): string =>
  text
    .replaceAll(/[\w-]+/g, (word) => (/\d/.test(word) ? '?' : word))
    .replaceAll(/\?(\W+\?)+/g, '?');

const withValues = (text: string, values: unknown): string =>
  [text, [values ?? []].flat().join(' ')]
    .map((part) => shortened(withoutIds(part)))
    .join(' ')
    .trim();

export function shortened(text: string): string {
  const line = text.replaceAll(/\s+/g, ' ').trim();
  return line.length > maxTextLength ? `${line.slice(0, maxTextLength)}…` : line;
}
