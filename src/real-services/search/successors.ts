/**
 * The plans with at most one disturbance that follow from a run. Each deviates from it once more,
 * after its last deviation. One function for each stage says what that stage does at a point.
 */
import { goalsIn } from './coverage.ts';
import { faultsAt } from './faults.ts';
import { keysOfWork, mayWrite, nameOfAction, nameOfPoint } from './names.ts';
import { getsPreemptions, isDeclared } from './orders.ts';
import { overtakings, precedesPause } from './pauses.ts';
import {
  type Action,
  deviate,
  type Job,
  kindOf,
  lastStartMs,
  type Plan,
  type Point,
  type Rules,
  type Step,
  shortOutageMs,
} from './plan.ts';
import { roundsOf } from './rounds.ts';
import type { PlannedRun } from './runner.ts';
import { awaitsTakeover } from './takeovers.ts';

/** In one run, so many choices of modelled services take another alternative than their first. */
export const maxAlternatives = 2;

export interface Successors {
  readonly jobs: readonly Job[];
  /** The number of points with disturbances, by stage. */
  readonly points: Partial<Record<Job['stage'], number>>;
  readonly undisturbedRounds?: number;
}

/** A point of a run. */
interface Site {
  readonly stage: Job['stage'];
  readonly plan: Plan;
  readonly points: readonly Point[];
  readonly at: number;
  readonly point: Point;
  readonly rules: Rules;
}

/** Each action gives one job of the stage. */
interface Branch {
  readonly stage: Job['stage'];
  readonly actions: readonly Action[];
  /** Default: the plan of the run. */
  readonly plan?: Plan;
}

type Expansion = (site: Site) => readonly Branch[];

/** The successors that every run gets. */
export const successorsOf = (job: Job, run: PlannedRun, rules: Rules): Successors =>
  expand(job, run, rules, [alternatives, releases, preemptions, beforePause]);

/** The faults and late messages. Of the orders that send the same messages, only one gets them. */
export const faultSuccessorsOf = (job: Job, run: PlannedRun, rules: Rules): Successors =>
  expand(job, run, rules, [lateMessages, faults]);

function expand(
  { stage, kind, isPoll }: Job,
  run: PlannedRun,
  rules: Rules,
  expansions: readonly Expansion[],
): Successors {
  const { plan, points } = run;
  const last = plan.deviations.at(-1);
  const hasSuccessors = stage === 'orders' || last?.kind === 'hold' || points.some(isChoice);
  if (!hasSuccessors) return { jobs: [], points: {} };
  // Every poll has a round in the second half of a run. The retries during a delay are no loop over rows.
  const endedByMs =
    stage === 'orders'
      ? Math.min(rules.lookAheadMs, run.outlook.unlimitedFromMs ?? Infinity) / 2
      : 0;
  const { rounds, undisturbed } = roundsOf(points, run.bursts, endedByMs);
  const goalsOf = rules.allSchedules ? undefined : goalsIn(plan, points, rounds);
  const jobs: Job[] = [];
  const counts: Successors['points'] = {};
  const workAfter = workIn(points);
  let route = '';
  for (let at = (last?.at ?? -1) + 1; at < points.length; at++) {
    const round = rounds.find(({ from, end }) => from <= at && at <= end);
    if (round === undefined) continue;
    const point = points[at] as Point;
    if (point.isDuringStart && !rules.disturbsStart) continue;
    // The same statement or status can serve several routes.
    if (point.kind === 'message' && point.protocol === 'http') route = point.name;
    const site = { stage, plan, points, at, point, rules };
    for (const branch of expansions.flatMap((expansion) => expansion(site))) {
      if (branch.stage !== stage && branch.actions.length > 0)
        counts[branch.stage] = (counts[branch.stage] ?? 0) + 1;
      for (const action of branch.actions)
        jobs.push({
          stage: branch.stage,
          plan: deviate(branch.plan ?? plan, at, point, action),
          kind: kindOf(kind, branch.stage, nameOfAction(action), nameOfPoint(points, at), route),
          isPromising: isPromising(site, action),
          isDuringStart: point.isDuringStart,
          isPoll: isPoll || round.kind === 'poll',
          goals: goalsOf?.({ stage: branch.stage, round, at, action }),
          ...(branch.stage === 'fault' &&
            isShort(action) &&
            plan.pause === undefined && { knownWork: workAfter(point.atMs + rules.timing.longMs) }),
        });
    }
  }
  return { jobs, points: counts, undisturbedRounds: undisturbed };
}

const isChoice = ({ kind }: Point): boolean => kind === 'choice';

function workIn(points: readonly Point[]): (afterMs: number) => string[] {
  let lastMs: ReadonlyMap<string, number> | undefined;
  return (afterMs) => {
    lastMs ??= new Map(
      points.flatMap(({ atMs }, at) => keysOfWork(points, at).map((work) => [work, atMs])),
    );
    return [...lastMs].flatMap(([work, ms]) => (ms > afterMs ? work : []));
  };
}

const alternatives: Expansion = ({ stage, plan, point }) => {
  if (point.kind !== 'choice') return [];
  if (plan.deviations.filter(({ kind }) => kind === 'choose').length >= maxAlternatives) return [];
  const others = point.alternatives?.slice(1) ?? [];
  return [{ stage, actions: others.map((alternative) => ({ kind: 'choose', alternative })) }];
};

/**
 * A held message stays held as long as it may, so its run shows every quiescent point at which it
 * could arrive. Two kinds of release are pruned, since another plan has the same events at the same
 * times: one before anything else has happened, and one that the preemption stage makes.
 */
const releases: Expansion = ({ stage, plan, points, at, point, rules }) => {
  const hold = plan.deviations.find(({ kind }) => kind === 'hold');
  if (point.kind !== 'quiescent' || !point.isHolding || hold === undefined) return [];
  if (awaitsTakeover(plan) && at < points.findIndex(({ isTakeover }) => isTakeover)) return [];
  const isPreemption =
    stage === 'late message' &&
    canBePreempted(plan, hold.atMs, rules) &&
    point.atMs < preemptedUntilMs(plan, rules);
  const isImmediate = at === hold.at + 1;
  if (rules.prunes && (isImmediate || isPreemption)) return [];
  return [{ stage, actions: [{ kind: 'release' }] }];
};

const preemptions: Expansion = (site) => {
  const { plan, point, rules } = site;
  if (!canBeHeld(site) || !canBePreempted(plan, point.atMs, rules)) return [];
  const untilMs = preemptedUntilMs(plan, rules);
  return [{ stage: 'preemption', actions: [{ kind: 'hold', untilMs }] }];
};

const lateMessages: Expansion = (site) => {
  if (!canBeHeld(site)) return [];
  // With a whole millisecond, similar runs have the same times, and share their steps.
  const untilMs = Math.floor(site.point.atMs) + site.rules.timing.longMs;
  return [{ stage: 'late message', actions: [{ kind: 'hold', untilMs }] }];
};

const faults: Expansion = (site) =>
  canBeDisturbed(site)
    ? [{ stage: 'fault', actions: faultsAt(site.points, site.at, site.rules) }]
    : [];

const beforePause: Expansion = (site) => {
  const { plan, points, at, point, rules } = site;
  if (plan.pause?.idleFromMs !== undefined) return [];
  if (!precedesPause(plan, point, rules.timing) || !canBeDisturbed(site)) return [];
  const holds = canBeHeld(site) ? overtakings(plan, point, rules.timing) : [];
  return [
    ...holds.map(({ hold, ...branch }) => ({ ...branch, actions: [hold] })),
    {
      stage: 'fault',
      actions: plan.pause?.position ? faultsAt(points, at, rules).filter(isShort) : [],
    },
  ];
};

/** The first start is the same in every plan, so it is disturbed in only one. */
function canBeDisturbed({ stage, plan, point }: Site): boolean {
  if (stage !== 'orders' || point.kind === 'quiescent' || point.kind === 'choice') return false;
  return !point.isDuringStart || (isDeclared(plan.order) && plan.pause === undefined);
}

/** To hold the statement COMMIT is to hold its commit, so the second is pruned. */
function canBeHeld(site: Site): boolean {
  const { points, at, point, rules } = site;
  const isRepeated = point.kind === 'commit' && (points[at - 1] as Step | undefined)?.isCommit;
  return canBeDisturbed(site) && point.kind !== 'call' && !(rules.prunes && isRepeated);
}

const canBePreempted = (plan: Plan, atMs: number, { timing }: Rules): boolean =>
  plan.pause === undefined &&
  getsPreemptions(plan) &&
  atMs >= timing.firstOperationMs &&
  atMs < lastStartMs(plan, timing.firstOperationMs);

const preemptedUntilMs = (plan: Plan, { timing }: Rules): number =>
  lastStartMs(plan, timing.firstOperationMs) + plan.gapMs;

const isShort = (action: Action): boolean => !('forMs' in action) || action.forMs === shortOutageMs;

/** Most bugs show where an effect has just happened and its cause does not know yet, or a write is late. */
const isPromising = ({ points, at, point }: Site, action: Action): boolean =>
  point.kind === 'commit' ||
  point.kind === 'call' ||
  points[at - 1]?.kind === 'commit' ||
  points[at + 1]?.kind === 'quiescent' ||
  (action.kind === 'hold' && ((point as Step).isWrite === true || mayWrite(points, at)));
