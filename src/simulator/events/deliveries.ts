/** Handles arriving messages: each is delivered, duplicated, dropped, held, or deferred until its node is free. */
import { mergeFields } from '../../model/data/merge-fields.ts';
import type { NodeState, RoutedEnvelope } from '../../model/node/node.ts';
import { type ActingDecision, atReading, type DropCause } from '../../model/relation/decision.ts';
import { idleReason } from '../../model/relation/idle.ts';
import { nodeStep } from '../../model/relation/node-step.ts';
import { isCut } from '../../model/relation/relation.ts';
import type { Instance } from '../../model/system/instance.ts';
import {
  findDeliverable,
  isQueue,
  keepsDelivered,
  laneOf,
  mayBeLost,
} from '../../model/system/network.ts';
import { type PendingEvent, rescheduled } from '../kernel/pending.ts';
import type { BusyNodes } from './busy-nodes.ts';
import type { Execution, ExecutionParts } from './execution.ts';

export class Deliveries {
  readonly #instance: Instance;
  readonly #execution: Execution;
  readonly #busy: BusyNodes;
  readonly #parts: ExecutionParts;
  /** Messages that are held back on their links. */
  #heldBack: PendingEvent[] = [];

  constructor(instance: Instance, execution: Execution, busy: BusyNodes, parts: ExecutionParts) {
    this.#instance = instance;
    this.#execution = execution;
    this.#busy = busy;
    this.#parts = parts;
  }

  /** Handles the arrival event `pending`, which was scheduled for the message `sent`. */
  arrive(pending: PendingEvent, sent: RoutedEnvelope): void {
    const execution = this.#execution;
    const { faults, scheduler, recorder, streams } = this.#parts;
    const { target } = sent;
    const { network } = this.#instance;
    const lane = execution.state.flight[laneOf(network, sent)]?.[target] ?? [];
    // A FIFO link delivers the message at its head, whichever message this arrival was scheduled for. On a network that
    // stores one copy of each message, dropping that copy also drops all its retransmissions.
    const envelope = isQueue(network)
      ? lane[0]
      : keepsDelivered(network)
        ? findDeliverable(lane, network, sent)
        : sent;
    if (envelope === undefined) return;
    const { source, from, to, message } = envelope;
    const { overflowing } = scheduler;
    if (overflowing.size > 0 && overflowing.delete(envelope))
      return this.#drop(envelope, 'overflow');
    const linkFaults = faults.link(source, target);
    if (linkFaults?.held === true) {
      faults.inert.touchMessage('hold', envelope);
      this.#heldBack.push(pending);
      return;
    }
    const node = execution.node(target);
    if (!node.up) return this.#drop(envelope, 'down');
    if (isCut(execution.state, source, target)) return this.#drop(envelope, 'cut');
    if (this.#busy.mustWait(target, pending)) return;
    if (this.#parts.injector.processes.intercept(pending, envelope)) return;
    const linkName = scheduler.links.name(source, target);
    const decision: ActingDecision = { type: 'deliver', from, to, message };
    if (this.#staysInNetwork(target, node, decision)) {
      execution.scheduleOf(target).waiting.push(pending);
      return;
    }
    const loss = linkFaults?.loss ?? 0;
    const duplication = linkFaults?.duplication ?? 0;
    if (loss > 0 && mayBeLost(network, envelope) && streams.draw('loss', linkName) < loss)
      return this.#drop(envelope, 'loss');
    const duplicate =
      !keepsDelivered(network) &&
      duplication > 0 &&
      streams.draw('duplication', linkName) < duplication;
    if (duplicate) faults.inert.touchMessage('duplication', envelope);
    const isHandled = execution.act(
      target,
      duplicate ? mergeFields(decision, { duplicate }) : decision,
    );
    if (!isHandled) return this.#drop(envelope, 'down');
    recorder.delivered(envelope, duplicate);
    if (duplicate) scheduler.scheduleDelivery(envelope);
  }

  /**
   * Whether the message must stay in the network because its receiver would ignore it now. Always false on a network
   * that consumes ignored messages.
   */
  #staysInNetwork(
    target: number,
    node: NodeState,
    decision: Extract<ActingDecision, { readonly type: 'deliver' }>,
  ): boolean {
    if (this.#instance.network.idle === 'consume') return false;
    const { definition } = this.#execution.scheduleOf(target);
    const timed = atReading(decision, this.#execution.readingOf(target));
    const reason = idleReason(this.#instance, definition, node, timed, () =>
      nodeStep(this.#instance, target, node, timed),
    );
    return reason !== undefined;
  }

  #drop(envelope: RoutedEnvelope, cause: DropCause): void {
    if (cause === 'cut' || cause === 'loss')
      this.#parts.faults.inert.touchMessage(cause === 'cut' ? 'partition' : cause, envelope);
    // A network with set semantics never removes messages, so a loss only means that the message is not delivered.
    if (this.#instance.network.order === 'set') return;
    const { from, to, message } = envelope;
    this.#parts.recorder.dropped(envelope, cause);
    this.#execution.apply({ type: 'drop', from, to, message, cause });
  }

  /** Reschedules the messages that were held back on their links, so that they arrive now. */
  release(): void {
    const { timeline } = this.#parts;
    const arrivals = this.#heldBack;
    this.#heldBack = [];
    for (const arrival of arrivals) timeline.schedule(rescheduled(arrival, timeline.now));
  }
}
