/**
 * A reference model of load shedding with one server: plain code over times, without machines. It follows
 * src/patterns/services/README.md.
 */
export interface SheddingCase {
  /** The queue length; null for unbounded. */
  readonly queue: number | null;
  readonly discipline: 'fifo' | 'lifo';
  /** The CoDel (controlled delay) settings, or null. */
  readonly sheds: { readonly intervalMs: number; readonly targetMs: number } | null;
}

export interface SheddingCall {
  readonly atMs: number;
  readonly takesMs: number;
  readonly priority: number;
}

/** For each call how and when it ends. */
export function sheddingReference(
  { queue, discipline, sheds }: SheddingCase,
  calls: readonly SheddingCall[],
): readonly (readonly [ends: string, atMs: number])[] {
  const never = Number.POSITIVE_INFINITY;
  const ends: [string, number][] = calls.map(() => ['', 0]);
  const callAt = (index: number): SheddingCall => calls[index] as SheddingCall;
  let line: { index: number; until: number }[] = [];
  let working: { index: number; until: number } | null = null;
  /** The time since which the queue has been non-empty. */
  let since: number | null = null;
  const leave = (index: number, now: number | null, reason: string): void => {
    line = line.filter((item) => item.index !== index);
    if (now !== null) ends[index] = [reason, now];
    if (line.length === 0) since = null;
  };
  /** Processes all events before that time. */
  const until = (now: number): void => {
    for (;;) {
      const first = line.reduce((one, other) => (other.until < one.until ? other : one), {
        index: -1,
        until: never,
      });
      const result = working?.until ?? never;
      if (Math.min(first.until, result) > now || (first.until === never && result === never))
        return;
      if (first.until < result) {
        leave(first.index, first.until, 'shed');
        continue;
      }
      ends[working?.index ?? 0] = ['reply', result];
      const max = Math.max(...line.map(({ index }) => callAt(index).priority));
      const best = line.filter(({ index }) => callAt(index).priority === max);
      const next = discipline === 'fifo' ? best[0] : best.at(-1);
      working =
        next === undefined
          ? null
          : { index: next.index, until: result + callAt(next.index).takesMs };
      if (next !== undefined) leave(next.index, null, '');
    }
  };
  calls.forEach(({ atMs, takesMs, priority }, index) => {
    until(atMs);
    if (working === null) {
      working = { index, until: atMs + takesMs };
      return;
    }
    const isStanding = sheds !== null && since !== null && atMs - since >= sheds.intervalMs;
    const wait = sheds === null ? never : isStanding ? sheds.targetMs : sheds.intervalMs;
    if (queue !== null && line.length >= queue) {
      const minPriority = Math.min(...line.map((item) => callAt(item.index).priority));
      const victim = line.findLast((candidate) => callAt(candidate.index).priority === minPriority);
      if (victim === undefined || priority <= minPriority) {
        ends[index] = ['full', atMs];
        return;
      }
      ends[victim.index] = ['shed', atMs];
      line = line.filter((item) => item !== victim);
    }
    since ??= atMs;
    line.push({ index, until: atMs + wait });
  });
  until(1e9);
  return ends;
}
