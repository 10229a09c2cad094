/**
 * A design with declared durations as a timed automaton (Alur and Dill 1994). A location is a row of the call level with
 * its running clocks. Times are whole microseconds.
 */
import { formatDuration } from '../../../../model/data/format-duration.ts';
import { boundsOf } from '../../../../model/system/ticks.ts';
import { type FaultCounts, noFaults } from '../../fault-counts.ts';
import type { Call, CallFaults, Durations } from '../../model.ts';
import { type CallerState, requestKey } from '../../semantics/caller-state.ts';
import { byIndex, type Step, type Tables } from '../../tables.ts';
import { beyond, CallSpace, type SpaceOptions } from '../explicit/space.ts';
import { type Start, startsOf, timerStartsOf } from './clock-starts.ts';
import { type ClockKind, guardOf, isAge, isIdleSleep, type Wait, waitsOf } from './clocks.ts';
import { unstartedOf } from './unstarted.ts';
import { fromAny, fromZero } from './zone.ts';

/** A property that limits how long its obligations stay open. */
export interface Deadline {
  readonly withinMs: number;
  /** The obligations that are open in a view, given those before the step, if there was one. */
  openIn(view: number, before: readonly string[] | undefined): readonly string[];
}

/**
 * Each of the first two adds executions. `widened`: a cycle that only lets time pass is followed to its limit at once, so
 * the cost does not depend on how many rounds of an idle worker fit into a long timer. `coarse`: timeouts, backoffs and
 * the sleeps of idle workers may also end early, so their order makes no zones.
 */
export type Precision = 'coarse' | 'widened' | 'exact';

export interface AutomatonOptions extends SpaceOptions {
  readonly deadlines: readonly Deadline[];
  readonly precision: Precision;
}

export interface Clock {
  /** The column of the service or caller, or for a deadline -1 minus its index. */
  readonly owner: number;
  readonly kind: ClockKind;
  readonly name: string;
  readonly min: number;
  /** Infinity while the clock is paused. */
  readonly max: number;
  readonly isPaused: boolean;
}

export interface Location {
  readonly id: number;
  /** A state of `rows`. */
  readonly row: number;
  readonly clocks: readonly Clock[];
  /** The minimum of each clock, as far as the search respects it. */
  readonly guards: readonly number[];
  readonly limits: readonly number[];
  /** The index of the deadline that has passed, or -1. Such a location has no transitions. */
  readonly missed: number;
  /**
   * Beyond the constraint: the view of the first row that has left it, which properties keep seeing.
   * Steps go on from there only until the deadlines that were open in it are met or missed.
   */
  readonly cutView: number | undefined;
  transitions?: readonly Transition[];
}

export interface Transition {
  readonly step: Step;
  readonly cost: FaultCounts;
  /** The number of the clock that must have reached its minimum, or 0. */
  readonly guard: number;
  /** Absent for a step out of bounds. It runs the user's code, so it waits until the step is possible. */
  readonly resolve?: () => Target;
  target?: Target;
}

/** A location, and for each of its clocks the source of its value. */
type Target = { readonly location: Location; readonly sources: readonly number[] };

/** The step out of the bounds. */
export const exit: Transition = { step: beyond, cost: noFaults, guard: 0 };

const toMicroseconds = (ms: number): number => Math.round(ms * 1000);

export class Automaton {
  /** The rows, without any bound on faults. */
  readonly rows: CallSpace;
  readonly #tables: Tables;
  readonly #durations: Durations;
  readonly #deadlines: readonly Deadline[];
  readonly #admits: SpaceOptions['admits'];
  readonly #isCoarse: boolean;
  readonly #locations = new Map<string, Location>();
  readonly #blocked = new Map<string, boolean>();
  readonly #waits: readonly ((state: number) => readonly Wait[])[];

  constructor(
    tables: Tables,
    faults: CallFaults,
    { deadlines, precision, ...options }: AutomatonOptions,
  ) {
    const { durations } = faults;
    if (durations === undefined)
      throw new Error('invariant broken: a timed automaton needs declared durations');
    const unbounded = { ...faults, timeouts: Infinity, crashes: faults.crashes > 0 ? Infinity : 0 };
    this.rows = new CallSpace(tables, unbounded, {
      ...options,
      subsumes: true,
      admits: () => true,
    });
    this.#admits = options.admits;
    this.#tables = tables;
    this.#durations = durations;
    this.#deadlines = deadlines;
    this.#isCoarse = precision === 'coarse';
    this.#waits = [
      ...tables.services.map(({ service, states }) =>
        byIndex((state) =>
          (service.timerDurations?.(states.all[state]) ?? []).map(({ name, after }): Wait => {
            const [minMs, maxMs] = boundsOf(after);
            return { kind: 'timer', name, minMs, maxMs };
          }),
        ),
      ),
      ...tables.callers.map(({ caller, states }) =>
        byIndex((state) => waitsOf(caller, states[state] as CallerState, durations)),
      ),
    ];
  }

  /** Undefined if the initial state is beyond the constraint. */
  initial(): Target | undefined {
    this.rows.begin(() => {});
    return !this.#admits(this.rows.view(0))
      ? undefined
      : this.#target(undefined, 0, undefined, () => undefined);
  }

  transitionsOf(location: Location): readonly Transition[] {
    location.transitions ??= location.missed >= 0 ? [] : this.#transitions(location);
    return location.transitions;
  }

  #transitions(from: Location): readonly Transition[] {
    const { services, callers } = this.#tables;
    const { row, clocks, cutView } = from;
    const found: Transition[] = [];
    if (cutView !== undefined) {
      found.push(exit);
      if (!clocks.some(({ kind }) => kind === 'deadline')) return found;
    }
    this.rows.expand(row, (to, _, step) => {
      const cost = costOf(step);
      const { owner, name } = this.#guardOf(step);
      const guard = 1 + clocks.findIndex((one) => one.owner === owner && one.name === name);
      if (name !== undefined && guard === 0) return;
      const resolve = () => this.#target(from, to, owner, this.#startsIn(step, owner, row, to));
      found.push({ step, cost, guard, ...(to >= 0 && { resolve }) });
    });
    const sources = clocks.map((_, at) => at + 1);
    const add = (text: string, pauses: number, guard: number, next: Clock[], missed = -1) =>
      found.push({
        step: { of: 'nobody', kind: 0, text },
        cost: { ...noFaults, pauses },
        guard,
        resolve: () => ({ location: this.#location(row, next, missed, cutView), sources }),
      });
    for (const [at, { owner, name }] of clocks.entries()) {
      const { withinMs } = this.#deadlines[-1 - owner] ?? {};
      if (withinMs !== undefined)
        add(this.#describeMiss(withinMs, name, row), 0, at + 1, [...clocks], -1 - owner);
    }
    if (this.#durations.pauses === 0) return found;
    const ids = [
      ...services.map(({ service }) => service.id),
      ...callers.map(({ caller }) => caller.id),
    ];
    for (const [column, id] of ids.entries()) {
      const isHeld = ({ owner, max }: Clock) => owner === column && max < Infinity;
      const paused = clocks.map((one) =>
        isHeld(one) ? { ...one, max: Infinity, isPaused: true } : one,
      );
      if (clocks.some(isHeld))
        add(`${id}: ${column < services.length ? 'its timers pause' : 'pauses'}`, 1, 0, paused);
    }
    return found;
  }

  /** The column that takes a step, and the name of the clock that must be due, if there is one. */
  #guardOf(step: Step): { readonly owner?: number; readonly name?: string | undefined } {
    if (step.of === 'caller')
      return { owner: this.#columnOf(step.caller.id), name: guardOf(step.from, step.step) };
    if (step.of !== 'service') return {};
    const owner = this.#tables.services.findIndex(({ service }) => service === step.service);
    return { owner, name: step.isAlert ? undefined : step.name };
  }

  #columnOf(id: string): number {
    const { services, callers } = this.#tables;
    return services.length + callers.findIndex(({ caller }) => caller.id === id);
  }

  #startsIn(step: Step, actor: number | undefined, from: number, to: number) {
    const { services, callers } = this.#tables;
    const [before, after] = [this.rows.values(from), this.rows.values(to)];
    const starts = callers.map(({ caller, states }, at) => {
      const column = services.length + at;
      const own = step.of === 'caller' && column === actor ? step.step : undefined;
      if (own === undefined && before[column] === after[column]) return undefined;
      const pair = [before, after].map((values) => states[values[column] as number]);
      return startsOf(caller, pair as [CallerState, CallerState], own);
    });
    const timers = timerStartsOf(step);
    return (owner: number, name: string): Start | undefined =>
      timers !== undefined && services[owner]?.service === timers.service
        ? timers.starts.get(name)
        : starts[owner - services.length]?.get(name);
  }

  #target(
    from: Location | undefined,
    row: number,
    actor: number | undefined,
    startOf: (owner: number, name: string) => Start | undefined,
  ): Target {
    const values = this.rows.values(row);
    const view = this.rows.view(row);
    const running = from?.clocks ?? [];
    const clocks: Clock[] = [];
    const sources: number[] = [];
    const add = (owner: number, { kind, name, minMs, maxMs, isKeptOnly }: Wait): void => {
      const numberOf = (wanted?: string) =>
        1 + running.findIndex((one) => one.owner === owner && one.name === wanted);
      const start = startOf(owner, name);
      const kept = start === undefined ? running[numberOf(name) - 1] : undefined;
      if (kept === undefined && isKeptOnly === true) return;
      // A process that is still paused does not react when another one unblocks its call.
      const isUnblocked = owner !== actor && kind === 'call';
      const isPaused = isUnblocked
        ? running.some((one) => one.owner === owner && one.isPaused && one.kind !== 'late')
        : start?.pausedWith?.some((one) => running[numberOf(one) - 1]?.isPaused);
      // A wait of no time may take as long as a call. So no loop of such waits can stop the time.
      const max = isPaused
        ? Infinity
        : toMicroseconds(maxMs) || toMicroseconds(this.#durations.callsWithinMs);
      const min = toMicroseconds(minMs);
      clocks.push(kept ?? { owner, kind, name, min, max, isPaused: isPaused === true });
      const source = numberOf(kept === undefined ? start?.from : name);
      sources.push(source || (start?.isUnknown === true ? fromAny : fromZero));
    };
    for (const [column, waitsIn] of this.#waits.entries())
      for (const wait of waitsIn(values[column] as number))
        if (!(wait.unlessBlocked && this.#isBlocked(wait.unlessBlocked, values))) add(column, wait);
    for (const [index, { withinMs, openIn }] of this.#deadlines.entries()) {
      const owner = -1 - index;
      const before = from && running.flatMap((one) => (one.owner === owner ? one.name : []));
      for (const name of openIn(view, before))
        if (
          from?.cutView === undefined
            ? !this.#unstarted(values).includes(name)
            : before?.includes(name)
        )
          add(owner, { kind: 'deadline', name, minMs: withinMs + 0.001, maxMs: Infinity });
    }
    const cutView = from?.cutView ?? (this.#admits(view) ? undefined : view);
    return { location: this.#location(row, clocks, -1, cutView), sources };
  }

  #describeMiss(withinMs: number, name: string, row: number): string {
    const text = `the deadline of ${formatDuration(withinMs)}${name && ` for ${name}`} passes`;
    const values = this.rows.values(row);
    const [idle] = this.#unstarted(values);
    return name === '' && idle ? `${text}; ${idle} has not been requested yet` : text;
  }

  #unstarted(values: Int32Array): readonly string[] {
    const { services, callers } = this.#tables;
    return callers.flatMap(({ caller, states }, at) =>
      unstartedOf(caller, states[values[services.length + at] as number] as CallerState),
    );
  }

  #isBlocked(call: Call, values: Int32Array): boolean {
    const { services } = this.#tables;
    const column = services.findIndex(({ service }) => service === call.service);
    const key = `${values[column]} ${requestKey(call)}`;
    if (!this.#blocked.has(key)) {
      const state = services[column]?.states.all[values[column] as number];
      this.#blocked.set(key, call.service.execute(state, call.request).length === 0);
    }
    return this.#blocked.get(key) as boolean;
  }

  /**
   * Reduction (coarse guards): the lower bounds of a caller's timeouts, backoffs, delays and idle
   * sleeps are omitted, so extrapolation forgets the order of these clocks. A weaker guard only
   * adds executions, so what holds for all of them holds for the design. A witness may be spurious,
   * and counts only if `earliestTimes` fits it to the true bounds. "zones reach exactly what a
   * search in discrete time reaches" in `timed-agreement.integration.test.ts` checks both
   * directions.
   */
  #mayEndEarly({ owner, kind, name }: Clock, values: Int32Array): boolean {
    const { services, callers } = this.#tables;
    const { caller, states } = callers[owner - services.length] ?? {};
    if (!this.#isCoarse || isAge(kind) || caller === undefined) return false;
    const state = states?.[values[owner] as number] as CallerState;
    return kind !== 'sleep' || isIdleSleep(caller, state, name);
  }

  #location(
    row: number,
    clocks: readonly Clock[],
    missed: number,
    cutView: number | undefined,
  ): Location {
    const names = clocks.map(({ owner, name, min, max }) => `${owner} ${min} ${max} ${name}`);
    const values = this.rows.values(row);
    const key = `${values.join()} ${missed} ${cutView} ${names.join('\n')}`;
    const known = this.#locations.get(key);
    if (known !== undefined) return known;
    // Beyond the constraint, only time bounds the rounds of a worker.
    const guards = clocks.map((one) =>
      cutView === undefined && this.#mayEndEarly(one, values) ? 0 : one.min,
    );
    const limits = clocks.map(({ max }) => max);
    const location = { id: this.#locations.size, row, clocks, guards, limits, missed, cutView };
    this.#locations.set(key, location);
    return location;
  }
}

function costOf(step: Step): FaultCounts {
  if (step.of === 'caller') return { timeouts: step.timeouts, crashes: step.crashes, pauses: 0 };
  return step.of === 'orchestrator' ? { ...noFaults, [step.cost]: 1 } : noFaults;
}
