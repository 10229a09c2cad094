/** The times of the steps of a path. They come from its constraints alone, so they also test what the zones claim. */
import type { Clock } from './automaton.ts';
import { fromAny, fromZero } from './zone.ts';

export interface TimedStep {
  /** The clocks before the step, and the number of the one that must have reached its minimum, or 0. */
  readonly clocks: readonly Clock[];
  readonly guard: number;
  readonly sources: readonly number[];
  /** If the step closes a cycle that may be repeated any number of times: the number of steps before that cycle. */
  readonly repeatsFrom?: number | undefined;
}

/** The earliest time of each step in microseconds, or undefined if no times fit. All clocks start at zero. */
export function earliestTimes(steps: readonly TimedStep[]): readonly number[] | undefined {
  /** Event `later` comes at least `gap` after event `earlier`. Event 0 is the start. */
  const constraints: [earlier: number, later: number, gap: number][] = [];
  let startedAt: readonly (number | undefined)[] = steps[0]?.clocks.map(() => 0) ?? [];
  for (const [index, { clocks, guard, sources, repeatsFrom = Infinity }] of steps.entries()) {
    const event = index + 1;
    constraints.push([index, event, 0]);
    for (const [at, { min, max }] of clocks.entries()) {
      const start = startedAt[at];
      if (start === undefined) continue;
      if (guard === at + 1) constraints.push([start, event, min]);
      if (max < Infinity) constraints.push([event, start, -max]);
    }
    startedAt = sources
      .map((source) =>
        source === fromZero ? event : source === fromAny ? undefined : startedAt[source - 1],
      )
      .map((start) => (start !== undefined && start > repeatsFrom ? undefined : start));
  }
  // The longest paths, by Bellman and Ford. If they never settle, a cycle of constraints contradicts itself.
  const times = Array.from({ length: steps.length + 1 }, () => 0);
  for (let round = 0; round <= times.length && times[0] === 0; round++) {
    let isSettled = true;
    for (const [earlier, later, gap] of constraints) {
      const time = (times[earlier] as number) + gap;
      if (time <= (times[later] as number)) continue;
      times[later] = time;
      isSettled = false;
    }
    if (isSettled) return times.slice(1);
  }
  return undefined;
}
