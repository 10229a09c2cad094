/** A probe is a short walk that tries one operation, since a lease is often wrong only for a moment after a change of role. */
import { pick, type Random } from '../../../model/data/random-choice.ts';
import type { Decision } from '../../../model/relation/decision.ts';
import { isTick, type Strategy, spendsFault, subjectOf, type TimedGraph } from './graph.ts';

const maxSteps = 30;

/** Starts an operation, and takes the steps that follow from it. Older messages could end that moment, so they wait. */
export function probe(graph: TimedGraph, maxTicks: number, random: Random): Strategy {
  let older: ReadonlySet<string> | undefined;
  let [steps, ticks] = [0, 0];
  return (all) => {
    const enabled = all.filter((step) => !spendsFault(step));
    const pickWhere = (isWanted: (decision: Decision) => boolean) =>
      pick(
        enabled.filter(({ label: [first] }) => first && isWanted(first)),
        random,
      );
    if (older === undefined) {
      older = new Set(enabled.flatMap(({ label }) => label.map(subjectOf)));
      return pickWhere(({ type }) => type === 'invoke');
    }
    if (++steps > maxSteps) return undefined;
    const caused = pickWhere((one) => isProgress(one) && !older?.has(subjectOf(one)));
    if (caused !== undefined || ticks >= maxTicks) return caused;
    const tick = enabled.find(isTick);
    if (tick !== undefined) ticks++;
    return tick ?? pick(graph.urgentAmong(enabled), random);
  };
}

const isProgress = (decision: Decision): boolean =>
  ['deliver', 'durable', 'choose'].includes(decision.type) && !('duplicate' in decision);
