/** Pairs the rows that a store has changed in a commit with the requests that have changed them. */
import type { RowChanges } from '../node/protocol.ts';
import { splitStatements } from '../postgres/sql-text.ts';
import { significantWords, tokenize, unquote } from '../postgres/sql-tokens.ts';
import { identityOf, type StoreRequest, withoutIds } from './identity.ts';
import type { KeyOrigins } from './key-origins.ts';
import { withoutTimesAndIds } from './write-digest.ts';

/** The data of the mark of a statement, a command, an expiry (`key`) or the rows of a `condition`. */
export interface StoreMark extends StoreRequest {
  readonly session?: number;
  readonly result?: string;
  readonly isEmpty?: boolean;
  readonly isImplicit?: boolean;
  readonly parameters?: unknown;
  readonly arguments?: unknown;
  readonly key?: string;
  readonly condition?: string;
  readonly rows?: readonly unknown[];
}

export interface Write {
  /** The table or key. */
  readonly target: string;
  readonly text: string;
  readonly deletes: boolean;
  /** The one that may hide rows comes first. There is none if it only adds rows. */
  readonly purges: readonly Purge[];
}

/** A write that may remove data. */
export interface Purge {
  /** Its node and call site. That of an overwrite has the values that are no ids or times. */
  readonly text: string;
  /** Whether it only sets rows or keys, as a soft delete does, but also most work. */
  readonly isOverwrite: boolean;
  /** For an overwrite with its exact values: the text without those that may be ids. */
  readonly variantOf?: string;
  /** Whether it has taken rows out of a condition's result. */
  readonly hides?: true;
  /** For a removal in Redis. */
  readonly ofKey?: {
    /** With the key itself, which another run may have created in another way. */
    readonly text: string;
    /** The call site without the origin of the key. */
    readonly family: string;
    /** Equal for keys that were created alike, however they are removed. */
    readonly origin: string;
  };
}

const maxTextLength = 160;

/** The response to these says how many rows they have changed. */
const countingVerbs = ['insert', 'update', 'delete'];

/** No store counts the rows of a dropped partition or a flushed database. */
const orUncounted = (changes: readonly RowChanges[]): readonly RowChanges[] =>
  changes.length > 0 ? changes : [{ name: '', inserted: 0, updated: 1, deleted: 0 }];

/**
 * The server counts rows for a whole transaction. Those of a table belong to the statements that name it. If none does,
 * a function has changed them, or the trigger or cascade of a deletion.
 */
export function sqlWrites(
  node: string,
  marks: readonly StoreMark[],
  changes: readonly RowChanges[],
): Write[] {
  const all = marks.flatMap(({ statement = '', parameters, isEmpty }) =>
    splitStatements(statement).flatMap(({ text, verb, writes, control }, at, { length }) => {
      if (control || (isEmpty && at === length - 1 && countingVerbs.includes(verb))) return [];
      const isDeletion = verb === 'delete' || verb === 'truncate';
      const tokens = tokenize(text);
      const literals = tokens.flatMap((token) => (token.kind === 'string' ? token.text : []));
      const words = writes || isDeletion ? significantWords(tokens).map(unquote) : [];
      const tables = changes.filter(({ name }) => words.includes(bareName(name)));
      return { text, verb, values: [literals, parameters ?? []], isDeletion, tables };
    }),
  );
  if (all.length === 0) return [];
  const indirect = all.filter(
    ({ isDeletion, tables }, at) => isDeletion || (tables.length === 0 && at === all.length - 1),
  );
  const whole = {
    text: all.map(({ text }) => text).join('; '),
    verb: '',
    values: all.flatMap(({ values }) => values),
    isDeletion: false,
  };
  return orUncounted(changes).flatMap((change) => {
    const { name, inserted, updated, deleted } = change;
    const direct = all.filter(({ tables }) => tables.includes(change));
    // Others may only read the table, or have a column of its name.
    const counts: Record<string, number> = { insert: inserted, update: updated, delete: deleted };
    const counted = direct.filter(({ verb }) => counts[verb] === inserted + updated + deleted);
    const statements = [counted, direct, indirect].find(({ length }) => length > 0) ?? [whole];
    return statements.map(({ text, verb, values, isDeletion }) => {
      const deletes = isDeletion || inserted + updated === 0;
      const write = { target: bareName(name), text: labelOf(node, text), deletes };
      if (verb === 'insert' || updated + deleted === 0) return { ...write, purges: [] };
      const site = labelOf(node, identityOf({ statement: text }));
      if (isDeletion) return { ...write, purges: [deletionAt(site)] };
      // One function may trim a log and recover work, so its deletions in each table have their own call site.
      const deletions = deletes ? [deletionAt(`${site} in ${write.target}`)] : [];
      return { ...write, purges: [...deletions, ...overwritesAt(site, values)] };
    });
  });
}

export function redisWrites(
  node: string,
  marks: readonly StoreMark[],
  changes: readonly RowChanges[],
  origins: KeyOrigins,
): Write[] {
  // A script need not declare its keys.
  const scripts = marks.filter(({ script }) => script !== undefined);
  const others = scripts.length > 0 ? scripts : marks.filter(({ command, key }) => command ?? key);
  const writersOf = (target: string) => {
    const direct = marks.filter(({ key, keys }) => key === target || keys?.includes(target));
    return direct.length > 0 ? direct : others;
  };
  return orUncounted(changes).flatMap(({ name: target, deleted }) => {
    const grown =
      deleted > 0 ? changes.filter(({ name, inserted }) => inserted > 0 && name !== target) : [];
    return writersOf(target).map((mark) => {
      const isExpiry = mark.key !== undefined;
      const text = isExpiry ? `${target} expires` : `${mark.command} ${target}`;
      // What a request moves to another key, as a queue does with a stalled job, stays in the store.
      const removes =
        deleted > 0 && (isExpiry || !grown.some(({ name }) => writersOf(name).includes(mark)));
      const patterns = new Set(mark.keys?.flatMap((key) => origins.of(key).patterns));
      const site = [labelOf(node, isExpiry ? text : identityOf(mark)), ...patterns].join(' ');
      const purges = removes
        ? [removalOf(target, node, mark, origins)]
        : overwritesAt(site, mark.arguments);
      return { target, text: labelOf(node, text), deletes: deleted > 0, purges };
    });
  });
}

function removalOf(key: string, node: string, mark: StoreMark, origins: KeyOrigins): Purge {
  const { creator, patterns } = origins.of(key);
  const textOf = (keys: string) =>
    mark.key === undefined
      ? `${labelOf(node, identityOf(mark))} ${keys}`
      : `${node}: ${keys} expires`;
  const family = textOf(patterns.join());
  const ofKey = { text: textOf(key), family, origin: `${node}: ${patterns} ${creator}` };
  return { ...deletionAt(`${family} ${creator}`), ofKey };
}

const labelOf = (node: string, text: string): string => `${node}: ${shortened(text)}`;

const deletionAt = (site: string): Purge => ({ text: site, isOverwrite: false });

/** A word with a digit can be an id or a state, so such an overwrite is recorded both without and with those words. */
function overwritesAt(site: string, values: unknown): Purge[] {
  const textOf = (mask: (words: string) => string) => {
    const words = shortened(mask([values ?? []].flat(2).join(' ')));
    return `${site}${words && ` with ${words}`}`;
  };
  const [text, exact] = [textOf(withoutIds), textOf(withoutTimesAndIds)];
  const variants = exact === text ? [] : [{ text: exact, isOverwrite: true, variantOf: text }];
  return [{ text, isOverwrite: true }, ...variants];
}

export const bareName = (table: string): string => table.replaceAll(/^.*\.|"/g, '').toLowerCase();

function shortened(text: string): string {
  const line = text.replaceAll(/\s+/g, ' ').trim();
  return line.length > maxTextLength ? `${line.slice(0, maxTextLength)}…` : line;
}
