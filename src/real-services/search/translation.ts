/**
 * Carries a plan over to another pace. With other jumps, late work follows another number of idle
 * polls, so its points have other indices and times. They are found again by their content.
 */
import type { Pace } from '../judge/pace.ts';
import { contentOfPoint, nameOfPoint } from './names.ts';
import type { Deviation, Plan, Point } from './plan.ts';

/**
 * `points` are those of the plan's own run, and `pointsOf` makes another. A deviation whose point
 * only the jumps have caused is dropped, with those after it.
 */
export function translate(
  plan: Plan,
  points: readonly Point[],
  pace: Pace,
  pointsOf: (plan: Plan) => readonly Point[],
): Plan {
  const deviations: Deviation[] = [];
  let shiftMs = 0;
  for (const [index, deviation] of plan.deviations.entries()) {
    if (!points[deviation.at]?.followsJump) {
      deviations.push(deviation);
      continue;
    }
    const source = pointsOf({ ...plan, deviations: plan.deviations.slice(0, index) });
    const target = pointsOf({ ...plan, pace, deviations });
    const at = counterpartOf(source, deviation.at, target, deviations.at(-1)?.at ?? -1, shiftMs);
    if (at === undefined) break;
    const { atMs } = target[at] as Point;
    shiftMs = atMs - deviation.atMs;
    const hold = deviation.kind === 'hold' && { untilMs: deviation.untilMs + shiftMs };
    deviations.push({ ...deviation, at, atMs, ...hold });
  }
  return { ...plan, pace, deviations };
}

/**
 * Of the points with the same name after `after`, the one whose burst has the most in common with
 * the original's, before it and after it. Rare steps weigh most, since idle polls are frequent.
 * Among equals, it is the nearest in time.
 */
function counterpartOf(
  source: readonly Point[],
  at: number,
  target: readonly Point[],
  after: number,
  shiftMs: number,
): number | undefined {
  const { kind, atMs, isHolding } = source[at] as Point;
  const name = nameOfPoint(source, at);
  const wanted = surroundingsOf(source, at);
  const frequencies = new Map<string, number>();
  const candidates = target.flatMap((point, index) => {
    const isAlike = point.kind === kind && point.isHolding === isHolding;
    if (index <= after || !isAlike || nameOfPoint(target, index) !== name) return [];
    const shared = [...surroundingsOf(target, index)].filter((feature) => wanted.has(feature));
    for (const feature of shared) frequencies.set(feature, (frequencies.get(feature) ?? 0) + 1);
    return { index, shared, distanceMs: Math.abs(point.atMs - atMs - shiftMs) };
  });
  const weightOf = ({ shared }: (typeof candidates)[number]): number =>
    shared.reduce((sum, feature) => sum + 1 / (frequencies.get(feature) as number), 0);
  return candidates.sort((a, b) => weightOf(b) - weightOf(a) || a.distanceMs - b.distanceMs)[0]
    ?.index;
}

/** The names and contents of the steps of the point's burst, each with its offset from the point. */
function surroundingsOf(points: readonly Point[], at: number): Set<string> {
  const isStep = (index: number) => (points[index]?.kind ?? 'quiescent') !== 'quiescent';
  const features = new Set<string>();
  let index = at;
  while (isStep(index - 1)) index--;
  for (; isStep(index); index++)
    for (const describe of [nameOfPoint, contentOfPoint])
      features.add(`${index - at} ${describe(points, index)}`);
  return features;
}
