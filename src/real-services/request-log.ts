/** The requests that one node has served. A job that commits nothing still shows its progress in their new values. */
import { addChange, type Changes, kindOf } from './background.ts';
import { type StoreMark, shapeOf, shortened } from './change-log.ts';
import { isBookkeeping, snapshotOf, timeOf } from './data-progress.ts';
import type { Exchange } from './http-exchanges.ts';
import type { Output } from './node/protocol.ts';
import { splitStatements } from './postgres/sql-text.ts';

interface Request {
  /** Its route, or its statement or command without the values. */
  readonly name: string;
  readonly request: unknown;
  readonly response?: unknown;
}

const longTransactionMs = 60_000;
/** A time follows the clock if its lead on it is the same, to this precision. */
const leadPrecisionMs = 60_000;
/** Fewer new routes or statements are those of a rare periodic job. More have an id in their names. */
const minNewNames = 10;

export class RequestLog {
  /** They are parsed only if work seems stuck. */
  readonly #entries: (readonly [at: number, parse: () => Request | undefined])[] = [];

  recordExchange(at: number, { route, status, reportsError, contents }: Exchange): void {
    if (status < 400 && !reportsError)
      this.#entries.push([at, () => ({ name: route, ...contents() })]);
  }

  /** Committed writes are left out, since the stored data tells more about them. */
  recordStore(at: number, { actions, writes = [], transactionMs = 0 }: Output): void {
    if (writes.length > 0) return;
    for (const action of actions) {
      if (action.type !== 'mark' || !['sql', 'redis'].includes(action.name)) continue;
      const mark = action.data as StoreMark;
      if (mark.isEmpty || mark.isError || mark.isWaiting) continue;
      const position = transactionMs > longTransactionMs ? this.#entries.length : undefined;
      this.#entries.push([at, () => (mark.command ? commandOf(mark) : queryOf(mark, position))]);
    }
  }

  /** By name of request: the fields that had a value for the first time in this period. */
  newValues(from: number, until: number, epochMs: number): Changes {
    const changes: Changes = new Map();
    const seen = new Set<string>();
    const isNew = (...parts: unknown[]) => seen.size < seen.add(parts.join('\0')).size;
    let newNames = 0;
    for (const [at, parse] of this.#entries) {
      const parsed = at <= until && parse();
      if (!parsed) continue;
      const { name, request, response } = parsed;
      const inputs = valuesOf('request', request);
      // Jobs that share a route differ in the words of their requests.
      const words = new Set(
        inputs.map(([, value]) => (isNew('word', name, kindOf(value)) ? '?' : kindOf(value))),
      );
      const fresh = [...inputs, ...valuesOf('response', response)].filter(([field, value]) => {
        const lead = Math.round((timeOf(value) - epochMs - at) / leadPrecisionMs);
        if (!isNew('value', name, field, value) || isBookkeeping(field, value)) return false;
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

const valuesOf = (name: string, data: unknown) =>
  [...snapshotOf([[name, data]], 0).fields].flatMap(([field, counts]) =>
    [...counts.keys()].map((value) => [field, value] as const),
  );

/** A script or an attempt to lock that changes nothing is a poll, though its token may be new. */
function commandOf({ command = '', arguments: words }: StoreMark): Request | undefined {
  if (/^(EVAL|FCALL|[HM]?SET)/.test(command)) return undefined;
  return { name: command, request: { ...[words].flat() } };
}

/** No other session can read what a long transaction does, so each `position` of a write in it is a new value. */
function queryOf(mark: StoreMark, position: number | undefined): Request | undefined {
  const { statement = '', parameters = [], result } = mark;
  const statements = splitStatements(statement).filter(({ control }) => control === undefined);
  const isRead = statements.every(
    ({ verb, writes }) => /^(select|fetch)$/.test(verb) || (verb === 'with' && !writes),
  );
  if (statements.length === 0 || (!isRead && position === undefined)) return undefined;
  const literals = [...statement.matchAll(/'([^']*)'|\b\d+/g)].map(([all, text]) => text ?? all);
  const isOpaque =
    !isRead ||
    /^\s*(fetch|select\s+(\*\s+from\s+)?[\w."]+\([^)]*\)(\s+as\s+\w+)?[\s;]*$)/i.test(statement);
  return {
    name: shapeOf(statement),
    request: { ...[parameters, literals].flat() },
    response: position === undefined ? undefined : isOpaque ? position : result,
  };
}
