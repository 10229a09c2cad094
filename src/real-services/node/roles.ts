/**
 * The role of a segment in its protocol. Every decision about messages uses this. Their labels are
 * for display, and contain the user's routes and keys.
 */
import type { Segment } from './tcp-state.ts';

export type Protocol = 'http' | 'sql' | 'redis' | 'other';

export type Classification =
  /** `control` is TCP's own, and `session` opens or closes a session of a store. */
  | { readonly role: 'control' | 'session' | 'response' | 'notification' }
  | {
      readonly role: 'request';
      /** The same whenever the same code sends it. */
      readonly name: string;
      readonly protocol: Protocol;
      /** It only orders and weights the points, so a rare read may count as a write. */
      readonly isWrite: boolean;
      readonly isCommit?: boolean;
    };

/** The fixed message types of the stores. They contain no text of the user. */
const fixedRoles = new Map<string, 'session' | 'response' | 'notification'>([
  ['SQL session', 'session'],
  ['SQL result', 'response'],
  ['SQL error', 'response'],
  ['SQL notification', 'notification'],
  ['Redis session', 'session'],
  ['Redis reply', 'response'],
  ['Redis error', 'response'],
  ['Redis message', 'notification'],
]);

const httpWrites = ['POST', 'PUT', 'PATCH', 'DELETE'];
const sqlReads = ['select', 'begin', 'start', 'set', 'show', 'rollback'];
const redisReads = ['get', 'mget', 'hget', 'hmget', 'hgetall', 'exists', 'ttl', 'pttl', 'ping'];

export const classify = ({ type, tcp }: Partial<Segment>): Classification =>
  tcp?.kind === 'data' ? classifyData(type ?? '', tcp.data ?? '') : { role: 'control' };

export function classifyData(type: string, data: string): Classification {
  const role = fixedRoles.get(type) ?? (data.startsWith('HTTP/1.') ? 'response' : undefined);
  if (role !== undefined) return { role };
  const request = { role: 'request', name: type } as const;
  const method = /^([A-Z]+) \S+ HTTP\/1/.exec(data)?.[1];
  if (method !== undefined)
    return { ...request, protocol: 'http', isWrite: httpWrites.includes(method) };
  const command = /^\*\d+\r\n\$\d+\r\n([a-z_.]+)\r\n/i.exec(data)?.[1]?.toLowerCase();
  if (command !== undefined)
    return { ...request, protocol: 'redis', isWrite: !redisReads.includes(command) };
  // A Query, a Parse, or the Bind of a prepared statement.
  const sql = /^(?:Q\0.{3}|P\0.{3}[^\0]*\0)([^\0]*)|^B\0/s.exec(data);
  if (sql === null) return { ...request, protocol: 'other', isWrite: false };
  const text = sql[1] ?? '';
  const verb = /^[\s(]*([a-z]+)/i.exec(text)?.[1]?.toLowerCase() ?? '';
  return {
    ...request,
    // Statements with the same verb differ by their text, without its literals.
    name: `${type} ${text.replaceAll(/'[^']*'|\d+/g, '')}`.trim(),
    protocol: 'sql',
    isWrite: !sqlReads.includes(verb),
    isCommit: verb === 'commit',
  };
}

/** Whether it belongs to the application, and not to the upkeep of a connection. */
export const isWork = ({ role }: Classification): boolean =>
  role !== 'control' && role !== 'session';
