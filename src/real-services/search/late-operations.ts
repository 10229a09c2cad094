/**
 * A lease that only a request takes over causes no work while it runs out, so no run shows its length.
 * Probes measure it: they repeat a plan with longer pauses before an operation. They decide nothing,
 * and only propose the plans in which that operation does other work because of an earlier fault.
 */
import type { PauseLimit } from '../../model/system/schedule-report.ts';
import { bisected, firstOf } from './bisection.ts';
import { keyOfWork } from './names.ts';
import { precedesPause } from './pauses.ts';
import {
  deviate,
  type Job,
  kindOf,
  type Plan,
  type Proposal,
  type Step,
  type Timing,
} from './plan.ts';
import type { PlannedRun, Runner } from './runner.ts';
import { longestLeaseMs } from './takeovers.ts';

/** Each is a little longer than a usual deadline. */
const pausesMs = [
  ...[6, 12, 35, 70, 130].map((seconds) => seconds * 1000),
  ...[6, 11, 16, 31, 61, 121, 361, 721, 1441].map((minutes) => minutes * 60_000),
];

export const longerPausesMs = ({ longMs }: Timing, lookAheadMs: number): number[] =>
  pausesMs.filter((ms) => ms > longMs && ms <= lookAheadMs);

/** Undefined unless an operation follows another after a pause, with at most a fault before it. */
export function probeOf(
  { stage }: Job,
  { plan, points, outlook }: PlannedRun,
): Proposal | undefined {
  const { order, pause, deviations } = plan;
  if (!pause?.position || pause.idleFromMs !== undefined) return undefined;
  if (stage !== 'orders' && stage !== 'fault') return undefined;
  if (deviations.some(({ atMs }) => atMs >= pause.untilMs)) return undefined;
  const losses = deviations.map((each) => {
    const { from, to } = points[each.at] as Step;
    if (each.kind === 'choose') return each.alternative;
    if (each.kind === 'terminate') return each.node;
    return 'forMs' in each && (each.kind === 'kill sender' ? from : to);
  });
  // The digest knows nothing of files, or of the memory of programs.
  const others = points.flatMap((point) =>
    point.kind === 'quiescent' ||
    point.atMs >= pause.untilMs ||
    point.protocol === 'sql' ||
    point.protocol === 'redis'
      ? []
      : `${point.from} ${point.to} ${point.name}`,
  );
  return {
    key: kindOf(order, pause.position, outlook.writeDigest, losses, ...others),
    job: { stage: 'fault', plan, kind: 'probe', isPromising: false, isProbe: true },
  };
}

/** Pauses after which the operations of a run without faults send the same messages. */
interface Period {
  readonly pausesMs: number[];
  /** What they do only because of the pause, such as filling a cache again. */
  readonly newWork: readonly string[];
}

/** What pauses do without a fault. The periods end before the limit. */
interface Baseline {
  readonly periods: readonly Period[];
  readonly pauseLimit?: PauseLimit | undefined;
}

export class Prober {
  readonly #runner: Runner;
  readonly #timing: Timing;
  readonly #pausesMs: readonly number[];
  readonly #baselines = new Map<string, Baseline>();

  constructor(runner: Runner, timing: Timing, lookAheadMs: number) {
    this.#runner = runner;
    this.#timing = timing;
    this.#pausesMs = longerPausesMs(timing, lookAheadMs);
  }

  probe(plan: Plan): Pick<Baseline, 'pauseLimit'> & { readonly takeovers?: readonly Job[] } {
    const faultAt = plan.deviations.findIndex(({ kind }) => kind !== 'choose');
    const undisturbed =
      faultAt < 0 ? plan : { ...plan, deviations: plan.deviations.slice(0, faultAt) };
    const key = JSON.stringify(undisturbed);
    const { periods, pauseLimit } = this.#baselines.get(key) ?? this.#baselineOf(undisturbed);
    this.#baselines.set(key, { periods, pauseLimit });
    if (faultAt < 0) return { pauseLimit };
    const known = workAfterPause(this.#run(plan));
    const takeovers = periods.flatMap(({ pausesMs, newWork }, index): Job[] => {
      const found = firstOf(pausesMs, (ms) => {
        const run = this.#run(this.#withPause(plan, ms));
        const takeover = workAfterPause(run).find(
          (work) => !known.includes(work) && !newWork.includes(work),
        );
        // In a later period, the operation may only be rejected, as with an expired session.
        return takeover || (index === 0 && !hasPassed(run)) ? { ms, takeover } : undefined;
      });
      if (found === undefined || !hasPassed(this.#run(this.#withPause(undisturbed, found.ms))))
        return [];
      const late = this.#withPause(plan, found.ms);
      return [
        { stage: 'fault', plan: late, kind: kindOf(found.ms, found.takeover), isPromising: true },
        ...this.#slowHolders(undisturbed, found.ms, found.takeover),
      ];
    });
    return { takeovers };
  }

  /** Each message of the operation before the pause is held until the next has taken over. */
  #slowHolders(undisturbed: Plan, pauseMs: number, outlasts: string | undefined): Job[] {
    if (outlasts === undefined || pauseMs > 2 * longestLeaseMs) return [];
    const { points, bursts } = this.#runner.runQuickly(undisturbed, this.#timing);
    const late = this.#withPause(undisturbed, pauseMs);
    const lastChoice = undisturbed.deviations.at(-1)?.at ?? -1;
    return points.flatMap((point, at): Job[] => {
      if (point.kind !== 'message' || bursts.isIdle[at] || at <= lastChoice) return [];
      if (point.isDuringStart || !precedesPause(undisturbed, point, this.#timing)) return [];
      const untilMs = Math.floor(point.atMs) + this.#timing.longMs;
      const plan = deviate(late, at, point, { kind: 'hold', untilMs, outlasts });
      return [{ stage: 'late message', plan, kind: outlasts, isPromising: true }];
    });
  }

  #baselineOf(plan: Plan): Baseline {
    const plans = [plan, ...this.#pausesMs.map((ms) => this.#withPause(plan, ms))];
    const runs = bisected(plans, (each) => this.#run(each), messagesOf);
    const known = workAfterPause(runs[0]);
    const periods: Period[] = [{ pausesMs: [], newWork: [] }];
    for (const [index, ms] of this.#pausesMs.entries()) {
      const run = runs[index + 1];
      if (!hasPassed(run)) return { periods, pauseLimit: { ms, properties: brokenIn(run) } };
      const isSame = messagesOf(run) === messagesOf(runs[index]);
      const earlierMs = isSame ? (periods.pop() as Period).pausesMs : [];
      const newWork = workAfterPause(run).filter((work) => !known.includes(work));
      periods.push({ pausesMs: [...earlierMs, ms], newWork });
    }
    return { periods };
  }

  #withPause(plan: Plan, ms: number): Plan {
    const { position, untilMs } = plan.pause as NonNullable<Plan['pause']>;
    const laterMs = untilMs - this.#timing.longMs + ms;
    return { ...plan, pause: { position, untilMs: laterMs, idleFromMs: untilMs } };
  }

  /** Undefined if it throws, as a predicate may that does not expect a rejected operation. */
  #run(plan: Plan): PlannedRun | undefined {
    try {
      return this.#runner.runQuickly(plan, this.#timing);
    } catch {
      return undefined;
    }
  }
}

/** After a clean-up that breaks a property, a recorded run would blame the clean-up. */
const hasPassed = (run: PlannedRun | undefined): run is PlannedRun =>
  run?.outlook.result.kind === 'passed' &&
  run.audit.doubt === undefined &&
  run.outlook.cleanUps.every(({ atMs }) => atMs > run.operatedAtMs);

function brokenIn(run: PlannedRun | undefined): readonly string[] {
  const result = run?.outlook.result;
  if (result?.kind === 'suspected') return result.properties;
  return result?.kind === 'failed' && result.breach ? [result.breach.property] : [];
}

function workAfterPause(run: PlannedRun | undefined): string[] {
  const work = run?.points.flatMap(({ atMs }, at) =>
    atMs < (run.plan.pause?.untilMs ?? 0) ? [] : (keyOfWork(run.points, at) ?? []),
  );
  return [...new Set(work)];
}

/** The kinds of messages while the operations after the pause are under way. Undefined for a run that fails. */
function messagesOf(run: PlannedRun | undefined): string | undefined {
  if (!hasPassed(run)) return undefined;
  const { plan, points, operatedAtMs } = run;
  const names = points.flatMap((point, at) =>
    point.kind === 'message' &&
    point.atMs >= (plan.pause?.untilMs ?? 0) &&
    point.atMs <= operatedAtMs + 1
      ? (keyOfWork(points, at) ?? point.name)
      : [],
  );
  return [...new Set(names)].sort().join();
}
