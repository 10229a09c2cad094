/** Automatic stepping: runs the simulator until the system is quiescent, or takes one random step. */
import seedrandom from 'seedrandom';
import { isFault } from '../model/relation/kinds.ts';
import { isQuiescent } from '../simulator/verdicts/quiescence.ts';
import { endingAt } from './ending.ts';
import type { StopReason } from './labels.ts';
import { goLive, simulatedSteps } from './live.ts';
import { type Offer, offersOf } from './offers.ts';
import type { ExplorerSession } from './session.ts';

export interface AutoStepResult {
  readonly session: ExplorerSession;
  readonly steps: number;
  readonly stop: StopReason;
}

const maxSteps = 500;

/**
 * Lets the simulator continue from the current step, so that messages arrive and timers fire in the order of their
 * times.
 */
export function autoStep(session: ExplorerSession, bound: number = maxSteps): AutoStepResult {
  const live = goLive(session);
  const { instance, position } = live;
  const path = live.path.slice(0, position + 1);
  const stopped = (stop: StopReason): AutoStepResult => ({
    session: { ...live, path, position: path.length - 1 },
    steps: path.length - 1 - position,
    stop,
  });
  const isSettled = (): boolean => endingAt(instance, path, path.length - 1).kind === 'settled';
  let wasSettled = isSettled();
  for (const next of simulatedSteps(live)) {
    path.push(next);
    const isSettledNow = isSettled();
    if (isSettledNow && !wasSettled) return stopped('settled');
    wasSettled = isSettledNow;
    // Quiescence is tested only after a timer fires, since only timers start repetitions such as retransmissions.
    if (next.entry?.decision.type === 'fire' && isQuiescent(instance, next.state, () => []))
      return stopped('quiescent');
    if (path.length - 1 - position >= bound) return stopped('bound');
  }
  return stopped('nothing left');
}

/**
 * Picks a random enabled decision; undefined if there is none. The choice depends only on the seed and the position, so
 * it is the same after an undo.
 */
export function randomOffer(session: ExplorerSession): Offer | undefined {
  const offers = offersOf(session);
  const random = seedrandom.alea(`${session.settings.seed}/step ${session.position}`);
  // Most enabled decisions are faults, so a uniform draw would rarely choose anything else.
  const steps = offers.filter(({ decision }) => !isFault(decision));
  const faults = offers.filter(({ decision }) => isFault(decision));
  const pool = steps.length === 0 || (faults.length > 0 && random() < 0.2) ? faults : steps;
  return pool[Math.floor(random() * pool.length)];
}
