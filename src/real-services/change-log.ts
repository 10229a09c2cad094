/** The work and the writes of one run, from which a look-ahead tells idle time and clean-ups. */
import type { Change } from '../model/system/opaque-execution.ts';
import type { StoreCall } from './attempt-log.ts';
import type { Observed } from './conditions.ts';
import type { RealNode } from './node/machine.ts';
import type { Input, Output } from './node/protocol.ts';
import { classifyData, isWork } from './node/roles.ts';
import { splitStatements } from './postgres/sql-text.ts';

interface StoreMark extends StoreCall {
  readonly session?: number;
  readonly isEmpty?: boolean;
  readonly key?: string;
  readonly condition?: string;
}

interface Write {
  readonly text: string;
  readonly deletes: boolean;
  /** The tables in which it inserts or updates rows. */
  readonly updates?: readonly string[];
}

const maxTextLength = 160;
const redisDeletion = /^(DEL|UNLINK|[HX]DEL|[LSZ]REM\w*|[LX]TRIM)$/;
const sqlUpdate = /\b(?:insert\s+into|merge\s+into|update)\s+(?:only\s+)?([\w$."]+)/gi;
/** A deletion of a range, as of the rows above some age. */
const sqlPurge = /^delete\s.*(?<![-<>#@=])[<>](?![<>@])/is;

export class ChangeLog {
  /** When a store was last written, or a program or model got a request, which may be a write. */
  changedAt = Number.NEGATIVE_INFINITY;
  #work = new Map<string, number>();
  /** The last statements of each SQL session, by node and number, since its last commit. */
  readonly #statements = new Map<string, string[]>();
  /** By query: the write after which its rows last changed. The clock needs none. */
  readonly #causes = new Map<string, (Write & Pick<Change, 'purges'>) | undefined>();
  /** By query: the tables that it reads. */
  readonly #tables = new Map<string, readonly string[]>();
  #lastCall: Change | undefined;
  readonly #purges = new Set<string>();

  record({ name, kind }: RealNode, { now }: Input, output: Output): void {
    const { actions, writes = [], reads = {} } = output;
    for (const [query, tables] of Object.entries(reads))
      this.#tables.set(query, tables.map(bareName));
    const marks: (StoreMark & { readonly name: string })[] = [];
    for (const action of actions) {
      if (action.type === 'mark' && (kind === 'postgres' || kind === 'redis'))
        marks.push({ ...(action.data as StoreMark), name: action.name });
      if (action.type === 'call') this.#lastCall = { text: `${name}: ${action.operation}` };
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
    const purges = committed
      .filter((text) => sqlPurge.test(text))
      .map((text) => `${name}: ${shortened(text.replaceAll(/'[^']*'|\$?\b\d+/g, '?'))}`);
    for (const purge of purges) this.#purges.add(purge);
    const queries = marks.filter((mark) => mark.name === 'rows');
    if (queries.length === 0) return;
    const all = kind === 'postgres' ? sqlWrites(committed) : marks.flatMap(redisWrites);
    for (const { condition = '' } of queries) {
      const write = causeAmong(all, this.#tables.get(condition) ?? []);
      this.#causes.set(
        condition,
        write && { ...write, purges, text: `${name}: ${shortened(write.text)}` },
      );
    }
  }

  /** The deletions of ranges of rows since the last call, without their literals. */
  takePurges(): readonly string[] {
    const purges = [...this.#purges];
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
      purges: write.deletes ? write.purges : [],
      ...(removal && { removal }),
    };
  }

  /** The statements of the transactions that this step has committed. */
  #committed(node: string, marks: readonly StoreMark[], hasCommitted: boolean): string[] {
    const committed: string[] = [];
    for (const { session, statement, result = '', isEmpty } of marks) {
      if (statement === undefined) continue;
      const key = `${node} ${session}`;
      const statements = this.#statements.get(key) ?? [];
      this.#statements.set(key, statements);
      if (result === 'COMMIT' && hasCommitted) committed.push(...statements);
      if (['BEGIN', 'COMMIT', 'ROLLBACK'].includes(result)) statements.length = 0;
      else if (!isEmpty) statements.push(statement);
    }
    return committed;
  }
}

/** A worker may delete its job in the transaction that does the work, which is no clean-up. */
function causeAmong(writes: readonly Write[], tables: readonly string[]): Write | undefined {
  const update = writes.findLast(({ updates }) => updates?.some((one) => tables.includes(one)));
  if (update !== undefined) return { ...update, deletes: false };
  return writes.find(({ deletes }) => deletes) ?? writes.at(-1);
}

const bareName = (table: string): string => table.replaceAll(/^.*\.|"/g, '').toLowerCase();

/** A function can write without saying so, and is then the last statement. */
function sqlWrites(texts: readonly string[]): Write[] {
  const statements = texts.flatMap((text) => splitStatements(text));
  const writing = statements.filter(({ writes, verb }) => writes || verb === 'truncate');
  return (writing.length > 0 ? writing : statements.slice(-1)).map(({ text, verb }) => ({
    text,
    deletes: verb === 'truncate' || /\bdelete\s+from\b/i.test(text),
    updates: [...text.matchAll(sqlUpdate)].map(([, table = '']) => bareName(table)),
  }));
}

function redisWrites({ command, keys = [], key }: StoreMark): Write[] {
  if (key !== undefined) return [{ text: `${key} expires`, deletes: true }];
  if (command === undefined) return [];
  return [{ text: [command, ...keys].join(' '), deletes: redisDeletion.test(command) }];
}

function shortened(text: string): string {
  const line = text.replaceAll(/\s+/g, ' ').trim();
  return line.length > maxTextLength ? `${line.slice(0, maxTextLength)}…` : line;
}
