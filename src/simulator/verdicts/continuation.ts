/**
 * Fair continuation, after the liveness mode of TigerBeetle's simulator: a simulation goes on without new faults until
 * its goals are reached, or until there is evidence that they will not be. Time is counted in rounds. A round ends when
 * every timer, message, write and choice that was pending at its start has happened or was cancelled, so no timeout has
 * to be guessed.
 */
import type { Executed } from '../../model/node/node.ts';
import type { Decision } from '../../model/relation/decision.ts';
import type { State } from '../../model/system/state.ts';
import type { Simulation } from '../events/simulation.ts';
import type { PendingEvent } from '../kernel/pending.ts';
import type { Continuation } from '../options.ts';
import { Novelty, readsClock } from './novelty.ts';
import { settleDeadline } from './settle-deadline.ts';

const limits = {
  /** The budget, in decisions. It counts work rather than seconds, so that a seed always gives the same result. */
  steps: 50_000,
  /** Comparing this many characters of states costs about as much as a decision. */
  charactersPerStep: 500,
  /** The rounds without progress that make a livelock. */
  rounds: 100,
  /**
   * Unless the system declares its progress, a livelock also needs this many decisions, so that a retry can win a race
   * of random delays that it rarely wins.
   */
  livelockSteps: 4000,
  /** Where rounds are so long that half of the budget passes without progress, this many are enough. */
  longRounds: 10,
  /** The rounds without progress for which an alert with a long window is awaited, before the verdict is unknown. */
  alertRounds: 1000,
  /** States are compared only this often, since that costs much more than a step. */
  roundsPerComparison: 5,
};

/** What the continuation is waiting for. */
export interface Goals {
  /** Called after each event that took a decision. Returns false if a safety property is violated. */
  afterStep(): boolean;
  /** Called after each round, with the number of rounds so far. */
  afterRound(rounds: number): void;
  readonly arePending: boolean;
}

interface Sends {
  readonly message: string;
  readonly to: string;
  readonly count: number;
}

export interface ContinuationResult extends Continuation {
  /** The number of decisions after which nothing progressed any more. */
  readonly stepsWithProgress: number;
  /** The messages that were sent since then, by sender. */
  readonly sent: ReadonlyMap<string, ReadonlyMap<string, Sends>>;
  /** The exception that ended the continuation, if any. */
  readonly error?: unknown;
}

/** Asked after each event whether a continuation may go on. It can only end the continuation sooner, undecided. */
export type ContinuationBudget = (
  spent: Pick<ContinuationResult, 'steps' | 'stepsWithProgress'> & { readonly rounds: number },
) => boolean;

/** `onDecision` receives the decisions, which the simulation no longer records. */
export function continueFairly(
  simulation: Simulation,
  goals: Goals,
  onDecision?: (decision: Decision, before: State) => void,
  budget?: ContinuationBudget,
): ContinuationResult {
  const novelty = new Novelty(simulation.instance);
  const sent = new Map<string, Map<string, Sends>>();
  let steps = 0;
  let rounds = 0;
  let progressAt = { steps, rounds, atUs: simulation.now };
  let faultAtStep = -1;
  simulation.beginContinuation((decision, { effects }, before) => {
    steps++;
    if (isFault(decision)) faultAtStep = steps;
    novelty.noteStep(decision, effects, before);
    for (const effect of effects) noteSend(sent, effect);
    onDecision?.(decision, before);
  });
  const isOverdue = settleDeadline(simulation);
  /** The budget is doubled if long rounds have shown no progress, but too few of them have ended to decide. */
  const hasBudget = (): boolean => {
    if (budget?.({ steps, rounds, stepsWithProgress: progressAt.steps }) === false) return false;
    const idleRounds = rounds - progressAt.rounds;
    const isSuspect =
      idleRounds >= limits.roundsPerComparison &&
      idleRounds < limits.longRounds &&
      steps - progressAt.steps >= limits.steps / 2;
    const work = steps + novelty.comparedLength / limits.charactersPerStep;
    return work < (isSuspect ? 2 : 1) * limits.steps;
  };
  /** A lack of progress proves nothing while faults keep happening. */
  const withoutProgress = () =>
    faultAtStep > (progressAt.steps + steps) / 2 ? 'faults' : 'livelock';

  const mayAlertChange = (): boolean => simulation.now < progressAt.atUs + simulation.alertLag;

  /** Undefined if the round was completed. */
  const takeRound = (): Continuation['end'] | undefined => {
    const round = simulation.pendingEvents().sort((a, b) => a.at - b.at);
    do {
      const stepsBefore = steps;
      if (!simulation.advance()) return 'deadlock';
      if (steps > stepsBefore && !goals.afterStep()) return 'failure';
      if (!goals.arePending) return 'finished';
      if (!hasBudget()) return 'budget';
      if (isOverdue()) return 'livelock';
    } while (!isOver(round, simulation));
    return undefined;
  };

  const decide = (): Continuation['end'] => {
    if (simulation.isDrained) return 'deadlock';
    for (;;) {
      const end = takeRound();
      const isLong =
        rounds - progressAt.rounds >= limits.longRounds &&
        steps - progressAt.steps >= limits.steps / 2;
      if (end === 'budget' && isLong && !novelty.hasProgressed(simulation.state))
        return novelty.hasUntriedChoice || mayAlertChange() ? end : withoutProgress();
      if (end !== undefined) return end;
      // What the first round sends may still be left over from before.
      if (rounds === 0) sent.clear();
      goals.afterRound(++rounds);
      if (!goals.arePending) return 'finished';
      if (rounds > 2 && isPowerOfTwo(rounds) && isAtRest(simulation)) return 'deadlock';
      if (rounds % limits.roundsPerComparison !== 0) continue;
      if (novelty.hasProgressed(simulation.state)) {
        progressAt = { steps, rounds, atUs: simulation.now };
        sent.clear();
      }
      const hadChances =
        rounds - progressAt.rounds >= limits.rounds &&
        (novelty.isDeclared || steps - progressAt.steps >= limits.livelockSteps);
      if (!hadChances || novelty.hasUntriedChoice) continue;
      if (!mayAlertChange()) return withoutProgress();
      if (rounds - progressAt.rounds >= limits.alertRounds) return 'budget';
    }
  };

  const resultOf = (end: Continuation['end']): ContinuationResult => ({
    end,
    steps,
    untilMs: simulation.now / 1000,
    stepsWithProgress: end === 'livelock' ? progressAt.steps : steps,
    sent,
  });
  try {
    return resultOf(decide());
  } catch (error) {
    return { ...resultOf('failure'), error };
  }
}

/** Removes the latest events of the round that no longer keep it open, and tells whether none is left. */
function isOver(round: PendingEvent[], simulation: Simulation): boolean {
  for (let last = round.at(-1); last !== undefined; last = round.at(-1)) {
    const hasPassed = last.at < simulation.now || (last.at === simulation.now && !simulation.isDue);
    if (!hasPassed && !simulation.isCancelled(last)) return false;
    round.pop();
  }
  return true;
}

/** Whether no step changes anything, in any order and at any time. */
function isAtRest(simulation: Simulation): boolean {
  const { instance, state } = simulation;
  if (instance.nodes.some((node) => readsClock(node) && state.nodes[node.index]?.up)) return false;
  const hasOutsideEvents = simulation
    .pendingEvents()
    .some(({ kind }) => kind === 'ask' || kind === 'fault');
  return !hasOutsideEvents && simulation.isQuiescent();
}

/** Whether the decision is a fault that a lasting fault of the schedule can still cause. */
function isFault(decision: Decision): boolean {
  if (decision.type === 'drop') return decision.cause === 'loss' || decision.cause === 'overflow';
  return decision.type === 'failWrite' || decision.type === 'crash';
}

function noteSend(sent: Map<string, Map<string, Sends>>, effect: Executed): void {
  if (effect.type !== 'send') return;
  const { from, to, message } = effect.envelope;
  const byKey = sent.get(from) ?? new Map<string, Sends>();
  const key = `${message.type} ${to}`;
  const count = (byKey.get(key)?.count ?? 0) + 1;
  sent.set(from, byKey.set(key, { message: message.type, to, count }));
}

export const isPowerOfTwo = (count: number): boolean => (count & (count - 1)) === 0;
