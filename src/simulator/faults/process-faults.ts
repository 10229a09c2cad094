/**
 * The faults of real processes and their connections. A kill is a crash whose host restarts at once. The others wait
 * for a time or for the arrival of a message, and then signal the node or hold the connection of the message.
 */
import { UserError } from '../../model/data/errors.ts';
import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { Choice } from '../../model/machine/process.ts';
import type { RoutedEnvelope } from '../../model/node/node.ts';
import type { FaultEvent, ProcessFault } from '../../model/situation/faults.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { NodeRole } from '../../model/system/opaque-execution.ts';
import { type PendingEvent, rescheduled } from '../kernel/pending.ts';
import { toMicroseconds } from '../kernel/sampling.ts';
import type { Timeline } from '../kernel/timeline.ts';
import type { ActiveFaults, FaultReporter } from './active-faults.ts';
import type { InertFaults } from './inert-faults.ts';

export const defaultGraceMs = 30_000;

/** Clients never fail, and only a program has a handler for SIGTERM. */
export function canSuffer(kind: ProcessFault['fault'], role: NodeRole | undefined): boolean {
  if (kind === 'error') return role === 'model';
  return kind === 'terminate' ? role === 'program' : kind !== 'kill' || role !== 'client';
}

export function validateProcessFault(
  { system, parameters }: Instance,
  { fault, node }: ProcessFault,
  label: string,
): void {
  const role = system.execution?.rolesOf(parameters)[node];
  if (role !== undefined && canSuffer(fault, role)) return;
  const problem =
    role === undefined
      ? `"${system.name}" runs no real services; ${fault === 'error' ? 'give a probability to fail a share of the calls, or ' : ''}use crash, partition or hold`
      : role === 'client'
        ? `${node} is a client, and clients never fail; use reset`
        : `${node} is no ${fault === 'error' ? 'modelled service' : 'program'}; use kill`;
  throw new UserError(`${label}: ${problem}`, 'invalid-faults');
}

export class ProcessFaults {
  readonly #instance: Instance;
  readonly #timeline: Timeline;
  readonly #report: FaultReporter;
  readonly #inert: InertFaults;
  /** The faults that wait for an arrival, with the number of arrivals still to come. */
  readonly #awaiting = new Map<ProcessFault, number>();
  /** A retransmission does not count again. */
  readonly #arrived = new Set<string>();
  readonly #stalledUntil = new Map<string, number>();
  /** The errors that wait for a call that can fail. */
  readonly #errors = new Set<ProcessFault>();

  constructor(instance: Instance, timeline: Timeline, { report, inert }: ActiveFaults) {
    this.#inert = inert;
    this.#report = report;
    this.#instance = instance;
    this.#timeline = timeline;
  }

  get unreached(): readonly ProcessFault[] {
    return [...this.#awaiting.keys(), ...this.#errors];
  }

  awaitArrival(fault: ProcessFault): void {
    this.#awaiting.set(fault, fault.point?.nth ?? 1);
  }

  forget(): void {
    this.#awaiting.clear();
    this.#errors.clear();
  }

  /** The failure among the choices of a call, if the node is to have an error. */
  forcedChoice(node: string, enabled: readonly Choice[]): Choice | undefined {
    for (const fault of this.#errors) {
      const failure = enabled.find(({ event }) => event.type === 'FAIL');
      if (fault.node !== node || failure === undefined) continue;
      this.#errors.delete(fault);
      this.#inert.touch(fault);
      return failure;
    }
    return undefined;
  }

  /** Call it just before a delivery. Returns true if the arrival has been put off. */
  intercept(pending: PendingEvent, { from, to, message }: RoutedEnvelope): boolean {
    if (this.#awaiting.size + this.#stalledUntil.size === 0) return false;
    const segment = this.#instance.system.execution?.segmentOf(message);
    if (segment === undefined) return false;
    const { now } = this.#timeline;
    const [peer, node] = [nodeOfAddress(from), nodeOfAddress(to)];
    const link = `${peer} ${segment.connection}`;
    const id = `${link} ${segment.seq}`;
    const isNew = !this.#arrived.has(id);
    this.#arrived.add(id);
    let followsSignal = false;
    for (const [fault, remaining] of isNew ? this.#awaiting : []) {
      if (fault.node !== node || (fault.point?.message ?? message.type) !== message.type) continue;
      this.#awaiting.set(fault, remaining - 1);
      if (remaining > 1 || this.#timeline.isPreparing?.()) continue;
      this.#awaiting.delete(fault);
      followsSignal ||= fault.point?.moment === 'before';
      if (fault.fault === 'stall') {
        this.#report(fault, true);
        this.#inert.touch(fault);
        const until = this.#lastFor(fault, fault.forMs);
        this.#stalledUntil.set(link, Math.max(until, this.#stalledUntil.get(link) ?? 0));
      } else this.begin(fault, { peer, connection: segment.connection });
    }
    const at = Math.max(now, this.#stalledUntil.get(link) ?? 0);
    if (at === now && !followsSignal) return false;
    this.#timeline.schedule(rescheduled(pending, at));
    return true;
  }

  /** Begins a termination, a reset or an error, or the count of a stall. */
  begin(fault: ProcessFault, target?: { peer: string; connection: string }): void {
    if (fault.fault === 'stall') this.awaitArrival(fault);
    else for (const isActive of [true, false]) this.#report(fault, isActive);
    if (fault.fault === 'error') this.#errors.add(fault);
    else if (fault.fault !== 'stall') this.#inert.touch(fault);
    if (fault.fault === 'reset') this.signal(fault.node, { type: 'fault.reset', ...target });
    if (fault.fault !== 'terminate') return;
    const { node, graceMs = defaultGraceMs, forMs } = fault;
    this.signal(node, { type: 'fault.terminate', graceMs, forMs });
  }

  /** The node gets the event as soon as it is free. */
  signal(id: string, event: FaultEvent): void {
    const { index: node } = this.#instance.node(id);
    this.#timeline.schedule({ at: this.#timeline.now, kind: 'signal', node, event });
  }

  /** A run does not end before the end of a fault. */
  #lastFor(fault: ProcessFault, ms: number): number {
    const at = this.#timeline.now + toMicroseconds(ms);
    this.#timeline.schedule({ at, kind: 'fault', occurrence: { fault }, moment: 'end' });
    return at;
  }
}
