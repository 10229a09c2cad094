/** Offers: the enabled decisions, each with its effects. */

import {
  type ActingDecision,
  type Decision,
  type Executed,
  enabledDecisions,
  type FullScope,
  type State,
} from '../model/index.ts';
import { readsClock } from '../model/node/node.ts';
import { openImmediateChoices } from '../model/relation/choices.ts';
import { isActing } from '../model/relation/decision.ts';
import { partitions } from '../model/relation/enabled.ts';
import { type DecisionKind, decisionKinds, isFault, kindOf } from '../model/relation/kinds.ts';
import { faultNames } from '../model/system/state.ts';
import { currentVisit, type ExplorerSession, type Visit, visit } from './session.ts';

export interface Offer {
  readonly kind: DecisionKind;
  readonly decision: Decision;
  /** The effects of the decision, in order. */
  readonly effects: readonly Executed[];
  /** The next state. */
  readonly next: Visit;
}

/** All enabled decisions, ordered by kind. A crash in the middle of a step is one offer per crash point. */
export function offersOf(session: ExplorerSession): readonly Offer[] {
  const { instance, settings } = session;
  const { state } = currentVisit(session);
  // A manually chosen step has no time, so it cannot be offered if the run is timed and its machines read the clock.
  // Offer only the recorded next decision then.
  const hasTimes = session.loaded !== undefined || session.path[1]?.entry?.atUs !== undefined;
  if (hasTimes && instance.nodes.some(readsClock)) {
    const next = session.path[session.position + 1]?.entry?.decision;
    if (next === undefined) return [];
    const offer = offerOf(session, next);
    const isInterrupted = offer.kind === 'crashWithin';
    return [
      isInterrupted
        ? { ...offer, effects: uninterruptedEffects(session, session.position + 1) }
        : offer,
    ];
  }
  const { timing } = settings;
  const scope = scopeOf(session);
  // Leave partitions out here, because their number grows exponentially with the nodes. `cutsOf` adds them below.
  const limits = { scope: { ...scope, partitions: 0 }, timing };
  const offers: Offer[] = [];
  for (const decision of enabledDecisions(instance, state, limits)) {
    if (isFault(decision) && !settings.faults) continue;
    const fullStep = offerOf(session, decision);
    offers.push(fullStep);
    if ((isActing(decision) && decision.type !== 'deliver') || isPlainDelivery(decision))
      offers.push(...crashesWithin(session, scope, state, fullStep));
  }
  for (const decision of cutsOf(session, scope, state)) offers.push(offerOf(session, decision));
  return decisionKinds.flatMap((kind) => offers.filter((offer) => offer.kind === kind));
}

/** Whether the decision is a delivery without duplication. Duplicating deliveries add no new crash points. */
function isPlainDelivery(decision: Decision): boolean {
  return decision.type === 'deliver' && decision.duplicate === undefined;
}

function offerOf(session: ExplorerSession, decision: Decision): Offer {
  const next = visit(session, currentVisit(session), decision);
  return { kind: kindOf(decision), decision, effects: next.entry?.effects ?? [], next };
}

/** The fault bounds: those of the scope if the user has enabled the limits, and otherwise unbounded. */
function scopeOf({ scope, settings }: ExplorerSession): FullScope {
  if (settings.limited) return scope;
  const unlimited = Number.MAX_SAFE_INTEGER;
  const unbounded = Object.fromEntries(faultNames.map((name) => [name, unlimited]));
  return { ...scope, ...unbounded };
}

/** The sends and writes of a step. A crash can occur before the first and after each of them. */
export function crashPointsOf(effects: readonly Executed[]): readonly Executed[] {
  return effects.filter(({ type }) => type === 'send' || type === 'write' || type === 'replace');
}

function crashesWithin(
  session: ExplorerSession,
  scope: FullScope,
  state: State,
  fullStep: Offer,
): readonly Offer[] {
  if (!session.settings.faults || state.faults.crashes >= scope.crashes) return [];
  return crashPointsOf(fullStep.effects).map((_, crashAfter) => {
    const decision = { ...(fullStep.decision as ActingDecision), crashAfter };
    return { ...offerOf(session, decision), effects: fullStep.effects };
  });
}

/** The effects that an interrupted step would have had. */
export function uninterruptedEffects(session: ExplorerSession, step: number): readonly Executed[] {
  const before = session.path[step - 1];
  const decision = session.path[step]?.entry?.decision;
  if (before === undefined || decision === undefined || kindOf(decision) !== 'crashWithin')
    return [];
  const { crashAfter, ...uninterrupted } = decision as ActingDecision;
  return visit(session, before, uninterrupted as ActingDecision).entry?.effects ?? [];
}

/** The largest cluster for which every partition is offered. */
const maxNodesForAllCuts = 6;

/** Whether the cluster is so large that only partitions that isolate a single node are offered. */
export function hasFewCuts({ instance }: ExplorerSession): boolean {
  return instance.nodes.length > maxNodesForAllCuts;
}

function cutsOf(session: ExplorerSession, scope: FullScope, state: State): readonly Decision[] {
  const { instance, settings } = session;
  if (!settings.faults || state.cuts.length > 0) return [];
  if (state.faults.partitions >= scope.partitions) return [];
  if (openImmediateChoices(instance, state).length > 0) return [];
  if (!hasFewCuts(session)) return partitions(instance);
  const ids = instance.nodes.map(({ id }) => id);
  return ids.map((isolatedNode) => ({
    type: 'cut',
    links: ids.flatMap((peer): (readonly [string, string])[] =>
      peer === isolatedNode
        ? []
        : [
            [isolatedNode, peer],
            [peer, isolatedNode],
          ],
    ),
  }));
}
