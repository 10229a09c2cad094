import type { CallerModel } from '../../model.ts';
import type { CallerState } from '../../semantics/caller-state.ts';

/** The processes of a caller that have yet to start. Their own deadlines do not run. */
export const unstartedOf = (caller: CallerModel, { delay }: CallerState): readonly string[] =>
  delay === 'start' ? [caller.id] : [];
