/**
 * Synchronous timing: messages and steps are faster than every timeout, and a timeout that suspects a peer fires only
 * if that peer has failed. This file decides which timers can fire, and which nodes can restart, once no other step is
 * enabled.
 */

import { isNodeBlocked, type NodeDefinition, type NodeState } from '../node/node.ts';
import type { NodeRun } from '../node/node-run.ts';
import type { Instance } from '../system/instance.ts';
import { nodeAt, type State } from '../system/state.ts';
import { immediateChoices, validateChoiceCount } from './choices.ts';
import type {
  ActingDecision,
  Choose,
  Decision,
  Durable,
  FailWrite,
  Fire,
  Invoke,
  LoseForce,
  Restart,
} from './decision.ts';
import { nodeStep } from './node-step.ts';
import { isCut } from './relation.ts';
import { nodeKey } from './state-key.ts';

/** An armed timer, with the indices of the peers that it suspects, if any. */
export interface Expiration {
  readonly decision: Fire;
  readonly suspects: readonly number[] | undefined;
}

/** What a node can do without a message. */
export interface LocalDecisions {
  /** Whether the node handles messages: it is up and not blocked. */
  readonly ready: boolean;
  /** Completions of forced writes, and choices. */
  readonly steps: readonly (Durable | Choose)[];
  /** The faults that can hit the oldest forced write: acknowledged but not persisted, or failed. */
  readonly lostForces: readonly LoseForce[];
  readonly failedWrites: readonly FailWrite[];
  readonly operations: readonly Invoke[];
  readonly expirations: readonly Expiration[];
  readonly restarts: readonly Restart[];
}

/**
 * Returns the timers that can fire under synchronous timing when no other step is enabled: ordinary timers, and failure
 * detector timeouts whose peer has failed.
 *
 * If none of these has an effect and no operation can start, the system would stall forever. The remaining timeouts,
 * such as one that waits for a lost message, can then fire too, unless a heartbeat keeps resetting them.
 */
export function dueExpirations(
  instance: Instance,
  state: State,
  locals: readonly LocalDecisions[],
): readonly Decision[] {
  const armed = locals.flatMap(({ expirations }, node) =>
    expirations.map(({ decision, suspects }) => ({
      node,
      decision,
      isDue: isDue(state, node, suspects),
    })),
  );
  const wouldStall =
    locals.every(({ operations }) => operations.length === 0) &&
    !armed.some((timer) => timer.isDue && hasEffect(instance, state, timer.node, timer.decision));
  const due = armed.filter((timer) => timer.isDue);
  if (!wouldStall) return due.map(({ decision }) => decision);
  const resetTimers = new Set(
    due.flatMap(({ node, decision }) => timersResetBy(instance, state, node, decision)),
  );
  const remainingTimeouts = armed.filter(
    ({ isDue: isTimerDue, decision }) =>
      !isTimerDue && !resetTimers.has(`${decision.process}|${decision.timer}`),
  );
  return [...due, ...remainingTimeouts].map(({ decision }) => decision);
}

/**
 * Returns the timers that firing this timer resets at other nodes, through the messages that it sends (such as
 * heartbeats).
 */
function timersResetBy(
  instance: Instance,
  state: State,
  index: number,
  decision: Fire,
): readonly string[] {
  return decisionOutcomes(instance, index, nodeAt(state, index), decision).flatMap(({ effects }) =>
    deliveriesOf(instance, state, effects).flatMap((deliveryStep) =>
      deliveryStep.effects.flatMap((effect) =>
        effect.type === 'arm' ? [`${effect.process}|${effect.timer.id}`] : [],
      ),
    ),
  );
}

/** The effects that the sent messages have on their receivers. */
function deliveriesOf(
  instance: Instance,
  state: State,
  effects: NodeRun['effects'],
): readonly (Pick<NodeRun, 'node' | 'effects'> & { readonly receiver: NodeState })[] {
  return effects.flatMap((effect) => {
    if (effect.type !== 'send') return [];
    const { from, to, message, source, target } = effect.envelope;
    const receiver = nodeAt(state, target);
    if (!receiver.up || isNodeBlocked(receiver) || isCut(state, source, target)) return [];
    const delivery = { type: 'deliver', from, to, message } as const;
    return decisionOutcomes(instance, target, receiver, delivery).map((outcome) => ({
      ...outcome,
      receiver,
    }));
  });
}

/** Whether the timer changes its node, or sends a message that changes its receiver or gets a response. */
function hasEffect(instance: Instance, state: State, index: number, decision: Fire): boolean {
  const before = nodeAt(state, index);
  return decisionOutcomes(instance, index, before, decision).some(({ node, effects }) => {
    if (nodeKey(node) !== nodeKey(before)) return true;
    return deliveriesOf(instance, state, effects).some(
      (deliveryStep) =>
        nodeKey(deliveryStep.node) !== nodeKey(deliveryStep.receiver) ||
        deliveryStep.effects.some(({ type }) => type === 'send'),
    );
  });
}

/**
 * Whether the failure of the node has yet to be detected: a timer that suspects it would still change some node. Under
 * synchronous timing a failure is detected before it is repaired, so the node does not restart until then.
 */
export function isDetectionPending(
  instance: Instance,
  state: State,
  locals: readonly LocalDecisions[],
  downNode: number,
): boolean {
  return locals.some(({ expirations }, index) => {
    const before = nodeAt(state, index);
    return expirations.some(
      ({ decision, suspects }) =>
        suspects?.includes(downNode) === true &&
        decisionOutcomes(instance, index, before, decision).some(
          ({ node }) => nodeKey(node) !== nodeKey(before),
        ),
    );
  });
}

/** The possible results of a decision, with the immediate choices that follow. */
function decisionOutcomes(
  instance: Instance,
  index: number,
  before: NodeState,
  decision: ActingDecision,
  consecutiveCount = 0,
): readonly Pick<NodeRun, 'node' | 'effects'>[] {
  const { node, effects } = nodeStep(instance, index, before, decision);
  const choices = immediateChoices(instance.nodes[index] as NodeDefinition, node);
  const [first] = choices;
  if (first === undefined) return [{ node, effects }];
  validateChoiceCount(consecutiveCount, first);
  return choices.flatMap((choice) =>
    decisionOutcomes(instance, index, node, choice, consecutiveCount + 1).map((after) => ({
      node: after.node,
      effects: [...effects, ...after.effects],
    })),
  );
}

/** Whether a timer may fire under synchronous timing: it monitors no peer, or a peer that is down or partitioned. */
export function isDue(
  state: Pick<State, 'nodes' | 'cuts'>,
  node: number,
  suspects: readonly number[] | undefined,
): boolean {
  if (suspects === undefined) return true;
  return suspects.some(
    (peer) =>
      state.nodes[peer]?.up !== true || isCut(state, peer, node) || isCut(state, node, peer),
  );
}
