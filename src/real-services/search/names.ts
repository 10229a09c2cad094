/** What makes points and actions alike, within one run or across runs. */

import { withoutTimesAndIds } from '../journal/write-digest.ts';
import { type Action, kindOf, type Point, type Step } from './plan.ts';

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

/** No row of PostgreSQL, or a nil, zero or empty list of Redis. */
const emptyResponse = /[A-Z] (0 )?0\0|^([$*]-1|[*:]0|_)\r\n$/;

/** The name of a Redis command has only the prefix of its key, which a lease may share with the data that it guards. */
function nameOfRequest(points: readonly Point[], at: number): string {
  const { protocol, data } = points[at] as Step;
  const [, , command = '', , key = ''] = protocol === 'redis' ? data.split('\r\n', 5) : [];
  const segments = /^eval/i.test(command) ? [] : key.split(/[:/.]/);
  return [
    nameOfPoint(points, at),
    ...segments.filter((each) => /^[a-z_-]{1,20}$/i.test(each)),
  ].join(' ');
}

/** Equal for requests of the same code, whichever program runs it, and for its writes that find data. */
export function keyOfWork(points: readonly Point[], at: number): string | undefined {
  const { role, data } = points[at] as Step;
  if (role === 'request') return kindOf(nameOfRequest(points, at));
  const request = points[at - 1]?.kind === 'commit' ? at - 2 : at - 1;
  if (role !== 'response' || !(points[request] as Step | undefined)?.isWrite) return undefined;
  return emptyResponse.test(data) ? undefined : kindOf(nameOfRequest(points, request), role);
}

/** The name with the sender and the data. */
export function contentOfPoint(points: readonly Point[], at: number): string {
  const { from = '', data = '' } = points[at] as Partial<Step>;
  return `${from} ${nameOfPoint(points, at)} ${withoutTimesAndIds(data)}`;
}
