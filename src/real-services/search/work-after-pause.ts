/** What a run does after its pause, as multisets. In a set, a similar request would hide a takeover. */
import { quietMs } from '../judge/fast-forward.ts';
import { keyOfItem, keyOfWork, redisKeyOf } from './names.ts';
import type { PlannedRun } from './runner.ts';

/** The difference of two multisets. */
export function without(all: readonly string[], removed: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const each of removed) counts.set(each, (counts.get(each) ?? 0) + 1);
  return all.filter((each) => {
    const count = counts.get(each) ?? 0;
    counts.set(each, count - 1);
    return count <= 0;
  });
}

/** What the operations after the pause do before they wait for a timer, with repetitions. */
export function directWork(run: PlannedRun | undefined, workOf = keyOfWork): string[] {
  const burst: string[] = [];
  return (run?.points ?? []).flatMap((point, at, points) => {
    if (point.atMs < (run?.plan.pause?.untilMs ?? 0)) return [];
    const work = workOf(points, at);
    if (work !== undefined) burst.push(work);
    if (point.kind !== 'quiescent') return [];
    return burst.splice(0).filter(() => point.cause === 'operation');
  });
}

/** Jumps change the number of polls, so work that also occurs in idle time counts once, besides its direct occurrences. */
export function workAfterPause(run: PlannedRun | undefined, untilMs = Infinity): string[] {
  if (run === undefined) return [];
  const { plan, points, bursts, operatedAtMs } = run;
  // The key of a lease was in use before the pause. Any other may be random, or have the time in it.
  const earlier = points.filter(
    ({ atMs }) => atMs < (plan.pause?.idleFromMs ?? plan.pause?.untilMs ?? 0),
  );
  const keys = new Set(earlier.flatMap((_, at) => redisKeyOf(points, at) ?? []));
  const workOf: typeof keyOfWork = (_, at) =>
    (keys.has(redisKeyOf(points, at) ?? '') && keyOfItem(points, at)) || keyOfWork(points, at);
  const workWhere = (counts: (atMs: number, at: number) => unknown) =>
    points.flatMap(({ atMs }, at) => (counts(atMs, at) ? (workOf(points, at) ?? []) : []));
  const polls = new Set(workWhere((ms, at) => ms > operatedAtMs + quietMs && bursts.isIdle[at]));
  const all = workWhere((ms) => ms >= (plan.pause?.untilMs ?? 0) && ms <= untilMs);
  return [
    ...directWork(run, workOf),
    ...all.filter((work, at) => !polls.has(work) || all.indexOf(work) === at),
  ];
}

/** The work, and the kinds of other messages, while the operations after the pause are under way. */
export function messagesOfOperations(run: PlannedRun): string {
  const [fromMs, untilMs] = [run.plan.pause?.untilMs ?? 0, run.operatedAtMs + 1];
  const names = run.points.flatMap((point) =>
    point.kind === 'message' && point.atMs >= fromMs && point.atMs <= untilMs ? point.name : [],
  );
  return [...new Set(names), ...workAfterPause(run, untilMs)].sort().join();
}
