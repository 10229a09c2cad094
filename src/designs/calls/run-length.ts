/** Lets a simulated run last as long as the design's own durations. */
import { boundsOf } from '../../model/system/ticks.ts';
import type { Simulation } from '../../simulator/events/simulation.ts';
import { isDeclared } from '../bounds/timers.ts';

/** A run lasts this long, and as long again after a timer that it waits for. */
export const horizonMs = 2000;

/** A longer run advances in slices, between which its budget is tested. */
const sliceMs = 100;

/**
 * Returns a function that gives the next horizon of one run, or undefined at its end. The run goes on
 * until each node has had one timer of each long duration that it uses.
 */
export function horizonsOfTimers() {
  const elapsed = new Set<string>();
  let endMs = horizonMs;
  return (simulation: Simulation): number | undefined => {
    const pending = simulation.pendingEvents();
    const nextMs = Math.min(...pending.map(({ at }) => at / 1000)) + sliceMs;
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
