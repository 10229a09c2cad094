/** Lets a simulated run last as long as the design's own durations. */
import { viewOf } from '../../model/relation/state-view.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { boundsOf } from '../../model/system/ticks.ts';
import type { Simulation } from '../../simulator/events/simulation.ts';
import { isDeclared } from '../bounds/timers.ts';
import { bodiesOf } from '../messages/progress.ts';

/** A run lasts this long, and as long again after a timer that it waits for. */
export const horizonMs = 2000;

/** A longer run advances in slices, between which its budget is tested. */
const sliceMs = 100;

/** A longer loop may be endless, which only a continuation can tell. */
const maxAwaitedSteps = 500;

/**
 * Returns a function that gives the next horizon of one run, or undefined at its end. The run goes on
 * until each node has had one timer of each long duration that it uses. With a `leadsTo`, whose trigger may come
 * late, that begins again whenever a body gets further than before.
 */
export function horizonsOfTimers({ properties }: AnySystem) {
  const hasAdvanced = properties.some(({ kind }) => kind === 'leadsTo')
    ? furthestSteps()
    : undefined;
  const elapsed = new Set<string>();
  let endMs = horizonMs;
  return (simulation: Simulation): number | undefined => {
    const pending = simulation.pendingEvents();
    const nextMs = Math.min(...pending.map(({ at }) => at / 1000)) + sliceMs;
    if (hasAdvanced?.(simulation) && pending.length > 0) {
      elapsed.clear();
      endMs = nextMs + horizonMs;
    }
    let isAwaited = false;
    for (const event of pending) {
      if (event.kind !== 'timer' || !isDeclared(event.process, event.timer)) continue;
      const key = [event.node, boundsOf(event.timer.distribution)].join();
      if (elapsed.has(key) || (event.at - event.armedAt) / 1000 <= horizonMs / 2) continue;
      isAwaited = true;
      if (event.at / 1000 > nextMs) continue;
      elapsed.add(key);
      endMs = nextMs + horizonMs;
    }
    return isAwaited || nextMs < endMs ? nextMs : undefined;
  };
}

/** Returns a function that tells whether a body has taken more steps than at any earlier call. */
function furthestSteps() {
  const furthest = new Map<string, number>();
  return ({ instance, state }: Simulation): boolean => {
    const further = bodiesOf(viewOf(instance, state)).filter(
      ({ name, history: { length } }) =>
        length > (furthest.get(name) ?? 0) && length <= maxAwaitedSteps,
    );
    for (const { name, history } of further) furthest.set(name, history.length);
    return further.length > 0;
  };
}
