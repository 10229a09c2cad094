/** Pairs the rows that a store has changed in a commit with the requests that have changed them. */
import type { RowChanges, SqlWrite } from '../node/protocol.ts';
import { bareName } from '../postgres/sql-text.ts';
import { tokenize } from '../postgres/sql-tokens.ts';
import { identityOf, type StoreRequest, withoutIds } from './identity.ts';
import type { KeyOrigins } from './key-origins.ts';
import { withoutTimesAndIds } from './write-digest.ts';

/** The data of the mark of a command, an expiry (`key`) or the rows of a `condition`. */
export interface StoreMark extends StoreRequest {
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

/** Redis counts no keys for a flushed database. */
const orUncounted = (changes: readonly RowChanges[]): readonly RowChanges[] =>
  changes.length > 0 ? changes : [{ name: '', inserted: 0, updated: 1, deleted: 0 }];

/** A function that prepares rows for their deletion, in its transaction, is part of that deletion. */
export function sqlWritesOf(node: string, writes: readonly SqlWrite[]): Write[] {
  const trimmed = new Set(
    writes.flatMap(({ tag, changes }) =>
      tag === 'DELETE' && changes.deleted > 0 ? changes.name : [],
    ),
  );
  return writes
    .filter(
      ({ tag, changes }) =>
        !(/^(SELECT|CALL|DO)$/.test(tag) && changes.deleted === 0 && trimmed.has(changes.name)),
    )
    .map((write) => sqlWrite(node, write));
}

function sqlWrite(node: string, { statement, parameters, tag, changes }: SqlWrite): Write {
  const { name, inserted, updated, deleted } = changes;
  // What the triggers and cascades of a deletion write is part of it.
  const isDeletion = tag === 'DELETE' || tag === 'TRUNCATE';
  const deletes = isDeletion || inserted + updated === 0;
  const write = { target: bareName(name), text: labelOf(node, statement), deletes };
  if (updated + deleted === 0 || (tag === 'INSERT' && !deletes)) return { ...write, purges: [] };
  const site = labelOf(node, identityOf({ statement }));
  if (isDeletion) return { ...write, purges: [deletionAt(site)] };
  // One function may trim a log and recover work, so its deletions in each table have their own call site.
  const deletions = deletes ? [deletionAt(`${site} in ${write.target}`)] : [];
  const literals = tokenize(statement).flatMap(({ kind, text }) => (kind === 'string' ? text : []));
  return { ...write, purges: [...deletions, ...overwritesAt(site, [literals, parameters])] };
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

function shortened(text: string): string {
  const line = text.replaceAll(/\s+/g, ' ').trim();
  return line.length > maxTextLength ? `${line.slice(0, maxTextLength)}…` : line;
}
