/** The faults of a one-shot system: at the arrival of its request and at every crash point, until it has settled. */
import { memoize } from '../../model/data/memoize.ts';
import type { NodeId } from '../../model/machine/effects.ts';
import type { CrashFault, Schedule } from '../../model/situation/faults.ts';
import { crashPointsOf } from '../../simulator/faults/crash-points.ts';
import type { Run } from '../../simulator/options.ts';
import { quantile } from '../../statistics/order-statistics.ts';
import { formatMs } from '../protocols/protocol-cells.ts';
import { type Domain, FailsWithoutFault, type FaultTrials, faultsOf, namesOf } from './domains.ts';
import { patienceMsOf } from './experiment.ts';
import { ascending, exactly, highest, sumOf } from './figure.ts';
import type { FaultKind } from './measurement.ts';
import { type Played, play } from './play.ts';
import { roundedMs } from './request-log.ts';
import { requestKindOf } from './requests.ts';
import { type Scheduled, scheduleOf } from './schedule.ts';
import type { Testbed } from './testbed.ts';

interface Trial {
  /** The time from the fault until `settled` holds for good; infinite if it does not. */
  readonly ms: number;
  /** Whether it holds at least once the cut-off nodes have crashed. */
  readonly endsSettled: boolean;
  readonly rerun: () => Run;
}

/** A crash point, and the time of the step that has it. */
interface Point {
  readonly crash: CrashFault;
  readonly stepMs: number;
}

/** A fault at the time of a step would precede it. */
const justAfter = (ms: number): number => roundedMs(ms + 0.001);

export function settlingTrials(testbed: Testbed, domains: readonly Domain[]): FaultTrials {
  const plan = scheduleOf(testbed, 0, { kinds: [requestKindOf(testbed)], count: 1, firstGroup: 0 });
  const traceOf = memoize((planned: Scheduled) => traceWithoutFaults(testbed, planned));
  const pointsOf = memoize((domain: Domain) =>
    domain.flatMap((node) => pointsIn(traceOf(plan), node, plan.fromMs)),
  );

  /** The time of a crash can be later than its step, as after a forced write. So a run finds it. */
  const crashTimeOf = memoize(({ crash }: Point): number => {
    let crashMs = plan.fromMs;
    const isDone = (atMs: number, view: () => Run['end']): boolean => {
      crashMs = atMs;
      return atMs >= plan.fromMs && !view().isUp(crash.node);
    };
    play({ ...testbed, judge: undefined }, { ...plan, faults: [crash] }, { isDone });
    return crashMs;
  });

  function* crashes(set: readonly Domain[]): Generator<Trial> {
    const nodes = set.flat();
    const points = set.flatMap(pointsOf);
    yield trialOf(testbed, plan, faultsOf('crash', nodes, plan.fromMs), plan.fromMs);
    for (const point of points) {
      const atMs = crashTimeOf(point);
      const others = nodes.filter((node) => node !== point.crash.node);
      yield trialOf(
        testbed,
        plan,
        [point.crash, ...faultsOf('crash', others, justAfter(atMs))],
        atMs,
      );
    }
  }

  function partitions(domain: Domain): readonly Trial[] {
    const stepsMs = new Set(pointsOf(domain).map(({ stepMs }) => justAfter(stepMs)));
    return [plan.fromMs, ...stepsMs].map((atMs) =>
      trialOf(testbed, plan, faultsOf('partition', domain, atMs), atMs, domain),
    );
  }

  return {
    single(kind: FaultKind) {
      const results = domains.map((domain) => ({
        domain,
        trials: kind === 'crash' ? [...crashes([domain])] : partitions(domain),
      }));
      const all = results.flatMap(({ domain, trials }) =>
        trials.map((one) => ({ ...one, domain })),
      );
      const { trials } = highest(
        results,
        (one) => sumOf(one.trials, ({ ms }) => ms) / one.trials.length,
      );
      const waits = trials.map(({ ms }) => [[0, ms < Infinity ? ms : null] as const]);
      const blocked = all.find((one) => !one.endsSettled) ?? all.find(({ ms }) => ms === Infinity);
      if (blocked !== undefined) {
        const { domain, endsSettled, rerun } = blocked;
        const reason = endsSettled ? 'only the isolated machine blocks' : 'blocks';
        const recovery = { reason, note: namesOf([domain]), rerun };
        return { recovery, waits, fatal: { domains: [domain], rerun } };
      }
      const medianMs = quantile(trials.map(({ ms }) => ms).sort(ascending), 0.5);
      const rerun = trials.find(({ ms }) => ms === medianMs)?.rerun;
      const longestMs = highest(all, ({ ms }) => ms).ms;
      const note = `longest ${formatMs(longestMs)}`;
      return { recovery: { ...exactly(medianMs), note, rerun }, waits, longestMs };
    },
    crash(set) {
      const blocked = crashes(set).find(({ ms }) => ms === Infinity);
      return blocked && { domains: set, rerun: blocked.rerun };
    },
  };
}

/** The nodes `cutOff` crash at the end of the patience, which shows whether only they were waiting. */
function trialOf(
  testbed: Testbed,
  plan: Scheduled,
  faults: Schedule,
  faultMs: number,
  cutOff: Domain = [],
): Trial & { readonly played: Played } {
  const { system, experiment } = testbed;
  const horizonMs = roundedMs(faultMs + patienceMsOf(experiment));
  let sinceMs = Infinity;
  const played = play(
    testbed,
    { ...plan, horizonMs, faults: [...faults, ...faultsOf('crash', cutOff, horizonMs)] },
    {
      isDone(atMs, view) {
        if (atMs >= faultMs && atMs < horizonMs)
          sinceMs = system.settled?.(view()) ? Math.min(sinceMs, atMs) : Infinity;
        return false;
      },
    },
  );
  return {
    ms: roundedMs(sinceMs - faultMs),
    endsSettled: sinceMs < Infinity || (cutOff.length > 0 && system.settled?.(played.end) === true),
    rerun: () => played.rerun(Math.min(sinceMs, horizonMs - 1)),
    played,
  };
}

/** The steps of the run without faults, until it has responded and settled. */
function traceWithoutFaults(testbed: Testbed, plan: Scheduled): Run['trace'] {
  const { ms, played } = trialOf(testbed, plan, [], plan.fromMs);
  const horizonMs = roundedMs(
    Math.max(plan.fromMs + ms, ...played.outcomes.map(({ endedMs }) => endedMs)),
  );
  if (horizonMs === Infinity)
    throw new FailsWithoutFault(ms === Infinity ? 'does not settle' : 'no response');
  return played.rerun(horizonMs).trace;
}

/** The points count from the start of the run, but only those from `fromMs` on are used. */
function pointsIn(trace: Run['trace'], node: NodeId, fromMs: number): readonly Point[] {
  const stepsMs = trace.flatMap((step) =>
    crashPointsOf([step], node).map(() => (step.atUs ?? 0) / 1000),
  );
  return crashPointsOf(trace, node)
    .map(
      (point, at): Point => ({ crash: { fault: 'crash', node, point }, stepMs: stepsMs[at] ?? 0 }),
    )
    .filter(({ stepMs }) => stepMs >= fromMs);
}
