/**
 * The network of a random walk. It delays individual messages, and for a number of steps it freezes some links, which
 * then delay or drop their messages. Under asynchronous timing any message can take arbitrarily long, so the scope need
 * not allow any faults for this.
 */
import { integerBetween, pick, type Random } from '../data/random-choice.ts';
import type { RoutedEnvelope } from '../node/node.ts';
import type { WalkProfile } from './walk-profile.ts';

/** A late message is delayed by at most this number of steps. */
const maxDelaySteps = 120;
/** The maximum number of steps for which links stay frozen. */
const maxPhaseSteps = 80;
/** With more links cut at once, a walk seldom makes progress. */
const maxCutLinks = 2;
const never = Number.POSITIVE_INFINITY;

export class WalkNetwork {
  readonly #profile: WalkProfile;
  readonly #random: Random;
  readonly #nodeCount: number;
  /** The step from which each message can be delivered. */
  readonly #dueAt = new Map<RoutedEnvelope, number>();
  #step = 0;
  #isFrozen: ((source: number, target: number) => boolean) | undefined;
  /** Whether the frozen links drop messages instead of delaying them. */
  #dropsFrozen = false;
  #phaseEnd = 0;
  /** The current phase of each link that has carried a message, for both directions. */
  readonly #linkPhases = new Map<number, { readonly isCut: boolean; readonly end: number }>();

  constructor(profile: WalkProfile, nodeCount: number, random: Random) {
    this.#profile = profile;
    this.#nodeCount = nodeCount;
    this.#random = random;
  }

  /**
   * Whether a message is deliverable now, delayed or lost. A message is usually lost if its target is down when the
   * walk first sees the message.
   */
  statusOf(envelope: RoutedEnvelope, isTargetUp: boolean): 'due' | 'delayed' | 'lost' {
    const isFrozen = this.#isFrozen?.(envelope.source, envelope.target) === true;
    let dueAt = this.#dueAt.get(envelope);
    if (dueAt === undefined) {
      const faultProbability = this.#profile.faultProbabilityOf(envelope.message.type);
      const loss = this.#profile.loss + faultProbability / 3;
      const delayProbability = this.#profile.late + (2 * faultProbability) / 3;
      const isBlocked = (isFrozen && this.#dropsFrozen) || !isTargetUp;
      const roll = this.#random();
      if (isBlocked) dueAt = roll < delayProbability ? this.#delayedStep() : never;
      else dueAt = roll < loss ? never : roll < loss + delayProbability ? this.#delayedStep() : 0;
      this.#dueAt.set(envelope, dueAt);
    }
    if (dueAt === never) return 'lost';
    return isFrozen || this.#isCut(envelope) || dueAt > this.#step ? 'delayed' : 'due';
  }

  /** A retry overtakes a single delayed message, so a cut holds back all messages of its link. */
  #isCut({ source, target }: RoutedEnvelope): boolean {
    const { linkCut } = this.#profile;
    if (linkCut === undefined || source === target) return false;
    const link = Math.min(source, target) * this.#nodeCount + Math.max(source, target);
    let phase = this.#linkPhases.get(link);
    if (phase === undefined || phase.end <= this.#step) {
      const cuts = [...this.#linkPhases.values()].filter(
        ({ isCut, end }) => isCut && end > this.#step,
      );
      const end = this.#step + integerBetween(20, maxPhaseSteps, this.#random);
      phase = { isCut: cuts.length < maxCutLinks && this.#random() < linkCut, end };
      this.#linkPhases.set(link, phase);
    }
    return phase.isCut;
  }

  /** Delays a message that stays in flight: a duplicate, or one that its target ignores for now. */
  delay(envelope: RoutedEnvelope): void {
    this.#dueAt.set(envelope, this.#delayedStep());
  }

  /** Inherits the lost messages of another walk. A few of them are delivered late instead. */
  inherit(parent: WalkNetwork, inFlight: readonly RoutedEnvelope[]): void {
    for (const envelope of inFlight)
      if (parent.#dueAt.get(envelope) === never)
        this.#dueAt.set(
          envelope,
          this.#random() < this.#profile.late ? this.#delayedStep() : never,
        );
  }

  /** Advances the network by one step. Call it after each step of the walk. */
  advance(): void {
    if (++this.#step >= this.#phaseEnd) this.#isFrozen = undefined;
    if (this.#random() < this.#profile.newPhase)
      this.freeze(integerBetween(0, this.#nodeCount - 1, this.#random));
  }

  /**
   * Makes some delayed messages deliverable now. A stale message does most harm just after its target has changed
   * state.
   */
  release(envelopes: readonly RoutedEnvelope[]): void {
    for (const envelope of envelopes) {
      const dueAt = this.#dueAt.get(envelope) ?? 0;
      if (dueAt !== never && dueAt > this.#step && this.#random() < 0.25)
        this.#dueAt.set(envelope, 0);
    }
  }

  #delayedStep(): number {
    return this.#step + integerBetween(1, maxDelaySteps, this.#random);
  }

  /** Starts a phase in which some links of the node are frozen. */
  freeze(node: number): void {
    const random = this.#random;
    const secondNode = integerBetween(0, this.#nodeCount - 1, random);
    const isInside = (index: number): boolean => index === node || index === secondNode;
    const isolated = (source: number, target: number) => source === node || target === node;
    const split = (source: number, target: number) => isInside(source) !== isInside(target);
    this.#isFrozen = pick<(source: number, target: number) => boolean>(
      [
        isolated,
        isolated,
        split,
        split,
        (source) => source === node,
        (_, target) => target === node,
        (source, target) => isInside(source) && isInside(target),
      ],
      random,
    );
    this.#dropsFrozen = random() < 0.6;
    this.#phaseEnd = this.#step + integerBetween(10, maxPhaseSteps, random);
  }
}
