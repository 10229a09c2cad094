/** Divides the rows that a transaction has changed among its statements, by the server's counts after each batch. */
import type { RowChanges, SqlWrite } from '../node/protocol.ts';
import { type Batch, endsTransaction, isPassive } from './frontend.ts';
import { bareName, type Statement } from './sql-text.ts';
import { significantWords, tokenize, unquote } from './sql-tokens.ts';
import type { WireMessage } from './wire.ts';

interface Executed extends Omit<SqlWrite, 'changes'> {
  /** The number in its command tag. */
  readonly rows: number;
}

const counters: Readonly<Record<string, 'inserted' | 'updated' | 'deleted'>> = {
  INSERT: 'inserted',
  UPDATE: 'updated',
  DELETE: 'deleted',
};

const adds = ({ verb }: Statement): boolean => /^(insert|create|alter|comment)$/.test(verb);

export class WriteLog {
  #writes: SqlWrite[] = [];
  #uncounted: Executed[] = [];
  /** Whether all uncounted statements add rows or define the schema. */
  #onlyAdds = true;
  #last: Executed | undefined;
  readonly #words = new Map<string, ReadonlySet<string>>();
  #totals: readonly RowChanges[] = [];

  /** Whether to count before this batch. Seeds and migrations are counted together, since each count scans the catalog. */
  needsCounts({ executions }: Batch): boolean {
    const isSeeding = this.#onlyAdds && executions.every(({ statement }) => adds(statement));
    return this.#uncounted.length > 0 && executions.length > 0 && !isSeeding;
  }

  /** The server counts no rows for DDL, such as the drop of a partition. */
  get writes(): readonly SqlWrite[] {
    if (this.#writes.length > 0 || this.#last === undefined) return this.#writes;
    return [{ ...this.#last, changes: { name: '', inserted: 0, updated: 1, deleted: 0 } }];
  }

  addBatch({ executions }: Batch, response: readonly WireMessage[]): void {
    // A suspended portal has no tag.
    const tags = response.filter(({ type }) => type === 'C' || type === 's');
    for (const [at, { statement, parameters }] of executions.entries()) {
      // A chained transaction goes on with the same totals.
      if (endsTransaction(statement)) [this.#writes, this.#uncounted] = [[], []];
      if (isPassive(statement)) continue;
      // The tag of a WITH leaves out what its other parts write.
      const words = statement.verb === 'with' ? [] : (tags[at]?.body.slice(0, -1).split(' ') ?? []);
      const [tag = '', rows] = [words[0], Number(words.at(-1)) || 0];
      this.#last = { statement: statement.text, parameters, tag, rows };
      this.#uncounted.push(this.#last);
      this.#onlyAdds &&= adds(statement);
    }
  }

  /** `totals` are those of the transaction so far. A TRUNCATE resets them. */
  addCounts(totals: readonly RowChanges[]): void {
    for (const { name, inserted, updated, deleted } of totals) {
      const before = this.#totals.find((table) => table.name === name);
      const changes = {
        name,
        inserted: Math.max(0, inserted - (before?.inserted ?? 0)),
        updated: Math.max(0, updated - (before?.updated ?? 0)),
        deleted: Math.max(0, deleted - (before?.deleted ?? 0)),
      };
      if (changes.inserted + changes.updated + changes.deleted === 0) continue;
      for (const { statement, parameters, tag } of this.#writersOf(changes)) {
        const isTriggered =
          tag === 'INSERT' && changes.updated > 0 && !this.#wordsOf(statement).has(bareName(name));
        this.#writes.push({ statement, parameters, tag: isTriggered ? '' : tag, changes });
      }
    }
    [this.#totals, this.#uncounted, this.#onlyAdds] = [totals, [], true];
  }

  /** Statements that were sent together are counted together. Their tags and tables narrow down which has written. */
  #writersOf(changes: RowChanges): readonly Executed[] {
    if (this.#uncounted.length === 1) return this.#uncounted;
    const active = this.#uncounted.filter(({ tag, rows }) => rows > 0 || !counters[tag]);
    const table = bareName(changes.name);
    const direct = active.filter(
      ({ tag, statement }) => tag !== 'SELECT' && this.#wordsOf(statement).has(table),
    );
    const counted = direct.filter(({ tag }) => counters[tag] && changes[counters[tag]] > 0);
    const indirect = active.filter(({ tag }) => tag === 'DELETE' || !counters[tag]);
    return [counted, direct, indirect, active].find(({ length }) => length > 0) ?? this.#uncounted;
  }

  #wordsOf(statement: string): ReadonlySet<string> {
    const words =
      this.#words.get(statement) ?? new Set(significantWords(tokenize(statement)).map(unquote));
    this.#words.set(statement, words);
    return words;
  }
}
