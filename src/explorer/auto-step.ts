/** Automatic stepping: until nothing new happens, or one random step. */
import seedrandom from 'seedrandom';
import { stateDigest } from '../model/index.ts';
import { isFault, natureOf } from '../model/relation/kinds.ts';
import { type Offer, offersOf } from './offers.ts';
import { applyDecision, type ExplorerSession, withSettings } from './session.ts';

/** Why an automatic run stopped. */
export type Stop = 'nothing left' | 'seen before' | 'bound';

export interface AutoStepResult {
  readonly session: ExplorerSession;
  readonly steps: number;
  readonly stop: Stop;
}

const maxSteps = 200;

/**
 * Repeatedly takes the first non-fault decision that leads to a state not yet on the path. Without that condition,
 * an unanswered retransmission would repeat forever.
 */
export function autoStep(session: ExplorerSession, bound: number = maxSteps): AutoStepResult {
  const { instance, path, position, settings } = session;
  const seen = new Set(
    path.slice(0, position + 1).map(({ state }) => stateDigest(instance, state)),
  );
  let current = withSettings(session, { faults: false });
  let steps = 0;
  const stopped = (stop: Stop): AutoStepResult => ({
    session: { ...current, settings },
    steps,
    stop,
  });
  for (; steps < bound; steps++) {
    const offers = offersOf(current).filter(({ kind }) => natureOf(kind) === 'step');
    if (offers.length === 0) return stopped('nothing left');
    const next = offers.find(({ next: { state } }) => !seen.has(stateDigest(instance, state)));
    if (next === undefined) return stopped('seen before');
    seen.add(stateDigest(instance, next.next.state));
    current = applyDecision(current, next.decision);
  }
  return stopped('bound');
}

/**
 * A random offer, determined by the seed and the position, so that undo and redraw give the same one. Undefined if
 * there are no offers.
 */
export function randomOffer(session: ExplorerSession): Offer | undefined {
  const offers = offersOf(session);
  const draw = seedrandom.alea(`${session.settings.seed}/step ${session.position}`);
  // Most offers are faults, so a uniform draw would rarely choose anything else.
  const steps = offers.filter(({ decision }) => !isFault(decision));
  const faults = offers.filter(({ decision }) => isFault(decision));
  const pool = steps.length === 0 || (faults.length > 0 && draw() < 0.2) ? faults : steps;
  return pool[Math.floor(draw() * pool.length)];
}
