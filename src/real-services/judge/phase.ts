/** The phases of a look-ahead. In all but `settled`, some end condition is false. */

export type Phase =
  | { readonly kind: 'settled' }
  /** Every poll runs, since a recovery may count them. */
  | ({ readonly kind: 'settling' } & Unsettled)
  /** The time to settle is over, but every poll still runs, since the run has seemed stuck. */
  | ({ readonly kind: 'confirming'; readonly untilStep: number } & Unsettled)
  | ({ readonly kind: 'skipping' } & Unsettled);

export interface Unsettled {
  readonly sinceMs: number;
  /** The number of jumps before that time. */
  readonly jumps: number;
  readonly isLate: boolean;
  /** Whether a jump may have delayed a heartbeat that keeps the work from being taken over. */
  skipsWrites: boolean;
}

/** A new disturbance leads back to `settling`. */
const successors: Readonly<Record<Phase['kind'], readonly Phase['kind'][]>> = {
  settled: ['settling'],
  settling: ['settled', 'confirming', 'skipping'],
  confirming: ['settled', 'settling', 'skipping'],
  skipping: ['settled', 'settling'],
};

export function transition(from: Phase, to: Phase): Phase {
  if (successors[from.kind].includes(to.kind)) return to;
  throw new Error(`invariant broken: a look-ahead cannot go from ${from.kind} to ${to.kind}`);
}
