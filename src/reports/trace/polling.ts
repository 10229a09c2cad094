/** Folds the steps that a lane repeats without changing anything. */
import type { Draft } from './drafts.ts';

/** The greatest number of steps in one round of polling. */
const maxPeriod = 16;

/** Keeps the last round, since that is the one whose reads can be stale when the lane acts. */
export function withoutIdlePolling(drafts: readonly Draft[]): readonly Draft[] {
  const idle = new Map<string | undefined, Draft[]>();
  const folded = new Set<Draft>();
  for (const draft of drafts) {
    const run = idle.get(draft.lane) ?? [];
    const isIdle = draft.changes.length === 0 && draft.kind !== 'fault';
    if (isIdle) run.push(draft);
    else fold(run, folded);
    idle.set(draft.lane, isIdle ? run : []);
  }
  for (const run of idle.values()) fold(run, folded);
  return drafts.filter((draft) => !folded.has(draft));
}

function fold(run: readonly Draft[], folded: Set<Draft>): void {
  for (let end = run.length; end > 0; ) {
    const { period, length } = repetitionBefore(run, end);
    for (let back = period; back < length; back++) {
      const kept = run[end - 1 - (back % period)] as Draft;
      kept.repeats = (kept.repeats ?? 1) + 1;
      folded.add(run[end - 1 - back] as Draft);
    }
    end -= length;
  }
}

/** The longest periodic stretch that ends before `end`, or else the one step there. */
function repetitionBefore(run: readonly Draft[], end: number) {
  let longest = { period: 1, length: 1 };
  for (let period = 1; period <= maxPeriod && period < end; period++) {
    let length = period;
    while (length < end && run[end - 1 - length]?.text === run[end - 1 - length + period]?.text)
      length++;
    const round = run.slice(end - period, end);
    // Half of a transaction would make no sense.
    if (round.some(({ kind }) => kind === 'commit' || kind === 'rollback'))
      length -= length % period;
    // Two equal attempts are no polling yet.
    const minRounds = round.some(({ isPause }) => isPause) ? 2 : 3;
    if (length >= minRounds * period && length > longest.length) longest = { period, length };
  }
  return longest;
}
