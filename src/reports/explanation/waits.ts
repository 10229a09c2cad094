/** The waits behind the steps of a trace. Waiting is no step, so no slice has it. */
import { isEqualData } from '../../model/data/plain-data.ts';
import { nodeOfAddress } from '../../model/machine/effects.ts';
import { nodeOfDecision } from '../../model/relation/causality.ts';
import { isActing } from '../../model/relation/decision.ts';
import type { TraceEntry } from '../../model/relation/trace.ts';
import { ms } from '../story/words.ts';

interface Wait {
  readonly step: number;
  readonly text: string;
}

/** Remarks on the `shown` steps, if time matters: under timed timing, or where a process reads its clock. */
export function waitsIn(
  trace: readonly TraceEntry[],
  shown: readonly number[],
  isTimed: boolean,
): readonly Wait[] {
  if (trace[0]?.atUs === undefined) return [...clockReadings(trace, shown)];
  const hasClocks = trace.some((entry) => readingOf(entry) !== undefined);
  return isTimed || hasClocks ? [...silences(trace, new Set(shown))] : [];
}

const readingOf = ({ decision }: TraceEntry) => (isActing(decision) ? decision.now : undefined);

/** A shrunk run has no times, but its steps keep what they read from their clocks. */
function* clockReadings(trace: readonly TraceEntry[], shown: readonly number[]): Generator<Wait> {
  const readings = new Map<string | undefined, number>();
  for (const step of shown) {
    const entry = trace[step] as TraceEntry;
    const node = nodeOfDecision(entry.decision);
    const [before, now] = [readings.get(node), readingOf(entry)];
    if (now === undefined) continue;
    readings.set(node, now);
    if (now === (before ?? 0)) continue;
    yield {
      step,
      text: `clock of ${node}: ${before === undefined ? '' : `${ms(before)} -> `}${ms(now)} ms`,
    };
  }
}

/** Where a timer changes the state of a node whose messages from a peer have been lost: the length of that silence. */
function* silences(trace: readonly TraceEntry[], shown: ReadonlySet<number>): Generator<Wait> {
  const heardAtUs = new Map<string, number>();
  const firstLosses = new Map<string, { from: string; to: string; atUs: number }>();
  for (const [step, { decision, effects, atUs = 0 }] of trace.entries()) {
    if ('message' in decision) {
      const [from, to] = [nodeOfAddress(decision.from), nodeOfAddress(decision.to)];
      const link = `${from} ${to}`;
      if (decision.type === 'deliver') {
        heardAtUs.set(link, atUs);
        firstLosses.delete(link);
      } else if (!firstLosses.has(link)) firstLosses.set(link, { from, to, atUs });
    }
    if (decision.type !== 'fire' || !shown.has(step)) continue;
    if (effects.every((one) => one.type !== 'step' || isEqualData(one.before, one.after))) continue;
    for (const [link, { from, to, atUs: lostAtUs }] of firstLosses) {
      if (to !== nodeOfDecision(decision) || lostAtUs === atUs) continue;
      firstLosses.delete(link);
      const silenceMs = (atUs - (heardAtUs.get(link) ?? 0)) / 1000;
      yield { step, text: `${to} has received nothing from ${from} for ${ms(silenceMs)} ms` };
    }
  }
}
