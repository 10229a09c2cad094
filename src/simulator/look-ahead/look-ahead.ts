/**
 * The rule that ends a run of real services: it goes on for `lookAheadMs` after its last operation
 * or fault, and jumps over idle time. What follows a jump is only a suspicion.
 */
import type { OpaqueExecution, RunWatch } from '../../model/system/opaque-execution.ts';
import type { State } from '../../model/system/state.ts';
import type { Simulation } from '../events/simulation.ts';
import type { PendingEvent } from '../kernel/pending.ts';
import { isPlanned } from '../run-length.ts';
import { canBeDelayed } from '../verdicts/settle-deadline.ts';
import type { Breach, BreachEvaluator } from './breaches.ts';
import { FastForward, quietMs } from './fast-forward.ts';
import { type CleanUp, maxSteps, type Outlook, type Result } from './outlook.ts';
import { type Pace, type Suspicion, slowGrowth } from './pace.ts';

/** What the timeline of a search knows better than the queue of events. */
export interface Steering {
  /** If all work has ended or waits, and nothing is held: when there last was new work. */
  quiescence(): { readonly activeAtMs: number } | undefined;
  readonly disturbedUntilMs: number;
}

export interface LookAheadOptions {
  readonly pace: Pace;
  readonly hasFaults: boolean;
  /** Without it, the simulation is an ordinary run whose recorded part is over. */
  readonly steering?: Steering;
  /** Whether to stop as soon as the end conditions hold. */
  readonly endsWhenSettled?: boolean;
}

/** If messages are in flight for so many steps of idle time, a jump postpones them too. */
const maxStepsInFlight = 200;

/** A period in which some end condition is false. */
interface Unsettled {
  readonly sinceMs: number;
  /** The number of jumps before it. */
  readonly jumps: number;
  readonly isLate: boolean;
  /** Whether a jump may have delayed a heartbeat that keeps the work from being taken over. */
  skipsWrites: boolean;
}

export class LookAhead {
  readonly #simulation: Simulation;
  readonly #evaluator: BreachEvaluator;
  readonly #options: LookAheadOptions;
  readonly #execution: OpaqueExecution;
  readonly #watch: RunWatch;
  readonly #forward: FastForward;
  readonly #cleanUps = new Map<Breach, CleanUp>();
  readonly #purges = new Set<string>();
  readonly #examined = new WeakSet<Breach>();
  #unsettled: Unsettled | undefined;
  #settled: State;
  #settledAfterMs = 0;
  /** Fixed when the run is first idle, so that a fault in late work does not move it. */
  #horizonMs: number | undefined;
  /** Whether the time to settle is over, and the timers that the work has armed have fired. */
  #isLate = false;
  #steps = 0;
  #stepsInFlight = 0;

  constructor(simulation: Simulation, evaluator: BreachEvaluator, options: LookAheadOptions) {
    this.#simulation = simulation;
    this.#evaluator = evaluator;
    this.#options = options;
    this.#execution = simulation.instance.system.execution as OpaqueExecution;
    this.#watch = simulation.watch as RunWatch;
    this.#forward = new FastForward(simulation, this.#watch, options.pace);
    this.#settled = simulation.state;
    for (const breach of evaluator.breaches.values()) this.#examined.add(breach);
    // Those of the recorded part may have been needed to settle.
    this.#watch.takePurges();
  }

  run(): Outlook {
    let result = this.#judgeState();
    try {
      while (result === undefined) result = this.#step();
    } catch (error) {
      // A predicate may not expect the data of a much later time, which is no bug of the programs.
      if (this.#forward.jumps.length === 0) throw error;
      const message = error instanceof Error ? error.message : String(error);
      result = { kind: 'threw', atMs: this.#nowMs, message };
    }
    this.#watch.setJumped(false);
    return {
      result,
      steps: this.#steps,
      pace: this.#options.pace,
      state: ['passed', 'threw'].includes(result.kind) ? this.#settled : this.#simulation.state,
      cleanUps: [...this.#cleanUps.values()],
      purges: [...this.#purges],
      settledAfterMs: this.#settledAfterMs,
      unlimitedFromMs: this.#forward.unlimitedFromMs,
    };
  }

  get #nowMs(): number {
    return this.#simulation.now / 1000;
  }

  #step(): Result | undefined {
    const before = this.#simulation.state;
    if (!this.#prepareStep() || !this.#simulation.advance()) return this.#judgeEnd();
    if (this.#simulation.state === before) return undefined;
    return ++this.#steps < maxSteps ? this.#judgeState(before) : { kind: 'endless' };
  }

  /** Jumps if the time before the next event is idle. Returns false if the run is over. */
  #prepareStep(): boolean {
    const [simulation, forward] = [this.#simulation, this.#forward];
    const { steering } = this.#options;
    const faultMs = steering?.disturbedUntilMs ?? simulation.lastFaultAt / 1000;
    const { operatedAtMs, terminationsEndAtMs } = this.#watch;
    if (forward.noteDisturbance(Math.max(faultMs, operatedAtMs(), terminationsEndAtMs())))
      this.#isLate = false;
    this.#isLate ||= steering === undefined;
    const quiescence = steering === undefined ? { activeAtMs: 0 } : steering.quiescence();
    if (quiescence === undefined) return true;
    const pending = simulation.pendingEvents().sort((a, b) => a.at - b.at);
    if (pending[0] === undefined || pending.some(isPlanned)) return true;
    forward.noteWork();
    forward.stayExactUntil(quiescence.activeAtMs + quietMs);
    return this.#passTime(pending, pending[0].at / 1000);
  }

  #passTime(pending: readonly PendingEvent[], nextMs: number): boolean {
    const [forward, unsettled] = [this.#forward, this.#unsettled];
    const { settleWithinMs, lookAheadMs } = this.#execution;
    const { disturbedUntilMs } = forward;
    const lateFromMs = disturbedUntilMs + settleWithinMs;
    this.#isLate ||= nextMs > lateFromMs && !this.#watch.awaitsWork(this.#nowMs, disturbedUntilMs);
    if (forward.isIdleAt(nextMs)) this.#horizonMs ??= disturbedUntilMs + lookAheadMs;
    const endMs = this.#endMs();
    if (nextMs > endMs) return false;
    // A recovery may count its polls, so the time to settle has no jumps.
    const isRecovering = unsettled !== undefined && this.#precedesJumps(unsettled);
    if (!forward.isIdleAt(nextMs) || (isRecovering && nextMs <= this.#dueMs(unsettled)))
      return true;
    const isInFlight = pending.some((event) => canBeDelayed(event, this.#simulation));
    if (isInFlight && ++this.#stepsInFlight < maxStepsInFlight) return true;
    this.#stepsInFlight = 0;
    const growth = isRecovering ? slowGrowth : this.#options.pace.growth;
    const latestMs = this.#isLate || nextMs > lateFromMs ? endMs : Math.min(lateFromMs, endMs);
    if (forward.jump(pending, growth, latestMs) && isRecovering)
      unsettled.skipsWrites ||=
        this.#watch.changedAtMs() > this.#dueMs(unsettled) - settleWithinMs / 2;
    return true;
  }

  #endMs(): number {
    const { lookAheadMs, settleWithinMs, mustSettleInTime } = this.#execution;
    const [unsettled, { disturbedUntilMs }] = [this.#unsettled, this.#forward];
    const fullMs = disturbedUntilMs + lookAheadMs;
    const afterFaultMs = disturbedUntilMs + Math.min(settleWithinMs, lookAheadMs);
    if (unsettled === undefined) return Math.max(this.#horizonMs ?? fullMs, afterFaultMs);
    const dueMs = this.#dueMs(unsettled);
    return mustSettleInTime && !unsettled.isLate ? dueMs : Math.max(fullMs, dueMs);
  }

  #dueMs({ sinceMs }: Unsettled): number {
    return Math.max(sinceMs, this.#forward.disturbedUntilMs) + this.#execution.settleWithinMs;
  }

  #precedesJumps({ jumps }: Unsettled): boolean {
    return jumps <= this.#forward.jumpsBeforeDisturbance;
  }

  #judgeState(before = this.#simulation.state): Result | undefined {
    const [{ state }, forward, unsettled] = [this.#simulation, this.#forward, this.#unsettled];
    const wereOpen = [...this.#evaluator.breaches.keys()];
    this.#evaluator.evaluateState(state);
    if (this.#evaluator.breaches.size === 0) this.#settled = state;
    const breaches = this.#openBreaches();
    const purges = this.#watch.takePurges();
    const violated = breaches.filter(({ isInvariant }) => isInvariant);
    const jumps = forward.jumps.length;
    if (violated.length > 0) return this.#failure(violated, this.#nowMs, jumps);
    if (breaches.length > 0) {
      const sinceMs = Math.min(...breaches.map(({ atMs }) => atMs));
      this.#unsettled ??= { sinceMs, jumps, isLate: this.#isLate, skipsWrites: false };
      return undefined;
    }
    this.#unsettled = undefined;
    if (unsettled === undefined) for (const purge of purges) this.#purges.add(purge);
    const purge = unsettled && this.#latePurge(unsettled, before, wereOpen);
    if (purge) return { kind: 'purged', atMs: this.#nowMs, purge };
    if (unsettled?.skipsWrites) return this.#suspicion('recovery', [], this.#nowMs);
    if (unsettled?.isLate === false)
      this.#settledAfterMs = Math.max(this.#settledAfterMs, this.#nowMs - forward.disturbedUntilMs);
    return this.#options.endsWhenSettled ? { kind: 'passed' } : undefined;
  }

  /** The purge of old rows, if any, by which this step has ended an overdue recovery. */
  #latePurge(unsettled: Unsettled, before: State, properties: readonly string[]) {
    if (!this.#precedesJumps(unsettled) || this.#nowMs <= this.#dueMs(unsettled)) return undefined;
    const { observed } = this.#simulation.state;
    return properties
      .flatMap((name) => this.#watch.changeBetween(before.observed, observed, name)?.purges ?? [])
      .find((purge) => this.#options.pace.purges?.includes(purge));
  }

  #judgeEnd(): Result {
    const unsettled = this.#unsettled;
    if (unsettled === undefined) return { kind: 'passed' };
    const { disturbedUntilMs, jumpsBeforeDisturbance } = this.#forward;
    const jumps = Math.max(unsettled.jumps, jumpsBeforeDisturbance);
    const atMs = Math.max(unsettled.sinceMs, disturbedUntilMs);
    return this.#failure(this.#openBreaches(), atMs, jumps);
  }

  #failure(breaches: readonly Breach[], atMs: number, jumps: number): Result {
    if (jumps > 0) return this.#suspicion('violation', breaches, atMs);
    return { kind: 'failed', atMs, breach: breaches[0] };
  }

  #suspicion(of: Suspicion['of'], breaches: readonly Breach[], atMs: number): Result {
    const properties = breaches.map(({ property }) => property);
    return { kind: 'suspected', of, properties, atMs, jumpMs: this.#forward.longestJumpMs(atMs) };
  }

  /** Without those that a clean-up has caused, or jumps that are known to be too long for them. */
  #openBreaches(): Breach[] {
    const { unlimitedFromMs = Infinity, jumps } = this.#forward;
    const misled = this.#options.pace.limit?.properties ?? [];
    return [...this.#evaluator.breaches.values()].filter((breach) => {
      if (!this.#examined.has(breach) && this.#isCleanUp(breach))
        this.#cleanUps.set(breach, { ...breach, fromMs: breach.atMs - (jumps.at(-1)?.ms ?? 0) });
      this.#examined.add(breach);
      const isMisled = breach.atMs > unlimitedFromMs && misled.includes(breach.property);
      return !this.#cleanUps.has(breach) && !isMisled;
    });
  }

  /** An update that hides rows may also be a wrong recovery, unless it needs no fault. */
  #isCleanUp({ change, atMs }: Breach): boolean {
    const { pace, hasFaults } = this.#options;
    if (change?.removal === undefined) return false;
    if (atMs >= (pace.cleanUpFromMs ?? Infinity)) return true;
    return this.#isLate && (change.removal === 'deletes' || !hasFaults);
  }
}
