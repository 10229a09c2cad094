/** What makes points and actions alike, within one run or across runs. */

import { withoutTimesAndIds } from '../write-digest.ts';
import type { Action, Point, Step } from './plan.ts';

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
