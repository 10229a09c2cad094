/**
 * A lease that only a request takes over causes no work while it runs out, so no run shows its length.
 * Probes measure it: they repeat a plan with longer pauses before an operation. They decide nothing,
 * and only propose the plans in which that operation does other work because of the pause,
 * or in which a program exits.
 */
import type { OpaqueExecution } from '../../model/system/opaque-execution.ts';
import type { PauseLimit } from '../../model/system/schedule-report.ts';
import type { Observed } from '../conditions.ts';
import { bisected } from './bisection.ts';
import { mayWrite } from './names.ts';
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
import { directWork, messagesOfOperations, without, workAfterPause } from './work-after-pause.ts';

const usualDeadlinesMs = [
  ...[5, 10, 30, 60, 120].map((seconds) => seconds * 1000),
  ...[5, 10, 15, 30, 60, 120, 360, 720, 1440].map((minutes) => minutes * 60_000),
];

const justBefore = (ms: number): number => ms - Math.min(ms / 10, 60_000);
const justAfter = (ms: number): number => ms + Math.min(ms / 5, 60_000);

/** A pause must outlast a lease, but not a session or a key. So one ends on each side of a usual deadline. */
export function longerPausesMs({ longMs }: Timing, execution: OpaqueExecution): number[] {
  const { lookAheadMs, settleWithinMs } = execution;
  // The run should also settle within the horizon, since intended late writes may follow it.
  const longestMs = Math.max(lookAheadMs - settleWithinMs, lookAheadMs / 2);
  const all = usualDeadlinesMs.flatMap((ms) => [justBefore(ms), justAfter(ms)]);
  return [...new Set(all.map((ms) => Math.min(ms, longestMs)))].filter((ms) => ms > longMs);
}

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
  /** Whether they leave work out, as with an expired session. Then they may not repair a fault either. */
  readonly isRejected: boolean;
}

/** What pauses do without a fault. The periods end before the limit. */
interface Baseline {
  readonly periods: readonly Period[];
  readonly pauseLimit?: PauseLimit | undefined;
  /** Whether a program exits at the limit. Unlike an expiry, that is never intended. */
  readonly exits?: boolean;
}

/** What a pause changes only after a fault. */
interface Effect {
  readonly work: readonly string[];
  readonly fails: boolean;
}

export class Prober {
  readonly #runner: Runner;
  readonly #timing: Timing;
  readonly #pausesMs: readonly number[];
  readonly #baselines = new Map<string, Baseline>();

  constructor(runner: Runner, timing: Timing, execution: OpaqueExecution) {
    this.#runner = runner;
    this.#timing = timing;
    this.#pausesMs = longerPausesMs(timing, execution);
  }

  probe(plan: Plan): Pick<Baseline, 'pauseLimit'> & { readonly takeovers?: readonly Job[] } {
    const faultAt = plan.deviations.findIndex(({ kind }) => kind !== 'choose');
    const undisturbed =
      faultAt < 0 ? plan : { ...plan, deviations: plan.deviations.slice(0, faultAt) };
    const key = JSON.stringify(undisturbed);
    const baseline = this.#baselines.get(key) ?? this.#baselineOf(undisturbed);
    this.#baselines.set(key, baseline);
    const { periods, pauseLimit, exits } = baseline;
    if (faultAt < 0) {
      const takeovers = this.#holdersUntilExpiry(plan, periods);
      if (pauseLimit && exits) {
        const late = this.#withPause(plan, pauseLimit.ms);
        takeovers.push({ stage: 'orders', plan: late, kind: '', isPromising: true });
      }
      return { pauseLimit, takeovers };
    }
    const known = workAfterPause(this.#run(plan));
    const takeovers = periods
      .flatMap((period) => this.#deadlinesIn(period, plan, known))
      .filter(({ ms }) => hasPassed(this.#run(this.#withPause(undisturbed, ms))))
      .flatMap(({ ms, takeover }): Job[] => [
        {
          stage: 'fault',
          plan: this.#withPause(plan, ms),
          kind: kindOf(ms, takeover),
          isPromising: true,
        },
        ...this.#slowHolders(undisturbed, ms, takeover),
      ]);
    return { takeovers };
  }

  /** The pauses that have more effect than the one before. There are several if a lock surrounds a lease. */
  #deadlinesIn({ pausesMs, newWork, isRejected }: Period, plan: Plan, known: readonly string[]) {
    const effectOf = (ms: number): Effect => {
      if (ms === 0) return { work: [], fails: false };
      const run = this.#run(this.#withPause(plan, ms));
      const work = without(workAfterPause(run), [...known, ...newWork]);
      return { work, fails: !isRejected && !hasPassed(run) };
    };
    const effects = bisected([0, ...pausesMs], effectOf, (effect) => JSON.stringify(effect));
    return pausesMs.flatMap((ms, index) => {
      const [before, { work, fails }] = effects.slice(index) as [Effect, Effect];
      const [takeover] = without(work, before.work);
      return takeover || (fails && !before.fails) ? { ms, takeover } : [];
    });
  }

  /** A lease that is never released is taken over without a fault too. */
  #holdersUntilExpiry(plan: Plan, periods: readonly Period[]): Job[] {
    return periods.flatMap(({ pausesMs: [ms], newWork, isRejected }, index) => {
      if (ms === undefined) return [];
      const [takeover] = without(newWork, periods[index - 1]?.newWork ?? []);
      return this.#slowHolders(plan, ms, takeover, isRejected);
    });
  }

  /** Each message of the operation before the pause is held until the next has taken over. */
  #slowHolders(
    undisturbed: Plan,
    pauseMs: number,
    outlasts: string | undefined,
    isRejected = false,
  ): Job[] {
    if (outlasts === undefined || pauseMs > justAfter(longestLeaseMs)) return [];
    const { points, bursts } = this.#runner.runQuickly(undisturbed, this.#timing);
    const late = this.#withPause(undisturbed, pauseMs);
    const lastChoice = undisturbed.deviations.at(-1)?.at ?? -1;
    // Until its first write, a slow operation would only find its own session expired.
    let hasLease = !isRejected;
    return points.flatMap((point, at): Job[] => {
      if (point.kind !== 'message' || bursts.isIdle[at] || at <= lastChoice) return [];
      if (point.isDuringStart || !precedesPause(undisturbed, point, this.#timing)) return [];
      if (!hasLease) {
        hasLease = mayWrite(points, at);
        return [];
      }
      const untilMs = Math.floor(point.atMs) + this.#timing.longMs;
      const plan = deviate(late, at, point, { kind: 'hold', untilMs, outlasts });
      return [{ stage: 'late message', plan, kind: outlasts, isPromising: true }];
    });
  }

  #baselineOf(plan: Plan): Baseline {
    const plans = [plan, ...this.#pausesMs.map((ms) => this.#withPause(plan, ms))];
    const runs = bisected(plans, (each) => this.#run(each), messagesOf);
    const known = workAfterPause(runs[0]);
    const periods: Period[] = [{ pausesMs: [], newWork: [], isRejected: false }];
    for (const [index, ms] of this.#pausesMs.entries()) {
      const [run, messages] = [runs[index + 1], messagesOf(runs[index])];
      const isSame = messagesOf(run) === messages;
      if (!isSame) periods.at(-1)?.pausesMs.push(...this.#endOfPeriod(plan, index, messages));
      if (!hasPassed(run))
        return { periods, pauseLimit: { ms, properties: brokenIn(run) }, exits: hasExit(run) };
      const earlierMs = isSame ? (periods.pop() as Period).pausesMs : [];
      periods.push({
        pausesMs: [...earlierMs, ms],
        newWork: without(workAfterPause(run), known),
        isRejected: without(directWork(runs[0]), directWork(run)).length > 0,
      });
    }
    return { periods };
  }

  /** The longest pause below that at `index` with these messages, since a lease may end shortly before an unusual deadline. */
  #endOfPeriod(plan: Plan, index: number, messages: string | undefined): number[] {
    const fromMs = this.#pausesMs[index - 1] ?? this.#timing.longMs;
    const toMs = this.#pausesMs[index] as number;
    const stepMs = toMs > 300_000 ? 60_000 : 1000;
    const pausesMs: number[] = [];
    for (let ms = fromMs + stepMs; ms < toMs; ms += stepMs) pausesMs.push(ms);
    const isSame = (ms: number) => messagesOf(this.#run(this.#withPause(plan, ms))) === messages;
    const last = pausesMs[bisected(pausesMs, isSame, Boolean).lastIndexOf(true)];
    return last === undefined ? [] : [last];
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

const hasExit = (run: PlannedRun | undefined): boolean =>
  (run?.end.observed as Observed | undefined)?.exit !== undefined;

function brokenIn(run: PlannedRun | undefined): readonly string[] {
  const result = run?.outlook.result;
  if (result?.kind === 'suspected') return result.properties;
  return result?.kind === 'failed' && result.breach ? [result.breach.property] : [];
}

/** Undefined for a run that fails. */
const messagesOf = (run: PlannedRun | undefined): string | undefined =>
  hasPassed(run) ? messagesOfOperations(run) : undefined;
