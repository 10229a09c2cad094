/** Records the metrics of a run incrementally. */

import { mergeFields } from '../../model/data/merge-fields.ts';
import type { Address, NodeId } from '../../model/machine/effects.ts';
import type { Executed, RoutedEnvelope } from '../../model/node/node.ts';
import type { Decision, DropCause } from '../../model/relation/decision.ts';
import type { LastingFault, ProcessFault } from '../../model/situation/faults.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { Meter } from '../../model/system/meter.ts';
import type { State } from '../../model/system/state.ts';
import type { Span } from '../../model/system/system.ts';
import type { RunListener } from '../options.ts';
import { DiskRecorder } from './disks.ts';
import type { Histograms } from './durations.ts';
import { type MessageCounts, type Metrics, type NodeMetrics, noMessages } from './metrics.ts';
import { OperationRecorder } from './operation-recorder.ts';
import { ServiceRecorder } from './service-recorder.ts';
import { SpanRecorder } from './span-recorder.ts';

export interface RecorderOptions {
  /** The node ids, by index. */
  readonly nodes: readonly NodeId[];
  readonly spans: Readonly<Record<string, Span>>;
  readonly answerWithinMs: number;
  readonly histograms: Histograms | undefined;
  readonly listener: RunListener | undefined;
  readonly bytesOf: (envelope: RoutedEnvelope) => number;
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

interface NodeCounts {
  readonly messages: MessageCounts;
  readonly writes: Mutable<NodeMetrics['writes']>;
  timersFired: number;
  crashes: number;
  restarts: number;
  failedWrites: number;
  lostForces: number;
  /** When the node came up; undefined while it is down or paused. */
  upSince: number | undefined;
  upUs: number;
}

/** A node goes up or down. */
interface StatusChange {
  readonly node: number;
  readonly up: boolean;
  readonly atUs: number;
}

export class MetricsRecorder {
  readonly meter: Meter | undefined;
  readonly #disks: (DiskRecorder | undefined)[] = [];
  readonly #options: RecorderOptions;
  readonly #listener: RunListener | undefined;
  readonly #nodes: readonly NodeCounts[];
  readonly #byType = new Map<string, MessageCounts>();
  readonly #drops = { loss: 0, cut: 0, down: 0, overflow: 0 };
  readonly #marks = new Map<string, number>();
  /** When each mark first occurred. */
  readonly firstMarksUs = new Map<string, number>();
  readonly #isUp: boolean[];
  /** Node status changes since the last decision. Changes that are later than the end of the run are discarded. */
  #statusChanges: StatusChange[] = [];
  readonly #operations: OperationRecorder;
  readonly #services: ServiceRecorder | undefined;
  readonly #spans: SpanRecorder;
  #events = 0;
  #loadEndUs: (() => number) | undefined;
  /** Set once the metrics are taken. They share their counters, and the simulation may go on. */
  #isClosed = false;

  constructor(instance: Instance, options: RecorderOptions) {
    this.#options = options;
    this.#listener = options.listener;
    const { nodes, spans, answerWithinMs, histograms, listener } = options;
    const { meter } = instance.system;
    const services = meter && new ServiceRecorder(meter, instance, options);
    this.#services = services;
    this.meter = services?.meter;
    this.#operations = new OperationRecorder(answerWithinMs, histograms, services, listener);
    this.#spans = new SpanRecorder(spans, histograms);
    this.#isUp = nodes.map(() => true);
    this.#nodes = nodes.map(() => ({
      messages: noMessages(),
      writes: { forced: 0, unforced: 0 },
      timersFired: 0,
      crashes: 0,
      restarts: 0,
      failedWrites: 0,
      lostForces: 0,
      upSince: 0,
      upUs: 0,
    }));
  }

  decided(decision: Decision, after: State, atUs: number): void {
    if (this.#isClosed) return;
    this.#services?.meter.decided(decision, after, atUs);
    this.#events++;
    if (this.#statusChanges.length > 0) this.#applyStatusChanges(atUs);
  }

  effect(executed: Executed, node: number, atUs: number, sharesFsyncs: boolean): void {
    if (this.#isClosed) return;
    const effect = this.#services?.meter.effect(executed, atUs) ?? executed;
    this.#listener?.effect?.(effect, this.#idOf(node), atUs);
    switch (effect.type) {
      case 'send': {
        const bytes = this.#options.bytesOf(effect.envelope);
        const typeCounts = this.#countsOfType(effect.envelope.message.type);
        const { messages } = this.#node(node);
        typeCounts.sent++;
        typeCounts.bytes += bytes;
        messages.sent++;
        messages.bytes += bytes;
        return;
      }
      case 'write':
      case 'replace': {
        const durability = effect.type === 'write' ? effect.durability : 'forced';
        if (durability === 'unforced' || !sharesFsyncs) this.#node(node).writes[durability]++;
        return;
      }
      case 'failed':
        this.#node(node).failedWrites++;
        return;
      case 'durable':
        if (effect.lies === true) this.#node(node).lostForces++;
        return;
      case 'mark':
        this.#mark(effect.process, effect.name, effect.data, atUs);
    }
  }

  delivered({ message, target }: RoutedEnvelope, duplicated: boolean): void {
    if (this.#isClosed) return;
    const typeCounts = this.#countsOfType(message.type);
    const { messages } = this.#node(target);
    typeCounts.delivered++;
    messages.delivered++;
    if (!duplicated) return;
    typeCounts.duplicated++;
    messages.duplicated++;
  }

  dropped({ message, target }: RoutedEnvelope, cause: DropCause): void {
    if (this.#isClosed) return;
    this.#countsOfType(message.type).dropped++;
    this.#node(target).messages.dropped++;
    this.#drops[cause]++;
  }

  timerFired(node: number): void {
    if (this.#isClosed) return;
    this.#node(node).timersFired++;
  }

  /** Forced writes that share an fsync count as one, when it begins. */
  sharedFsync(node: number): void {
    if (!this.#isClosed) this.#node(node).writes.forced++;
  }

  isWriting(node: number, isWriting: boolean, atUs: number): void {
    if (this.#isClosed) return;
    this.#disks[node] ??= new DiskRecorder();
    this.#disks[node].set(isWriting, atUs);
  }

  /** The open operations, the messages in queues, and when that work last advanced. */
  openWork() {
    const { requests, changedAtUs } = this.#operations.open();
    return {
      requests,
      messages: this.#services?.backlog() ?? 0,
      changedAtUs: Math.max(changedAtUs, this.#services?.drainedAtUs ?? 0),
    };
  }

  crashed(node: number, atUs: number): void {
    if (this.#isClosed) return;
    this.#services?.meter.crashed(this.#idOf(node), atUs);
    this.#listener?.crashed?.(this.#idOf(node), atUs);
    this.#node(node).crashes++;
  }

  fault(fault: LastingFault | ProcessFault, isActive: boolean, atUs: number): void {
    if (!this.#isClosed) this.#listener?.fault?.(fault, isActive, atUs);
  }

  restarted(node: number): void {
    if (this.#isClosed) return;
    this.#node(node).restarts++;
  }

  /** Announces that loops generate the operations. When their load ends is known only after the run. */
  loadLastsUntil(endUs: () => number): void {
    this.#loadEndUs = endUs;
  }

  /** Records that an operation of the workload is queued at its client. */
  arrived(process: Address, operation: unknown, atUs: number, closedLoop?: string): void {
    if (this.#isClosed) return;
    this.#operations.arrived(process, operation, atUs, closedLoop);
  }

  /** Announces that the process will start its oldest queued operation next. */
  starting(process: Address | undefined): void {
    if (this.#isClosed) return;
    this.#operations.starting = process;
  }

  /** Announces that the call will be retried, so that the next `failed` mark does not end it. */
  willRetry(call: string): void {
    if (this.#isClosed) return;
    this.#operations.willRetry(call);
  }

  abandoned(call: string, atUs: number): void {
    if (this.#isClosed) return;
    this.#operations.abandoned(call, atUs);
  }

  /** Records a node's up or down status. Does nothing if the status is unchanged. */
  isUp(node: number, up: boolean, atUs: number): void {
    if (this.#isClosed) return;
    if (up === this.#isUp[node]) return;
    this.#isUp[node] = up;
    if (!up) this.#disks[node]?.set(false, atUs);
    this.#statusChanges.push({ node, up, atUs });
    this.#services?.isUp(this.#idOf(node), up);
    this.#listener?.isUp?.(this.#idOf(node), up, atUs);
  }

  /** The metrics of the run up to `atUs`. `isOver` means that the event queue ran empty. Ends the recording. */
  metrics(atUs: number, isOver: boolean): Omit<Metrics, 'ratios'> {
    this.#isClosed = true;
    this.#applyStatusChanges(atUs);
    const sum = (select: (node: NodeCounts) => number): number =>
      this.#nodes.reduce((total, node) => total + select(node), 0);
    const pendingUs = this.#operations.pendingSince(atUs);
    const ofClients = this.#operations.finish(atUs, isOver, this.#loadEndUs?.());
    const periodUs = Math.round(ofClients.operations.measuredMs * 1000);
    const disks = this.#disks.flatMap((recorder, node) => {
      const disk = recorder?.finish(atUs, periodUs);
      return disk ? [[this.#idOf(node), disk] as const] : [];
    });
    const { resends } = this.meter ?? {};
    return {
      events: this.#events,
      messages: {
        sent: sum(({ messages }) => messages.sent),
        delivered: sum(({ messages }) => messages.delivered),
        duplicated: sum(({ messages }) => messages.duplicated),
        dropped: sum(({ messages }) => messages.dropped),
        bytes: sum(({ messages }) => messages.bytes),
      },
      messagesByType: Object.fromEntries(this.#byType),
      drops: this.#drops,
      writes: {
        forced: sum(({ writes }) => writes.forced),
        unforced: sum(({ writes }) => writes.unforced),
      },
      crashes: sum(({ crashes }) => crashes),
      restarts: sum(({ restarts }) => restarts),
      failedWrites: sum(({ failedWrites }) => failedWrites),
      lostForces: sum(({ lostForces }) => lostForces),
      timersFired: sum(({ timersFired }) => timersFired),
      ...ofClients,
      ...this.#services?.finish(atUs, isOver, pendingUs, periodUs),
      ...(disks.length > 0 && { disks: Object.fromEntries(disks) }),
      ...(resends && resends.size > 0 && { resends: Object.fromEntries(resends) }),
      nodes: Object.fromEntries(
        this.#options.nodes.map((id, index) => [id, nodeMetrics(this.#node(index), atUs)]),
      ),
      marks: Object.fromEntries(this.#marks),
      spans: this.#spans.finish(atUs),
    };
  }

  #idOf(node: number): NodeId {
    return this.#options.nodes[node] as NodeId;
  }

  #applyStatusChanges(untilUs: number): void {
    for (const { node, up, atUs } of this.#statusChanges) {
      const counts = this.#node(node);
      if (atUs > untilUs) continue;
      if (counts.upSince !== undefined) counts.upUs += atUs - counts.upSince;
      counts.upSince = up ? atUs : undefined;
    }
    this.#statusChanges = [];
  }

  #mark(process: Address, name: string, data: unknown, atUs: number): void {
    const count = this.#marks.get(name) ?? 0;
    if (count === 0) this.firstMarksUs.set(name, atUs);
    this.#marks.set(name, count + 1);
    if (name === 'invoked') this.#operations.invoked(process, data, atUs);
    else if (name === 'retried') this.#operations.retried(process, data);
    else if (name === 'returned') this.#operations.returned(process, data, atUs);
    else if (name === 'failed') this.#operations.failed(process, data, atUs);
    this.#spans.mark(process, name, atUs);
  }

  #countsOfType(type: string): MessageCounts {
    let typeCounts = this.#byType.get(type);
    if (typeCounts === undefined) {
      typeCounts = noMessages();
      this.#byType.set(type, typeCounts);
    }
    return typeCounts;
  }

  #node(index: number): NodeCounts {
    const node = this.#nodes[index];
    if (node === undefined) throw new Error(`invariant broken: there is no node ${index}`);
    return node;
  }
}

function nodeMetrics({ upSince, upUs, ...counts }: NodeCounts, atUs: number): NodeMetrics {
  const totalUpUs = upUs + (upSince === undefined ? 0 : atUs - upSince);
  return mergeFields(counts, {
    upMs: totalUpUs / 1000,
    availability: atUs === 0 ? null : totalUpUs / atUs,
  });
}
