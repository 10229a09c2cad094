/** The faults at a point. Their kinds, and the nodes that can suffer them, are those of `fuzz`. */
import type { NodeId } from '../../model/machine/effects.ts';
import type { ProcessFault } from '../../model/situation/faults.ts';
import { canSuffer } from '../../simulator/faults/process-faults.ts';
import { type Action, type Point, type Rules, type Step, shortOutageMs } from './plan.ts';

type FaultsAt = (points: readonly Point[], at: number, rules: Rules) => Action[];

/** A stall is a held message, which has its own stages. A new kind does not compile without an entry. */
const byKind: Readonly<Record<Exclude<ProcessFault['fault'], 'stall'>, FaultsAt>> = {
  reset: (points, at) => (points[at]?.kind === 'message' ? [{ kind: 'reset' }] : []),
  error: (points, at) => (points[at]?.kind === 'call' ? [{ kind: 'fail' }] : []),
  kill(points, at, { roles, timing, prunes }) {
    const { kind, from, to } = points[at] as Step;
    const outages = (victim: 'kill receiver' | 'kill sender', node: NodeId): Action[] =>
      canSuffer('kill', roles[node])
        ? [shortOutageMs, timing.longMs].map((forMs) => ({ kind: victim, forMs }))
        : [];
    if (kind === 'call') return [];
    if (kind !== 'message') return outages('kill receiver', to);
    return [
      ...outages('kill receiver', to),
      ...(prunes && isAnswered(points, at) ? [] : outages('kill sender', from)),
    ];
  },
  // SIGTERM kills a program that does not listen for it, and the kills are tried anyway.
  terminate: (points, at, { roles }) =>
    ((points[at] as Step).handlingSigterm ?? [])
      .filter((node) => canSuffer('terminate', roles[node]))
      .map((node) => ({ kind: 'terminate', node, forMs: shortOutageMs })),
};

export const faultsAt: FaultsAt = (points, at, rules) =>
  Object.values(byKind).flatMap((faults) => faults(points, at, rules));

/** If the response follows at once, to die after the message is to die before the response. */
function isAnswered(points: readonly Point[], at: number): boolean {
  const { from, to, ends, hasSiblings } = points[at] as Step;
  const next = points[points[at + 1]?.kind === 'commit' ? at + 2 : at + 1];
  const isBack = next?.kind === 'message' && next.from === to && next.to === from;
  return isBack && next.ends?.[1] === ends?.[0] && !hasSiblings;
}
