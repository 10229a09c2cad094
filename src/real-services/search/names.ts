/** What makes points and actions alike, within one run or across runs. */
import type { Action, Point, Step } from './plan.ts';

/** Times, long numbers and ids, and the length fields of PostgreSQL's protocol, which vary with them. */
const varying = /\d{4}-\d\d-\d\d[ T][\d:.]+|[\da-f]{8}-[\da-f-]{27}|[\da-f]{16,}|\d{10,}|\0\0../gs;

export const withoutTimesAndIds = (data: string): string => data.replaceAll(varying, ' ');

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

/** The name with the sender and the data. */
export function contentOfPoint(points: readonly Point[], at: number): string {
  const { from = '', data = '' } = points[at] as Partial<Step>;
  return `${from} ${nameOfPoint(points, at)} ${withoutTimesAndIds(data)}`;
}
