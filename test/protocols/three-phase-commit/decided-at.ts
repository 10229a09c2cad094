/** Extracts the decision times of processes from a run's trace. */
import type { Run } from '../../../src/index.ts';

/** The distinct times, in ms, at which processes with a matching address decided. */
export const decidedAt = ({ trace }: Run, namePattern: RegExp): readonly number[] => [
  ...new Set(
    trace.flatMap(({ atUs = 0, effects }) =>
      effects.some(
        (effect) =>
          effect.type === 'mark' && effect.name === 'decided' && namePattern.test(effect.process),
      )
        ? [atUs / 1000]
        : [],
    ),
  ),
];
