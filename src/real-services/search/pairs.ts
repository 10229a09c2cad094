/** A sample of the plans with two disturbances. Each run with one proposes a few, and the search selects among them. */
import seedrandom from 'seedrandom';
import { faultsAt } from './faults.ts';
import { nameOfAction, nameOfPoint } from './names.ts';
import {
  type Action,
  deviate,
  type Job,
  kindOf,
  type Point,
  type Rules,
  type Step,
} from './plan.ts';
import type { PlannedRun } from './runner.ts';
import { awaitsTakeover } from './takeovers.ts';

const proposalsPerRun = { again: 2, random: 6 };

/** The promising ones repeat the disturbance at the next messages of the same kind, which are often retries. */
export function proposePairs({ plan, points, bursts }: PlannedRun, rules: Rules): Job[] {
  const first = plan.deviations.find(({ kind }) => kind !== 'choose');
  if (first === undefined || plan.pause !== undefined || awaitsTakeover(plan)) return [];
  const later = [...points.keys()].filter(
    (at) =>
      at > (plan.deviations.at(-1)?.at ?? 0) &&
      !bursts.isIdle[at] &&
      points[at]?.kind !== 'quiescent' &&
      points[at]?.kind !== 'choice',
  );
  const actionsAt = (at: number): Action[] => {
    const { kind, atMs, isHolding } = points[at] as Point;
    if (kind === 'call') return faultsAt(points, at, rules);
    return [
      { kind: 'hold', untilMs: atMs + rules.timing.longMs },
      ...(isHolding ? [{ kind: 'release' } as const] : []),
      ...faultsAt(points, at, rules),
    ];
  };
  const jobOf = (at: number, action: Action, isPromising: boolean): Job => ({
    stage: 'pairs',
    plan: deviate(plan, at, points[at] as Point, action),
    kind: kindOf(isPromising, nameOfAction(action), nameOfPoint(points, at)),
    isPromising,
  });
  const { from, to, name } = points[first.at] as Step;
  const again = later
    .filter((at) => {
      const step = points[at] as Step;
      return step.from === from && step.to === to && step.name === name;
    })
    .slice(0, proposalsPerRun.again)
    .flatMap((at) =>
      actionsAt(at)
        .filter((action) => nameOfAction(action) === nameOfAction(first))
        .map((action) => jobOf(at, action, true)),
    );
  const random = seedrandom.alea(JSON.stringify(plan));
  const candidates = later.flatMap((at) => actionsAt(at).map((action) => ({ at, action })));
  const others = shuffled(candidates, random)
    .slice(0, proposalsPerRun.random)
    .map(({ at, action }) => jobOf(at, action, false));
  return [...again, ...others];
}

/** Half of the pairs are promising, if so many are. Within each half, all kinds come once before any comes twice. */
export function selectPairs(proposals: readonly Job[], count: number): Job[] {
  const distinct = new Map(proposals.toReversed().map((job) => [JSON.stringify(job.plan), job]));
  const ranks = new Map<string, number>();
  const ranked = shuffled([...distinct.values()], seedrandom.alea('pairs'))
    .map((job) => {
      const rank = ranks.get(job.kind) ?? 0;
      ranks.set(job.kind, rank + 1);
      return { job, rank };
    })
    .sort((a, b) => a.rank - b.rank)
    .map(({ job }) => job);
  const promising = new Set(ranked.filter((job) => job.isPromising).slice(0, count / 2));
  const others = ranked.filter((job) => !job.isPromising);
  return [...new Set([...promising, ...others, ...ranked])].slice(0, count);
}

const shuffled = <T>(items: readonly T[], random: () => number): T[] =>
  items
    .map((item) => ({ item, key: random() }))
    .sort((a, b) => a.key - b.key)
    .map(({ item }) => item);
