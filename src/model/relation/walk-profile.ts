/**
 * The bias of one random walk. If every walk used the same weights, rare orders of events would stay rare. So each walk
 * draws its own weights and disables most kinds of faults (swarm testing, Groce et al. 2012).
 */
import { pick, type Random } from '../data/random-choice.ts';

export interface WalkProfile {
  /** The weights of these kinds of decisions, relative to the delivery of one message. */
  readonly timer: number;
  readonly disk: number;
  readonly operation: number;
  readonly restart: number;
  /** An extra weight factor for the timers, choices or operations with this name. */
  readonly factorOf: (name: string) => number;
  /** The probabilities that a message is delayed, lost or duplicated. */
  readonly late: number;
  readonly loss: number;
  readonly duplication: number;
  /** Whether a lost message is dropped. Otherwise it stays in flight, which saves a step. */
  readonly drops: boolean;
  /** The probabilities, per step, of a crash, a disk fault, and a change in which links are frozen or cut. */
  readonly crash: number;
  readonly diskFault: number;
  readonly newPhase: number;
  /** The probability that a link is cut in each phase of its own, whatever happens to the others. Default: no such phases. */
  readonly linkCut?: number;
  /** The extra probability that a message of this type is delayed or lost, on top of the rates for all messages. */
  readonly faultProbabilityOf: (type: string) => number;
  /**
   * The targeted fault, if any, that may hit a node right after it emits the mark or enters the state with this name.
   */
  readonly reactionTo: (trigger: string) => Reaction | undefined;
  /** The probability that such a targeted fault is injected. */
  readonly reaction: number;
}

/** Targeted faults that follow an event, such as isolating a leader that was just elected. */
export type Reaction = 'isolate' | 'crash' | 'stall disk';
const reactions: readonly Reaction[] = ['isolate', 'isolate', 'isolate', 'crash', 'stall disk'];

export function drawProfile(random: Random): WalkProfile {
  const faultyTypeFraction = pick([0, 0.15, 0.3], random);
  return {
    timer: pick([0.003, 0.01, 0.03, 0.1, 0.3], random),
    disk: pick([0.2, 1, 5, 20], random),
    operation: pick([0.03, 0.2, 1, 5], random),
    restart: pick([0.05, 0.5, 5], random),
    factorOf: memoizedDraw(() => pick([0.1, 1, 1, 5], random)),
    late: pick([0, 0, 0.05, 0.2], random),
    loss: pick([0, 0, 0, 0.1], random),
    duplication: pick([0, 0, 0.05, 0.3], random),
    drops: random() < 0.1,
    crash: pick([0, 0, 0, 0.002, 0.006, 0.02], random),
    diskFault: pick([0, 0, 0.05], random),
    newPhase: pick([0, 0, 0.015, 0.04], random),
    faultProbabilityOf: memoizedDraw(() =>
      random() < faultyTypeFraction ? pick([0.4, 0.7], random) : 0,
    ),
    reactionTo: memoizedDraw(() => (random() < 0.3 ? pick(reactions, random) : undefined)),
    reaction: pick([0, 0.2, 0.5, 0.8], random),
  };
}

/** A profile in which two links can be cut at once. Other faults are mostly off, so that the remaining links make progress. */
export function drawProfileWithCuts(random: Random): WalkProfile {
  const profile = { ...drawProfile(random), linkCut: 1 / 3, newPhase: 0 };
  if (random() < 0.25) return profile;
  // An operation usually gets as far as the cuts allow before the next one starts.
  const pace = { timer: 0.01, operation: 0.03, disk: 5, factorOf: () => 1 };
  return {
    ...profile,
    ...pace,
    duplication: 0,
    late: 0,
    loss: 0,
    crash: 0,
    reaction: 0,
    faultProbabilityOf: () => 0,
  };
}

/** Draws a value for each name when it first occurs. */
function memoizedDraw<T>(draw: () => T): (name: string) => T {
  const cache = new Map<string, T>();
  return (name) => {
    if (!cache.has(name)) cache.set(name, draw());
    return cache.get(name) as T;
  };
}
