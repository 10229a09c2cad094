/** What makes points and actions alike, within one run or across runs. */

import { withoutTimesAndIds } from '../journal/write-digest.ts';
import { type Action, kindOf, type Plan, type Point, type Step } from './plan.ts';

export const nameOfAction = (action: Action): string =>
  `${action.kind} ${'forMs' in action ? action.forMs : ''} ${'node' in action ? action.node : ''}`;

/** A response, a commit and a quiescent point are known by what precedes them. */
export function nameOfPoint(points: readonly Point[], at: number): string {
  const nameOf = (point: Point | undefined): string =>
    point === undefined || point.kind === 'quiescent' ? '' : `${point.to} ${point.name}`;
  const point = points[at] as Point;
  if (point.kind !== 'quiescent' && point.kind !== 'commit' && point.role !== 'response')
    return nameOf(point);
  return `${nameOf(point)} ${nameOf(points[points[at - 1]?.kind === 'commit' ? at - 2 : at - 1])}`;
}

/** The types of the messages of stores are fixed, and have no text of the user. */
export const isFromStore = ({ role, name }: Step): boolean =>
  (role === 'response' || role === 'notification') && /^(SQL|Redis) /.test(name);

const indexOfRequest = (points: readonly Point[], at: number): number =>
  points[at - 1]?.kind === 'commit' ? at - 2 : at - 1;

/** The request that this point answers at once, if any. */
export function requestOf(points: readonly Point[], at: number): Step | undefined {
  const response = points[at] as Step | undefined;
  const request = points[indexOfRequest(points, at)] as Step | undefined;
  const isAnswer = response?.role === 'response' && response.to === request?.from;
  return isAnswer && response.ends?.[1] === request.ends?.[0] ? request : undefined;
}

/** Whether it is a request that says that it writes, or after which a store commits, as it does for a function. */
export function mayWrite(points: readonly Point[], at: number): boolean {
  const { role, isWrite } = (points[at] ?? {}) as Step;
  return role === 'request' && (isWrite === true || points[at + 1]?.kind === 'commit');
}

/** No row of PostgreSQL, or a nil, zero or empty list of Redis. */
const emptyResponse = /[A-Z] (0 )?0\0|^([$*]-1|[*:]0|_)\r\n$/;

/** Without the prefix of a Redis key, which the name of a point has only for some spellings. */
function nameOfRequest(points: readonly Point[], at: number): string {
  const { protocol, to, data } = points[at] as Step;
  const [, , command = ''] = protocol === 'redis' ? data.split('\r\n', 3) : [];
  if (command === '' || /^eval/i.test(command)) return nameOfPoint(points, at);
  return `${to} ${command.toUpperCase()}`;
}

/** Equal for requests of the same code, whichever program runs it, and for its writes that find data. */
export function keyOfWork(points: readonly Point[], at: number): string | undefined {
  const { role, data, writes } = points[at] as Step;
  if (role === 'request') return kindOf(nameOfRequest(points, at));
  const request = indexOfRequest(points, at);
  if (role !== 'response' || !mayWrite(points, request)) return undefined;
  if (!writes && emptyResponse.test(data)) return undefined;
  return kindOf(nameOfRequest(points, request), role, writes || '');
}

/** The first key of the Redis command that this point is or answers. */
export function redisKeyOf(points: readonly Point[], at: number): string | undefined {
  const { protocol, data } = requestOf(points, at) ?? (points[at] as Step);
  if (protocol !== 'redis') return undefined;
  const words = data.split('\r\n', 9);
  return words[/^eval/i.test(words[2] ?? '') ? 8 : 4] ?? '';
}

/** For work in Redis: equal only if the whole key is, since no spelling tells a name from an id. */
export function keyOfItem(points: readonly Point[], at: number): string | undefined {
  const key = redisKeyOf(points, at);
  const work = key === undefined ? undefined : keyOfWork(points, at);
  return work && kindOf(work, key);
}

/** What the work at a point is known by: its code, and then its item. */
export const keysOfWork = (points: readonly Point[], at: number): string[] =>
  [keyOfWork(points, at), keyOfItem(points, at)].filter((key) => key !== undefined);

/** The name with the sender and the data. */
export function contentOfPoint(
  points: readonly Point[],
  at: number,
  normalise = withoutTimesAndIds,
): string {
  const { from = '', data = '' } = points[at] as Partial<Step>;
  return `${from} ${nameOfPoint(points, at)} ${normalise(data)}`;
}

/** The index of each operation, by the end of its first burst. It tells apart inputs that look like times or random ids. */
export function operationsIn({ order }: Plan, points: readonly Point[]): Map<number, unknown> {
  const ends = points.flatMap((point, at) =>
    point.kind === 'quiescent' && point.cause === 'operation' ? at : [],
  );
  return new Map(ends.map((end, position) => [end, order[position]]));
}
