/** Reports how far a run has come, and predicts whether it will end before its load does. */
import { withRealGlobals } from '../model/machine/purity.ts';
import type { HorizonPlan } from '../model/situation/scenario.ts';
import { loadEndOf, maxExtraEvents } from './default-horizon.ts';
import type { Simulation, StateListener } from './events/simulation.ts';
import type { RunSettings } from './run-settings.ts';

/** Its times are virtual. */
export interface RunProgress {
  readonly events: number;
  readonly atMs: number;
  /** The end of the last loop that only time limits, or 0. */
  readonly loadEndMs: number;
  /** Present if the horizon comes before that, or the limit on events does at the rate so far. */
  readonly cut?: { readonly atMs: number; readonly by: 'horizon' | 'events' };
}

const eventsPerReport = 1000;
const minSampleMs = 1000;

/** Adds the reports to `onState`. A run without a `plan` ends at the horizon of its settings. */
export function withProgress(
  onState: StateListener,
  simulation: Pick<Simulation, 'now' | 'watch'>,
  { horizonMs, workload = [] }: RunSettings,
  plan: HorizonPlan | undefined,
  onProgress: (progress: RunProgress) => void,
): StateListener {
  const loadEndMs = loadEndOf(workload);
  let [events, extraEvents] = [0, 0];
  const cutAt = (nowMs: number): RunProgress['cut'] => {
    if (!plan?.coversLoad) return { atMs: plan?.lastMs ?? horizonMs, by: 'horizon' };
    // Real services have no limit on events, and a burst at the very start has no rate yet.
    if (simulation.watch !== undefined || nowMs < minSampleMs) return undefined;
    const leftMs = ((maxExtraEvents - extraEvents) * nowMs) / events;
    return { atMs: Math.max(nowMs, horizonMs) + leftMs, by: 'events' };
  };
  return (state) => {
    const atMs = simulation.now / 1000;
    if (atMs > horizonMs) extraEvents++;
    if (++events % eventsPerReport === 0) {
      const cut = cutAt(atMs);
      const progress = { events, atMs, loadEndMs, ...(cut && cut.atMs < loadEndMs && { cut }) };
      withRealGlobals(() => onProgress(progress));
    }
    return onState(state);
  };
}
