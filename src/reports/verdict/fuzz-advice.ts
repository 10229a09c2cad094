/** What runs can do for a system whose check does not finish. */
import type { AnySystem, Property } from '../../model/index.ts';

/** The goals that only a check can decide. Runs test `settled` in their place; that of a design is not the user's. */
export const goalsOf = ({ properties, meter }: AnySystem): readonly string[] =>
  (properties as readonly Property[]).flatMap(({ kind, name }) =>
    kind === 'alwaysPossible' && meter === undefined ? name : [],
  );

/** Whether runs test nothing in place of the system's goals. */
export const lacksSettled = (system: AnySystem): boolean =>
  system.settled === undefined && goalsOf(system).length > 0;

export const fuzzAdvice = (system: AnySystem): string =>
  lacksSettled(system) ? 'declare `settled` and use fuzz' : 'use fuzz';
