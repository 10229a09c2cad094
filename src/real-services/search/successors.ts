/**
 * The plans with at most one disturbance that follow from a run. Each deviates from it once more, after its last
 * deviation. A held message stays held as long as it may, so its run shows every rest at which it could arrive.
 */
import type { NodeId } from '../../model/machine/effects.ts';
import type { NodeRole } from '../../model/system/opaque-execution.ts';
import { getsFaults, getsPreemptions } from './orders.ts';
import { overtakings } from './pauses.ts';
import {
  type Action,
  deviate,
  type Job,
  kindOf,
  lastStartMs,
  type Plan,
  type Point,
  type Step,
  shortOutageMs,
  type Timing,
} from './plan.ts';
import type { PlannedRun } from './runner.ts';

export interface Rules {
  readonly timing: Timing;
  readonly roles: Readonly<Record<NodeId, NodeRole>>;
  /** Whether to leave out the plans whose runs differ from another's only in the order of independent steps. */
  readonly prunes: boolean;
}

/** In one run, so many choices of modelled services take another alternative than their first. */
export const maxAlternatives = 2;

/** `points` counts the places of disturbances by stage. */
export function successorsOf(job: Job, { points, bursts }: PlannedRun, rules: Rules) {
  const { plan, stage } = job;
  const { timing, prunes } = rules;
  const { pause } = plan;
  const [jobs, counts] = [[] as Job[], {} as Partial<Record<Job['stage'], number>>];
  const lastStart = lastStartMs(plan, timing.firstOperationMs);
  const overtakenUntilMs = lastStart + plan.gapMs;
  const canBeOvertaken = (atMs: number): boolean =>
    getsPreemptions(plan) && atMs >= timing.firstOperationMs && atMs < lastStart;
  const hold = plan.deviations.find(({ kind }) => kind === 'hold');
  const alternatives = plan.deviations.filter(({ kind }) => kind === 'choose').length;
  let route = '';
  for (let at = (plan.deviations.at(-1)?.at ?? -1) + 1; at < points.length; at++) {
    if (bursts.isIdle[at]) continue;
    const point = points[at] as Point;
    // The same statement or status can serve several routes.
    if (point.kind === 'message' && /^[A-Z]+ \//.test(point.name)) route = point.name;
    const add = (next: Job['stage'], actions: readonly Action[], base: Plan = plan): void => {
      if (next !== stage && actions.length > 0) counts[next] = (counts[next] ?? 0) + 1;
      for (const action of actions)
        jobs.push({
          stage: next,
          plan: {
            ...deviate(base, at, point, action),
            ...(!pause && losesEffect(points, at, action, rules) && { awaitsRecovery: true }),
          },
          kind: kindOf(job.kind, next, nameOfAction(action), nameOfPoint(points, at), route),
          isPromising:
            isNextToEffect(points, at) ||
            (action.kind === 'hold' && (point as Step).isWrite === true),
        });
    };
    if (point.kind === 'choice') {
      for (const alternative of alternatives < maxAlternatives
        ? (point.alternatives?.slice(1) ?? [])
        : [])
        add(stage, [{ kind: 'choose', alternative }]);
    } else if (point.kind === 'rest') {
      if (!point.isHolding || hold === undefined || (prunes && at === hold.at + 1)) continue;
      // The preemption of the same message has these releases, and ends with the last of them.
      // Before the end of a pause, a release is that of a plan without it.
      const isRepeated = pause
        ? point.atMs < pause.untilMs || (plan.gapMs === 1 && !points[at + 1]?.isHolding)
        : stage === 'late message'
          ? canBeOvertaken(hold.atMs) && point.atMs < overtakenUntilMs
          : plan.gapMs === 1 && !points[at + 1]?.isHolding;
      if (!prunes || !isRepeated) add(stage, [{ kind: 'release' }]);
    } else if (stage === 'orders') {
      const previous = points[at - 1];
      // Holding the statement COMMIT holds its commit.
      const holds = !(
        prunes &&
        point.kind === 'commit' &&
        (previous as Step)?.name?.startsWith('SQL commit')
      );
      if (pause !== undefined) {
        // The points of earlier operations have a pause of their own.
        const sinceMs =
          pause.position && timing.firstOperationMs + (pause.position - 1) * plan.gapMs;
        if (point.atMs < sinceMs || point.atMs >= pause.untilMs) continue;
        for (const each of holds ? overtakings(plan, point, timing) : [])
          add(each.stage, [each.hold], each.plan);
        if (pause.position > 0) add('fault', faultsAt(points, at, rules).filter(isShort));
        continue;
      }
      if (holds && canBeOvertaken(point.atMs))
        add('preemption', [{ kind: 'hold', untilMs: overtakenUntilMs }]);
      if (!getsFaults(plan, timing)) continue;
      // With a whole millisecond, similar runs have the same times, and share their steps.
      const untilMs = Math.floor(point.atMs) + timing.longMs;
      if (holds) add('late message', [{ kind: 'hold', untilMs }]);
      add('fault', faultsAt(points, at, rules));
    }
  }
  return { jobs, points: counts };
}

const isShort = (action: Action): boolean => !('forMs' in action) || action.forMs === shortOutageMs;

/** Whether a program dies before it learns of an effect. A poller may repeat that work once a lease in the data has run out. */
function losesEffect(points: readonly Point[], at: number, action: Action, { roles }: Rules) {
  if (action.kind !== 'kill receiver' || !isShort(action)) return false;
  const { from, to, name } = points[at] as Step;
  const mayBeEffect = !name.startsWith('SQL') || points[at - 1]?.kind === 'commit';
  return roles[to] === 'program' && roles[from] !== 'client' && mayBeEffect;
}

/** Clients never fail. */
export function faultsAt(points: readonly Point[], at: number, rules: Rules): Action[] {
  const { kind, from, to } = points[at] as Step;
  const outages = (victim: 'kill receiver' | 'kill sender', node: NodeId): Action[] =>
    rules.roles[node] === 'client'
      ? []
      : [shortOutageMs, rules.timing.longMs].map((forMs) => ({ kind: victim, forMs }));
  if (kind !== 'message') return outages('kill receiver', to);
  return [
    { kind: 'reset' },
    ...outages('kill receiver', to),
    ...(rules.prunes && isAnswered(points, at) ? [] : outages('kill sender', from)),
  ];
}

/** If the response follows at once, to die after the message is to die before the response. */
function isAnswered(points: readonly Point[], at: number): boolean {
  const { from, to, ends, hasSiblings } = points[at] as Step;
  const next = points[points[at + 1]?.kind === 'commit' ? at + 2 : at + 1];
  const isBack = next?.kind === 'message' && next.from === to && next.to === from;
  return isBack && next.ends?.[1] === ends?.[0] && !hasSiblings;
}

export const nameOfAction = (action: Action): string =>
  `${action.kind} ${'forMs' in action ? action.forMs : ''}`;

/** A response, a commit and a rest are known by what precedes them. */
export function nameOfPoint(points: readonly Point[], at: number): string {
  const nameOf = (point: Point | undefined): string =>
    point === undefined || point.kind === 'rest' ? '' : `${point.to} ${point.name}`;
  const own = nameOf(points[at]);
  if (!/^$| (commit|HTTP \d+|SQL (result|error)|Redis (reply|error))$/.test(own)) return own;
  return `${own} ${nameOf(points[points[at - 1]?.kind === 'commit' ? at - 2 : at - 1])}`;
}

/** Most bugs show where an effect has just happened, and its cause does not know yet. */
const isNextToEffect = (points: readonly Point[], at: number): boolean =>
  points[at]?.kind === 'commit' ||
  points[at - 1]?.kind === 'commit' ||
  points[at + 1]?.kind === 'rest';
