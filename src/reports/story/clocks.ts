/** The clocks that differ from the time of a trace. A step that reads one cannot be understood from its time alone. */
import { nodeOfDecision } from '../../model/relation/causality.ts';
import { isActing } from '../../model/relation/decision.ts';
import type { TraceEntry } from '../../model/relation/trace.ts';
import { ms } from './words.ts';

/** The first wrong reading of each node in these steps, such as `clock of b reads 60 ms, 10 ms ahead`. */
export function skewedClocks(entries: readonly TraceEntry[]): readonly string[] {
  const readings = new Map<string | undefined, string>();
  for (const { decision, atUs } of entries) {
    if (!isActing(decision) || decision.now === undefined || atUs === undefined) continue;
    const skewUs = Math.round(decision.now * 1000 - atUs);
    if (skewUs === 0) continue;
    const node = nodeOfDecision(decision);
    const skew = `${ms(Math.abs(skewUs) / 1000)} ms ${skewUs > 0 ? 'ahead' : 'behind'}`;
    if (!readings.has(node))
      readings.set(node, `clock of ${node} reads ${ms(decision.now)} ms, ${skew}`);
  }
  return [...readings.values()];
}
