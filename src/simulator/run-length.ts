/** The length of a run whose programs set timers that no declaration shows. */
import type { RunWatch } from '../model/system/opaque-execution.ts';
import type { Simulation, StateListener } from './events/simulation.ts';
import type { PendingEvent } from './kernel/pending.ts';
import type { RunSettings } from './run-settings.ts';

/** The run advances in slices. It ends after so many in which it has had nothing to wait for. */
const slices = { ms: 1000, quiet: 2 };

const plannedKinds = ['fault', 'signal', 'operation', 'ask'];

/** Whether the event is an operation, or the start or end of a fault. */
export const isPlanned = ({ kind }: PendingEvent): boolean => plannedKinds.includes(kind);

/** A loop without a limit runs until the horizon, so a later horizon would be another workload. */
export const hasEndlessLoop = ({ workload = [] }: RunSettings): boolean =>
  workload.some(({ operations, untilMs }) => operations === undefined && untilMs === undefined);

/** Runs to each horizon that `next` gives, and returns the last. */
export function runToHorizons(
  simulation: Simulation,
  firstMs: number,
  next: (simulation: Simulation) => number | undefined,
  onState: StateListener,
): number {
  let isCutShort = false;
  for (let horizonMs = firstMs; ;) {
    simulation.run(horizonMs, (state) => {
      isCutShort = !onState(state);
      return !isCutShort;
    });
    const laterMs = isCutShort || simulation.isDrained ? undefined : next(simulation);
    if (laterMs === undefined) return horizonMs;
    horizonMs = laterMs;
  }
}

/**
 * Runs to the horizon, and then on until every operation has started, every fault has ended, and the timers that
 * they may have armed have fired. Returns the horizon that it has reached.
 */
export function runPastTimers(
  simulation: Simulation,
  watch: RunWatch,
  horizonMs: number,
  onState: StateListener,
): number {
  let isCutShort = false;
  const listener: StateListener = (state) => {
    isCutShort = !onState(state);
    return !isCutShort;
  };
  let [nowMs, endMs, disturbedUntilMs] = [0, horizonMs, 0];
  while (!isCutShort && !simulation.isDrained) {
    const isDisturbed = simulation.pendingEvents().some(isPlanned);
    // A fault at a point can begin and end within one slice, and a termination has no pending event.
    const faultEndMs = Math.max(simulation.lastFaultAt / 1000, watch.terminationsEndAtMs());
    if (isDisturbed) disturbedUntilMs = nowMs + slices.ms;
    else if (faultEndMs > 0)
      disturbedUntilMs = Math.max(disturbedUntilMs, Math.min(faultEndMs, nowMs) + slices.ms);
    if (disturbedUntilMs > nowMs || watch.awaitsTimer(nowMs, disturbedUntilMs))
      endMs = Math.max(endMs, nowMs + (1 + slices.quiet) * slices.ms);
    if (nowMs >= endMs) break;
    nowMs = Math.min(nowMs + slices.ms, endMs);
    simulation.run(nowMs, listener);
  }
  return endMs;
}
