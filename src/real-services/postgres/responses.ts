/** Removes what differs between executions from the server's responses, and summarises them for traces. */
import { errorOf, int32, Reader, rowsOf, toText, type WireMessage } from './wire.ts';

const textOid = 25;
const sourceLocation = /(?<=\0)[FL][^\0]*\0/g;
const ownContext = /(?<=\0)WSQL function "(\w+_in|set_config)" statement 1\0/;

export interface Identities {
  /** The session that a backend serves. */
  readonly sessionOf: (pid: number) => number;
  readonly highestTypeOid: number;
}

/** Replaces process ids and OIDs, and drops the source locations of errors and the traces of our own functions. */
export function normalise(message: WireMessage, identities: Identities): WireMessage {
  const { type, body } = message;
  const reader = new Reader(body);
  if (type === 'A')
    return { type, body: int32(identities.sessionOf(reader.int32())) + body.slice(4) };
  if (type === 'E' || type === 'N')
    return { type, body: body.replaceAll(sourceLocation, '').replace(ownContext, '') };
  if (type !== 'T') return message;
  const columns = Array.from({ length: reader.int16() }, () => {
    const name = reader.string().replace(/^counterpoint\.(?=\w+_timeout$)/, '');
    const [, position, oid, rest] = [
      reader.int32(),
      reader.bytes(2),
      reader.int32(),
      reader.bytes(8),
    ];
    const isNew = oid > identities.highestTypeOid;
    return `${name}\0${int32(0)}${position}${int32(isNew ? textOid : oid)}${rest}`;
  });
  return { type, body: body.slice(0, 2) + columns.join('') };
}

export interface ResultSummary {
  /** The error, or the first rows, or the command tag. */
  readonly result: string;
  /** Whether rows were neither returned nor changed, as in an idle poll. */
  readonly isEmpty: boolean;
  readonly isError: boolean;
}

const shownRows = 3;

const booleanOid = 16;
/** Numbers and JSON. */
const unquotedOids = [20, 21, 23, 700, 701, 1700, 114, 3802];

/** The first rows with the names of their columns. None unless the response describes one result, in text format. */
export function namedRows(messages: readonly WireMessage[]): [string, string][][] {
  const [description, ...others] = messages.filter(({ type }) => type === 'T');
  if (description === undefined || others.length > 0) return [];
  const reader = new Reader(description.body);
  const columns = Array.from({ length: reader.int16() }, () => {
    const [name, , oid] = [reader.string(), reader.bytes(6), reader.int32(), reader.bytes(6)];
    return { name: toText(name), oid, isBinary: reader.int16() === 1 };
  });
  if (columns.length === 0 || columns.some(({ isBinary }) => isBinary)) return [];
  return rowsOf(messages.filter(({ type }) => type === 'D').slice(0, shownRows)).map((row) =>
    columns.map(({ name, oid }, at) => [name, literalOf(row[at] ?? null, oid)]),
  );
}

function literalOf(value: string | null, oid: number): string {
  if (value === null || unquotedOids.includes(oid)) return String(value);
  return JSON.stringify(oid === booleanOid ? value === 't' : value);
}

export function summarise(messages: readonly WireMessage[]): ResultSummary {
  const error = messages.find(({ type }) => type === 'E');
  if (error !== undefined) {
    const { code, text } = errorOf(error);
    return { result: `error ${code}: ${text}`, isEmpty: false, isError: true };
  }
  const tag = messages.findLast(({ type }) => type === 'C')?.body.slice(0, -1) ?? '';
  const count = /\d+$/.exec(tag)?.[0];
  const rows = rowsOf(messages.filter(({ type }) => type === 'D').slice(0, shownRows));
  const shown = rows.map(
    (row) => `(${row.map((value) => value?.slice(0, 40) ?? 'null').join(', ')})`,
  );
  const more = Number(count) > shownRows ? ` and ${Number(count) - shownRows} more` : '';
  const result =
    (rows[0]?.length ?? 0) > 0
      ? shown.join(', ') + more
      : count === undefined
        ? tag
        : `${count} row${count === '1' ? '' : 's'}`;
  return { result, isEmpty: count === '0', isError: false };
}
