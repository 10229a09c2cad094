/** The transition relation: the initial state of a system, and the state after a decision. */
import { withElement } from '../data/arrays.ts';
import { UserError } from '../data/errors.ts';
import { heartbeat } from '../data/heartbeat.ts';
import { mergeFields } from '../data/merge-fields.ts';
import { canonical } from '../data/plain-data.ts';
import {
  type Executed,
  type NodeDefinition,
  type NodeState,
  nodeState,
  type RoutedEnvelope,
} from '../node/node.ts';
import { runNode } from '../node/node-run.ts';
import { emptyDisk } from '../node/storage.ts';
import { emptyHistory, withMark } from '../system/client-history.ts';
import type { Instance } from '../system/instance.ts';
import {
  addToFlight,
  emptyFlight,
  findDeliverable,
  isQueue,
  keepsDelivered,
  laneOf,
  removeFromFlight,
  sameEnvelope,
} from '../system/network.ts';
import {
  countFault,
  type FaultCount,
  faultKindOf,
  noFaults,
  type State,
  type StateDraft,
  stateWith,
} from '../system/state.ts';
import { openImmediateChoices, withImmediateChoices } from './choices.ts';
import type { ActingDecision, Decision } from './decision.ts';
import { applyFault } from './fault-steps.ts';
import { idleReason } from './idle.ts';
import { nodeStep, rejectDecision } from './node-step.ts';

/** The result of a decision: the next state, and what was done, in order. */
export interface Step {
  readonly state: State;
  readonly effects: readonly Executed[];
  /** The number of sends and writes in the step. A crash can occur after each of them. */
  readonly points: number;
}

/** Options of {@link apply}. */
export interface ApplyOptions {
  /** The maximum number of equal messages in flight; further copies are discarded. Default: no limit. */
  readonly copies?: number;
  /** Computes the step of a node. A driver may cache steps. Default: {@link nodeStep}. */
  readonly step?: typeof nodeStep;
}

const defaultOptions: ApplyOptions = {};

/** Options of {@link initialState}. */
export interface StartOptions extends ApplyOptions {
  /** The index of one of the system's declared starts. Default 0. */
  readonly start?: number;
  /**
   * The maximum number of restarts. If it is 0, the processes' initial inputs are not stored, so that several starts
   * can lead to equal states. Default: no limit.
   */
  readonly restarts?: number;
  /** The initial reading of all clocks, in milliseconds. Default 0. */
  readonly now?: number;
}

/** Returns the initial state of the system, in which every node has started, in declared order. */
export function initialState(instance: Instance, options: StartOptions = {}): Step {
  const { start = 0, restarts = Infinity, now = 0 } = options;
  const inputs = instance.starts[start];
  if (inputs === undefined)
    throw new UserError(
      `"${instance.system.name}" has ${instance.starts.length} ${instance.starts.length === 1 ? 'start' : 'starts'}, counted from 0; there is no start ${start}`,
      'invalid-system',
    );
  const nodes: NodeState[] = [];
  const effects: Executed[] = [];
  let points = 0;
  for (const definition of instance.nodes) {
    const withInputs = definition.processes.filter(
      ({ address }) => inputs.get(address) !== undefined,
    );
    const inputEntries = withInputs.map(({ address }) => [address, inputs.get(address)]);
    const operations = Array.from(definition.processes, () => 0);
    const nodeInputs = inputEntries.length === 0 ? undefined : Object.fromEntries(inputEntries);
    const fresh = nodeState(false, [], operations, emptyDisk, undefined, nodeInputs);
    const run = runNode(definition, fresh, { kind: 'start', now }, undefined);
    const started = withImmediateChoices(definition, run, now);
    const { inputs: _, ...withoutInputs } = started.node;
    nodes.push(restarts === 0 ? withoutInputs : started.node);
    effects.push(...started.effects);
    points += started.points;
  }
  const observed = instance.observer?.initial;
  const records = instance.hasHistory ? { observed, history: emptyHistory } : { observed };
  const state = stateWith(records, nodes, emptyFlight(nodes.length), [], noFaults);
  const [pendingChoice] = openImmediateChoices(instance, state);
  if (pendingChoice !== undefined)
    throw new UserError(
      `${pendingChoice.process} has an immediate choice (${pendingChoice.event.type}) in its initial state; let it wait for an event first, or declare several initial states with \`starts\``,
      'invalid-system',
    );
  return { state: withEffects(instance, state, effects, options), effects, points };
}

/**
 * Applies a decision. Throws a {@link UserError} if the decision is not enabled in this state: the message is not in
 * flight, the timer is not armed, the node is down or blocked, or an immediate choice has to be taken first.
 */
export function apply(
  instance: Instance,
  state: State,
  decision: Decision,
  options: ApplyOptions = defaultOptions,
): Step {
  heartbeat();
  if (instance.hasImmediateChoices) validateImmediateChoiceFirst(instance, state, decision);
  switch (decision.type) {
    case 'deliver': {
      const { network } = instance;
      const envelope = requireInFlight(instance, state, decision);
      const { source, target } = envelope;
      if (isCut(state, source, target))
        return rejectDecision(decision, `the link to ${decision.to} is cut`);
      const staysInFlight = keepsDelivered(network) || decision.duplicate === true;
      const flight = staysInFlight
        ? state.flight
        : removeFromFlight(state.flight, network, envelope);
      const before =
        network.order === 'duplicating' ? mergeFields(state, { delivered: envelope }) : state;
      return applyNodeStep(instance, before, target, decision, options, flight);
    }
    case 'drop': {
      const { network } = instance;
      const envelope = requireInFlight(instance, state, decision, decision.position);
      if (network.order === 'set')
        return rejectDecision(
          decision,
          'on a set network messages are never removed; a message that is not delivered counts as lost',
        );
      const flight = removeFromFlight(state.flight, network, envelope, decision.position);
      return withoutEffects(stateWith(state, state.nodes, flight, state.cuts, state.faults));
    }
    case 'fire':
    case 'choose':
    case 'invoke':
      return applyNodeStep(
        instance,
        state,
        instance.placeOf(decision.process).node,
        decision,
        options,
      );
    case 'durable':
    case 'loseForce':
    case 'failWrite':
    case 'restart':
      return applyNodeStep(instance, state, instance.node(decision.node).index, decision, options);
    default:
      return withoutEffects(applyFault(instance, state, decision));
  }
}

/** Whether the link between two nodes, given by index, is cut. */
export function isCut(
  state: Pick<State, 'nodes' | 'cuts'>,
  source: number,
  target: number,
): boolean {
  return state.cuts.length > 0 && state.cuts.includes(source * state.nodes.length + target);
}

function validateImmediateChoiceFirst(instance: Instance, state: State, decision: Decision): void {
  const pendingChoices = openImmediateChoices(instance, state);
  const [first] = pendingChoices;
  if (first === undefined) return;
  const isImmediateChoice =
    decision.type === 'choose' &&
    pendingChoices.some(
      ({ process, event }) =>
        process === decision.process &&
        (event === decision.event || canonical(event) === canonical(decision.event)),
    );
  if (!isImmediateChoice)
    rejectDecision(
      decision,
      `${first.process} has to take an immediate choice first (${first.event.type})`,
    );
}

/**
 * Applies a node's step to the global state: replaces the node, adds its messages to the network, and passes its marks
 * to the observer.
 */
function applyNodeStep(
  instance: Instance,
  state: State,
  index: number,
  decision: ActingDecision,
  options: ApplyOptions,
  flight: State['flight'] = state.flight,
): Step {
  const before = state.nodes[index];
  if (before === undefined) throw new Error(`invariant broken: there is no node ${index}`);
  const { step = nodeStep } = options;
  const run = step(instance, index, before, decision);
  // A delivery that a crash interrupts always has an effect, so it never has to wait.
  const mayWait = instance.network.idle !== 'consume';
  if (mayWait && decision.type === 'deliver' && decision.crashAfter === undefined) {
    const definition = instance.nodes[index] as NodeDefinition;
    const reason = idleReason(instance, definition, before, decision, () => run);
    if (reason !== undefined) return rejectDecision(decision, reason);
  }
  const { node, effects, points } = run;
  const nodes = node === before ? state.nodes : withElement(state.nodes, index, node);
  const next = stateWith(state, nodes, flight, state.cuts, faultsAfter(state.faults, decision));
  return { state: withEffects(instance, next, effects, options), effects, points };
}

function faultsAfter(faults: FaultCount, decision: ActingDecision): FaultCount {
  const faultKind = faultKindOf(decision);
  const after = faultKind === undefined ? faults : countFault(faults, faultKind);
  return decision.crashAfter === undefined ? after : countFault(after, 'crashes');
}

/** Adds the sent messages to those in flight, and gives the marks to the observer and the history. */
function withEffects(
  { network, observer }: Instance,
  state: StateDraft,
  effects: readonly Executed[],
  { copies = Number.POSITIVE_INFINITY }: ApplyOptions,
): State {
  // Track the messages sent in this step only if `copies` limits the number of equal messages.
  const sent: RoutedEnvelope[] | undefined = copies === Number.POSITIVE_INFINITY ? undefined : [];
  for (const effect of effects) {
    const { type } = effect;
    if (type === 'send') {
      const { envelope } = effect;
      sent?.push(envelope);
      const copiesSent = sent?.filter((other) => sameEnvelope(other, envelope)).length ?? 1;
      state.flight = addToFlight(state.flight, network, envelope, copies, copiesSent);
    } else if (type === 'mark') {
      if (observer !== undefined) state.observed = observer.on(state.observed, effect);
      if (state.history !== undefined) state.history = withMark(state.history, effect);
    }
  }
  return state;
}

function withoutEffects(state: State): Step {
  return { state, effects: [], points: 0 };
}

function requireInFlight(
  { network, placeOf }: Instance,
  state: State,
  decision: Extract<Decision, { readonly type: 'deliver' | 'drop' }>,
  position?: number,
): RoutedEnvelope {
  const source = placeOf(decision.from).node;
  const target = placeOf(decision.to).node;
  const link = state.flight[laneOf(network, { source, target })]?.[target] ?? [];
  if (position !== undefined && network.loses !== 'any')
    return rejectDecision(
      decision,
      'on this network only the first message of a queue can be lost',
    );
  const envelope = findDeliverable(link, network, decision, position);
  if (envelope !== undefined) return envelope;
  return rejectDecision(
    decision,
    position !== undefined
      ? 'it is not at that position in its queue'
      : isQueue(network) && link.length > 0
        ? 'it is not the first message of its queue'
        : 'no such message is in flight',
  );
}
