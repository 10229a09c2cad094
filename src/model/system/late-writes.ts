/** The late writes of real services that qualify a `holds`. */
import { formatMeasured } from '../data/format-duration.ts';

/** A write that has made an end condition true after the time to settle, or a clean-up that has made a property false. */
export interface LateWrite {
  readonly property: string;
  readonly isCleanUp: boolean;
  /** The node and its request. */
  readonly write: string;
  /** An upper bound, since skipped polls stretch time. It counts from the last operation or fault, and for a clean-up from the start. */
  readonly withinMs: number;
}

export interface LateWrites {
  /** For each property of real services: the latest write that made it true, and the earliest clean-up. Absent if there is none. */
  readonly lateWrites?: readonly LateWrite[];
}

export function mergeLateWrites(parts: readonly (LateWrites | undefined)[]): LateWrites {
  const weakest = new Map<string, LateWrite>();
  const weakness = ({ isCleanUp, withinMs }: LateWrite) => (isCleanUp ? -withinMs : withinMs);
  for (const late of parts.flatMap((part) => part?.lateWrites ?? [])) {
    const key = `${late.isCleanUp} ${late.property}`;
    const known = weakest.get(key);
    if (known === undefined || weakness(late) > weakness(known)) weakest.set(key, late);
  }
  return weakest.size === 0 ? {} : { lateWrites: [...weakest.values()] };
}

/** The end of a verdict's line, or nothing. */
export const lateWritesClause = ({ lateWrites = [] }: LateWrites = {}): string =>
  lateWrites
    .map(
      ({ property, isCleanUp, write, withinMs }) =>
        `; "${property}" holds only ${isCleanUp ? 'until a clean-up' : 'by a late write'}, within ${formatMeasured(withinMs)} (${write})`,
    )
    .join('');
