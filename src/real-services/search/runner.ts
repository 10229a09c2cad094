/**
 * Executes plans. A run reuses the steps of earlier ones, and ends as soon as it has settled and is quiet. One that
 * seems to fail is executed anew as an ordinary run, which decides.
 */
import { constant } from '../../model/data/distribution.ts';
import { withoutClockOrRandom } from '../../model/machine/purity.ts';
import { viewOf } from '../../model/relation/state-view.ts';
import type { PlannedOperation } from '../../model/situation/scenario.ts';
import type { AuditResult, OpaqueExecution } from '../../model/system/opaque-execution.ts';
import type { AnySystem } from '../../model/system/system.ts';
import type { View } from '../../model/system/view.ts';
import { Simulation } from '../../simulator/events/simulation.ts';
import type { Run } from '../../simulator/options.ts';
import { type PreparedSystem, prepareSystem, withOperations } from '../../simulator/prepared.ts';
import { simulate } from '../../simulator/run.ts';
import { settingsOf } from '../../simulator/run-settings.ts';
import { createPropertyEvaluator } from '../../simulator/verdicts/property-evaluator.ts';
import { type Executor, StepCache } from '../node/executor.ts';
import { runSetUp } from '../start-up.ts';
import type { TestBed } from '../test-bed.ts';
import { Bursts } from './bursts.ts';
import { startMsOf } from './pauses.ts';
import type { Plan, Point, Timing } from './plan.ts';
import { type Course, PlannedTimeline } from './timeline.ts';

/** What is searched. */
export interface Subject {
  readonly system: AnySystem;
  readonly execution: OpaqueExecution;
  readonly parameters: View['parameters'];
  readonly operations: readonly PlannedOperation[];
  readonly testBed: TestBed;
}

export interface PlannedRun {
  readonly points: readonly Point[];
  readonly bursts: Bursts;
  readonly audit: AuditResult;
  readonly end: View;
  /** The ordinary run, if it has violated a property. */
  readonly failure?: Run;
}

type Times = Pick<Timing, 'firstOperationMs' | 'quietMs'>;

const maxSteps = 200_000;
/** All caches together hold at most twice as many. */
const keptCharacters = 60_000_000;
const seed = 1;
const instantly = { latency: constant(0), forceLatency: constant(0), think: constant(0) };
const recording = {
  traceLevel: 'off',
  answerWithinMs: 1000,
  histograms: undefined,
  listener: undefined,
} as const;

export class Runner {
  readonly #subject: Subject;
  /** The faults and workloads of scenarios are for the random schedules. */
  readonly #system: AnySystem;
  readonly #caches = new Map<Executor, StepCache>();
  readonly #prepared = new Map<string, PreparedSystem>();

  constructor(subject: Subject, keepsSteps = true) {
    this.#subject = subject;
    this.#system = { ...subject.system, scenarios: {} };
    const { real } = subject.testBed.deployment;
    for (const { executor } of keepsSteps ? real : [])
      this.#caches.set(executor, new StepCache(keptCharacters / real.length));
  }

  /** When the clocks of the nodes start. */
  get startMs(): number {
    return runSetUp(this.#subject.testBed.deployment);
  }

  run(plan: Plan, times: Times): PlannedRun {
    const { isBroken, suspectAtMs, ...quick } = this.#runQuickly(plan, times);
    if (suspectAtMs === undefined) return quick;
    const timeline = this.#timelineOf(plan, times, () => false);
    timeline.lastUntil(
      Math.max(suspectAtMs, plan.deviations.at(-1)?.atMs ?? 0, plan.pause?.untilMs ?? 0),
    );
    const options = { ...this.#optionsOf(plan), trace: 'decisions' } as const;
    const run = simulate(this.#system, options, true, timeline);
    const { points } = timeline;
    const [audit, isViolated] = [run.audit as AuditResult, run.verdict === 'violated'];
    const isSame = isViolated || (!isBroken && timeline.hasFollowedPlan);
    const doubt = audit.doubt ?? (isSame ? undefined : differentRun);
    return {
      points,
      bursts: new Bursts().read(points),
      audit: { ...audit, doubt },
      end: run.end,
      ...(isViolated && { failure: run }),
    };
  }

  #runQuickly(plan: Plan, times: Times) {
    const { execution, testBed } = this.#subject;
    const options = this.#optionsOf(plan);
    const prepared =
      this.#prepared.get(`${plan.order}`) ??
      withOperations(prepareSystem(this.#system, options.parameters), options);
    this.#prepared.set(`${plan.order}`, prepared);
    const { startMs } = this;
    const evaluator = createPropertyEvaluator(prepared.instance);
    const isSettled = () => evaluator.liveness.every(({ isViolated }) => !isViolated);
    const bursts = new Bursts();
    let [steps, settledAtMs, isBroken] = [0, 0, false];
    const timeline = this.#timelineOf(plan, times, (nextMs) => {
      const { activeAtMs, newAtMs } = bursts.read(timeline.points);
      const { disturbedUntilMs: busyUntilMs, now } = timeline;
      if (!isSettled())
        return nextMs > Math.max(busyUntilMs, settledAtMs) + execution.settleWithinMs;
      if (nextMs <= Math.max(busyUntilMs, activeAtMs) + times.quietMs) return false;
      if (plan.awaitsRecovery && nextMs <= busyUntilMs + execution.settleWithinMs) return false;
      if (!timeline.hasFollowedPlan) return nextMs > (plan.deviations.at(-1)?.atMs ?? 0);
      const armedUntil = startMs + Math.max(busyUntilMs, newAtMs) + 1;
      const { timers } = testBed.log;
      return !timers.awaits(startMs + now / 1000, armedUntil, execution.timersUpToMs, true);
    });
    const settings = settingsOf(undefined, options);
    return withoutClockOrRandom(() => {
      const simulation = new Simulation(prepared, settings, [], seed, recording, timeline);
      simulation.execution.observer = () => {};
      for (const [executor, cache] of this.#caches) executor.cache = cache;
      try {
        isBroken = !evaluator.evaluateState(simulation.state);
        if (!isBroken)
          simulation.run(Number.MAX_SAFE_INTEGER / 1000, (state) => {
            if (isSettled()) settledAtMs = timeline.now / 1000;
            isBroken = !evaluator.evaluateState(state);
            return !isBroken && ++steps < maxSteps;
          });
      } finally {
        for (const executor of this.#caches.keys()) executor.cache = undefined;
      }
      const end = viewOf(prepared.instance, simulation.state);
      const isEndless = steps >= maxSteps;
      const suspectAtMs = isBroken
        ? timeline.now / 1000
        : isSettled() || isEndless
          ? undefined
          : settledAtMs;
      const audit = execution.audit({
        end,
        hasFailed: false,
        hasFaults: plan.deviations.length > 0,
      });
      const doubt =
        audit.doubt ??
        (isEndless ? endlessRun : timeline.hasFollowedPlan ? undefined : differentRun);
      const { points } = timeline;
      return {
        points,
        bursts: bursts.read(points),
        audit: { ...audit, doubt },
        end,
        isBroken,
        suspectAtMs,
      };
    });
  }

  #optionsOf({ order }: Plan) {
    const { parameters, operations: all } = this.#subject;
    const operations = order.map((index) => all[index] as PlannedOperation);
    return { ...instantly, seed, parameters, operations };
  }

  #timelineOf(plan: Plan, times: Times, endsBefore: Course['endsBefore']): PlannedTimeline {
    const { operations, testBed } = this.#subject;
    const { startMs } = this;
    const startsMs = new Map<string, number[]>();
    for (const [position, index] of plan.order.entries()) {
      const { process } = operations[index] as PlannedOperation;
      const atMs = startMsOf(plan, position, times.firstOperationMs);
      startsMs.set(process, [...(startsMs.get(process) ?? []), atMs]);
    }
    const timerMsOf = (node: string, nowMs: number) =>
      testBed.log.timers.longestDue(node, startMs + nowMs);
    return new PlannedTimeline({ deviations: plan.deviations, startsMs, timerMsOf, endsBefore });
  }
}

const differentRun =
  'the same schedule has led to two different runs, so a node is nondeterministic';

const endlessRun = `a run did not come to rest in ${maxSteps.toLocaleString('en')} steps; look for a loop that never sleeps, or use fuzz`;
