/** The times of the decisions that replay a timed path at the message level. */
import type { CounterexampleConfig } from '../../../checker/counterexample.ts';
import type { Executed } from '../../../model/node/node.ts';
import type { Decision } from '../../../model/relation/decision.ts';
import { apply, initialState } from '../../../model/relation/relation.ts';
import { hasDeadline } from '../../../model/system/deadlines.ts';
import type { Instance } from '../../../model/system/instance.ts';
import type { Property } from '../../../model/system/property.ts';
import type { FullScope } from '../../../model/system/scope.ts';
import { boundsOf } from '../../../model/system/ticks.ts';
import { toMicroseconds } from '../../../simulator/kernel/sampling.ts';
import type { Hint } from './hints.ts';

export type RunTimes = NonNullable<CounterexampleConfig['times']>;

interface TakenMove {
  readonly decisions: readonly Decision[];
  readonly hint: Hint | undefined;
}

/**
 * Each move has the time of its step, and a deviation that of the move before. No timer fires early: if one is armed
 * later than in the path, it delays what follows. Undefined if the path has no times.
 */
export function runTimes(
  { instance, scope: { copies } }: { readonly instance: Instance; readonly scope: FullScope },
  property: Property,
  moves: readonly TakenMove[],
  endMs: number | undefined,
): RunTimes | undefined {
  if (endMs === undefined) return undefined;
  let [now, longestDelay] = [0, 0];
  const dueAt = new Map<string, number>();
  const noteTimers = (effects: readonly Executed[]): void => {
    for (const effect of effects) {
      if (effect.type !== 'arm') continue;
      const [minMs] = boundsOf(effect.timer.distribution);
      dueAt.set(`${effect.process} ${effect.timer.id}`, now + toMicroseconds(minMs));
    }
  };
  let step = initialState(instance, { copies });
  noteTimers(step.effects);
  const atUs = moves.flatMap(({ decisions, hint }, index) => {
    const nextMs = moves.slice(index + 1).find((move) => move.hint)?.hint?.atMs ?? endMs;
    let plannedMs = hint?.atMs;
    return decisions.map((decision) => {
      // A restart is part of the move of its crash, so it cannot come after the next one.
      if (decision.type === 'restart') plannedMs = Math.min(hint?.restartAtMs ?? 0, nextMs);
      const due = decision.type === 'fire' && dueAt.get(`${decision.process} ${decision.timer}`);
      const planned = plannedMs === undefined ? now : toMicroseconds(plannedMs);
      now = Math.max(now, planned, due || 0);
      // The obligation may have begun that much later. A recovery begins none.
      if (hint?.kind !== 'crash') longestDelay = Math.max(longestDelay, now - planned);
      step = apply(instance, step.state, decision, { copies });
      noteTimers(step.effects);
      return now;
    });
  });
  const untilUs = Math.max(now, toMicroseconds(endMs) + longestDelay);
  return { atUs, ...(hasDeadline(property) && { untilUs }) };
}
