/**
 * A timeline that follows a plan. What a step sends arrives before anything older, so each piece of work runs until it
 * ends or waits. Only then does time advance to the next timer or operation.
 */
import type { NodeId } from '../../model/machine/effects.ts';
import type { Choice } from '../../model/machine/process.ts';
import type { Fault } from '../../model/situation/faults.ts';
import type { Simulation, SteeringTimeline } from '../../simulator/events/simulation.ts';
import { defaultGraceMs } from '../../simulator/faults/process-faults.ts';
import type { PendingEvent } from '../../simulator/kernel/pending.ts';
import { toMicroseconds } from '../../simulator/kernel/sampling.ts';
import { Timeline } from '../../simulator/kernel/timeline.ts';
import type { Steering } from '../judge/look-ahead.ts';
import { Bursts } from './bursts.ts';
import { isFromStore, keysOfWork } from './names.ts';
import type { Deviation, Point, QuiescentPoint, Step } from './plan.ts';
import { identityOf, isPoint, linkOf, type PointEvent, stepOf } from './points.ts';
import { longestLeaseMs } from './takeovers.ts';

export interface TimelineOptions {
  readonly deviations: readonly Deviation[];
  /** The start times of the operations of each client. */
  readonly startsMs: ReadonlyMap<NodeId, readonly number[]>;
  /** The length of the timer that is due at a node. */
  readonly timerMsOf: (node: NodeId, nowMs: number) => number;
  readonly handlesSigterm: (node: NodeId) => boolean;
  /** The tables or keys in which a store has committed changes now, each only once. */
  readonly takeWrites: (node: NodeId, nowMs: number) => readonly string[];
  readonly epochMs: number;
}

interface Hold {
  readonly link: unknown;
  readonly events: PointEvent[];
  readonly deviation: Extract<Deviation, { readonly kind: 'hold' }>;
  /** Undefined while it waits for a takeover. */
  end: PendingEvent | undefined;
}

/** After so many events in one burst, as in a loop that never sleeps, each message takes a millisecond, and work takes turns. */
const eventsPerInstant = 1000;

export class PlannedTimeline extends Timeline implements SteeringTimeline, Steering {
  readonly points: Point[] = [];
  /** When the last operation or disturbance that has begun has ended, or will. */
  disturbedUntilMs = 0;
  readonly #options: TimelineOptions;
  #simulation!: Simulation;
  /** The number of deviations that have been made. */
  #made = 0;
  #hasJumped = false;
  readonly #bursts: Bursts;
  /** The ends of the holds that were released early. */
  readonly #cancelled = new Set<PendingEvent>();
  /** What happens at once, in this order, and is no point. */
  readonly #urgent: PendingEvent[] = [];
  /** The points that the last step has caused, and a stack of the older ones. */
  readonly #fresh: PointEvent[] = [];
  readonly #ready: PointEvent[] = [];
  readonly #holds: Hold[] = [];
  readonly #passed = new Set<unknown>();
  readonly #started = new Map<NodeId, number>();
  readonly #deadUntil = new Map<NodeId, number>();
  #burst: { cause: QuiescentPoint['cause'] | undefined; hasTraffic: boolean } = {
    cause: undefined,
    hasTraffic: false,
  };
  #eventsInBurst = 0;

  constructor(options: TimelineOptions) {
    super();
    this.#options = options;
    this.#bursts = new Bursts(options.epochMs);
  }

  attach(simulation: Simulation): void {
    this.#simulation = simulation;
  }

  /** Whether each deviation has found its point, at its time. */
  get hasFollowedPlan(): boolean {
    return this.#made === this.#options.deviations.length;
  }

  get isDisturbed(): boolean {
    return this.#options.deviations.some(({ kind }, at) => at < this.#made && kind !== 'choose');
  }

  get givesUpAtMs(): number | undefined {
    const waiting = this.#holds.find(({ end }) => end === undefined);
    return waiting && waiting.deviation.untilMs + 2 * longestLeaseMs;
  }

  override get events(): readonly PendingEvent[] {
    const timed = super.events.filter((event) => !this.#cancelled.has(event));
    return [...this.#urgent, ...this.#fresh, ...this.#ready, ...timed];
  }

  get bursts(): Bursts {
    return this.#bursts.read(this.points);
  }

  quiescence(): Bursts | undefined {
    const queues = [this.#urgent, this.#fresh, this.#ready, this.#holds.filter(({ end }) => end)];
    if (queues.some(({ length }) => length > 0)) return undefined;
    this.#endBurst();
    return this.bursts;
  }

  override postpone(times: ReadonlyMap<PendingEvent, number>): void {
    this.#hasJumped = true;
    super.postpone(times);
  }

  /** A call of a model with an error rate succeeds, unless the plan makes it fail. */
  override decide(index: number, enabled: readonly Choice[]): Choice | undefined {
    const [success, failure] = ['SUCCEED', 'FAIL'].map((type) =>
      enabled.find(({ event }) => event.type === type),
    );
    if (success === undefined || failure === undefined) return undefined;
    const node = this.#nameOf(index);
    this.#burst.cause ??= { node, timerMs: 0 };
    const deviation = this.#note({ kind: 'call', from: node, to: node, name: 'call', data: '' });
    if (deviation === undefined) return success;
    this.#noteDisturbance(0);
    return failure;
  }

  /** Schedules the end of a fault, which does nothing. An ordinary run does not end before it. */
  lastUntil(ms: number): PendingEvent {
    const occurrence = { fault: { fault: 'reset', node: '' } } as const;
    const end = { at: toMicroseconds(ms), kind: 'fault', occurrence, moment: 'end' } as const;
    super.schedule(end);
    return end;
  }

  override schedule(event: PendingEvent): void {
    // An operation with a later time waits for the programs to listen.
    if (event.kind === 'operation' && event.at === this.now) {
      const client = this.#nameOf(event.node);
      const count = this.#started.get(client) ?? 0;
      this.#started.set(client, count + 1);
      const startMs = this.#options.startsMs.get(client)?.[count] ?? 0;
      super.schedule({ ...event, at: Math.max(this.now, toMicroseconds(startMs)) });
    } else if (isPoint(event)) {
      // The retransmissions of a message that waits for a takeover must not prevent jumps.
      const hold = this.#holds.find(({ link, end }) => end === undefined && link === linkOf(event));
      (hold?.events ?? this.#fresh).push(event);
    } else if (event.at <= this.now) this.#urgent.push(event);
    else super.schedule(event);
  }

  override takeNext(): PendingEvent | undefined {
    for (;;) {
      const isEndless = ++this.#eventsInBurst > eventsPerInstant;
      const isDue = isEndless && (super.events[0]?.at ?? Infinity) <= this.now;
      if (isDue) return this.#takeTimed();
      const isUrgent = this.#urgent.length > 0 && !(isEndless && this.#eventsInBurst % 8 === 0);
      const point = isUrgent ? undefined : this.#takeReady(isEndless);
      if (point !== undefined && !this.#admits(point)) continue;
      const event = point ?? this.#urgent.shift();
      if (event !== undefined) {
        this.#burst.hasTraffic ||= event.kind === 'arrival';
        // A commit takes a microsecond, so that `now()` increases from one write to the next.
        const us = isEndless && event.kind === 'arrival' ? 1000 : Number(point?.kind === 'timer');
        return this.#at(this.now + us, event);
      }
      if (this.#endBurst()) return this.#takeAfterBurst();
    }
  }

  #takeReady(takesOldest: boolean): PointEvent | undefined {
    const ready = this.#ready;
    if (this.#fresh.length > 0) ready.push(...this.#fresh.splice(0).reverse());
    if (ready.length <= 1 || takesOldest) return ready.shift();
    // A connection keeps its order.
    const link = linkOf(ready.at(-1) as PointEvent);
    const seqOf = (event: PointEvent) => Number(String(identityOf(event)).split(' ').at(-1));
    const [first] = ready
      .filter((event) => linkOf(event) === link)
      .sort((a, b) => seqOf(a) - seqOf(b));
    return ready.splice(ready.indexOf(first as PointEvent), 1)[0];
  }

  /** Records the event as a point, and applies the plan. Returns whether the event happens now. */
  #admits(event: PointEvent): boolean {
    if (this.#simulation.isCancelled(event)) return true;
    const hold = this.#holds.find(({ link }) => link === linkOf(event));
    if (hold !== undefined) {
      hold.events.push(event);
      return false;
    }
    const identity = identityOf(event);
    if (this.#passed.has(identity)) return true;
    this.#passed.add(identity);
    const step = stepOf(event, this.#ready, this.#simulation);
    const isDead = (node: NodeId) => (this.#deadUntil.get(node) ?? 0) > this.now;
    if (isDead(step.from) || isDead(step.to)) return true;
    this.#burst.cause ??= { node: step.from, timerMs: 0 };
    const handlingSigterm = [...new Set([step.to, step.from])].filter(this.#options.handlesSigterm);
    const deviation = this.#note({ ...step, handlingSigterm, writes: this.#writesBefore(step) });
    if (event.kind === 'choice') {
      const index = deviation?.kind === 'choose' ? deviation.alternative : 0;
      Object.assign(event.choice, { event: event.choice.alternatives[index] });
    } else if (deviation !== undefined) return this.#disturb(event, step, deviation);
    return true;
  }

  /** Keys have ids, so they are not named. */
  #writesBefore(step: Step): string | undefined {
    const written = isFromStore(step) ? this.#options.takeWrites(step.from, this.now / 1000) : [];
    if (written.length === 0) return undefined;
    return step.name.startsWith('SQL') ? written.join() : '';
  }

  #disturb(event: PointEvent, { from, to, ends }: Step, deviation: Deviation): boolean {
    const { now: at } = this;
    this.#noteDisturbance('forMs' in deviation ? deviation.forMs : 0);
    if (deviation.kind === 'hold') {
      const end = deviation.outlasts ? undefined : this.lastUntil(deviation.untilMs);
      this.#holds.push({ link: linkOf(event), events: [event], deviation, end });
      return false;
    }
    if (deviation.kind === 'terminate') {
      const { node, forMs } = deviation;
      const signal = { type: 'fault.terminate', graceMs: defaultGraceMs, forMs } as const;
      const { index } = this.#simulation.instance.node(node);
      this.#urgent.push({ at, kind: 'signal', node: index, event: signal });
    } else if ('forMs' in deviation) {
      const { kind, forMs } = deviation;
      const fault: Fault = { fault: 'kill', node: kind === 'kill sender' ? from : to, forMs };
      this.#deadUntil.set(fault.node, at + toMicroseconds(forMs));
      this.#urgent.push({ at, kind: 'fault', occurrence: { fault }, moment: 'begin' });
      if (kind === 'kill sender') return true;
    } else if (deviation.kind === 'reset') {
      const reset = { type: 'fault.reset', peer: from, connection: ends?.[0] ?? '' } as const;
      const node = this.#simulation.instance.node(to).index;
      this.#urgent.push({ at, kind: 'signal', node, event: reset });
    }
    this.#ready.push(event);
    if (deviation.kind === 'release') this.#release(this.#holds[0]);
    return false;
  }

  /** Ends the burst. Returns false if the plan releases a message then. */
  #endBurst(): boolean {
    const { cause, hasTraffic } = this.#burst;
    [this.#burst, this.#eventsInBurst] = [{ cause: undefined, hasTraffic: false }, 0];
    if (cause === undefined || this.#note({ kind: 'quiescent', cause, hasTraffic }) === undefined)
      return true;
    this.#release(this.#holds[0]);
    return false;
  }

  #takeAfterBurst(): PendingEvent | undefined {
    for (let next = super.events[0]; next !== undefined; next = super.events[0]) {
      if (!this.#cancelled.has(next) && !this.#simulation.isCancelled(next))
        return this.#takeTimed();
      super.takeNext();
    }
    return undefined;
  }

  #takeTimed(): PendingEvent {
    const event = super.takeNext() as PendingEvent;
    const at = Math.max(this.now, event.at);
    if (event.kind === 'timer' && event.timer.id === 'wake') {
      const node = this.#nameOf(event.node);
      this.#burst.cause ??= { node, timerMs: this.#options.timerMsOf(node, at / 1000) };
    } else if (event.kind === 'operation' && this.#simulation.watch?.isReady(at / 1000)) {
      this.#noteDisturbance((at - this.now) / 1000, 'operation');
    } else if (event.kind === 'fault' && event.occurrence.fault.fault === 'kill')
      this.#noteDisturbance(0);
    else if (event.kind === 'fault')
      this.#release(
        this.#holds.find(({ end }) => end === event),
        at,
      );
    return this.#at(at, event);
  }

  #release(hold: Hold | undefined, at = this.now): void {
    if (hold === undefined) return;
    this.#holds.splice(this.#holds.indexOf(hold), 1);
    if (hold.end !== undefined) this.#cancelled.add(hold.end);
    this.#ready.push(...hold.events.reverse());
    this.#noteDisturbance((at - this.now) / 1000);
  }

  #noteDisturbance(forMs: number, cause: QuiescentPoint['cause'] = 'disturbance'): void {
    this.#burst.cause = cause;
    this.disturbedUntilMs = Math.max(this.disturbedUntilMs, this.now / 1000 + forMs);
  }

  #note(point: Step | QuiescentPoint): Deviation | undefined {
    const atMs = this.now / 1000;
    const at = this.points.length;
    this.points.push({
      ...point,
      atMs,
      isHolding: this.#holds.length > 0,
      isDuringStart: this.#simulation.watch?.isReady(atMs) === false,
      followsJump: this.#hasJumped,
    });
    this.#noteTakeover(at, atMs);
    const deviation = this.#options.deviations[this.#made];
    if (deviation?.at !== at || deviation.atMs !== atMs) return undefined;
    this.#made++;
    return deviation;
  }

  #noteTakeover(at: number, nowMs: number): void {
    const [hold] = this.#holds;
    if (hold === undefined || hold.end !== undefined) return;
    const { atMs, untilMs, outlasts } = hold.deviation;
    if (nowMs <= untilMs || !keysOfWork(this.points, at).includes(outlasts ?? '')) return;
    hold.end = this.lastUntil(nowMs + untilMs - atMs);
    this.points[at] = { ...(this.points[at] as Point), isTakeover: true };
  }

  /** The simulator knows a timer by its identity, so the event is changed in place. */
  #at(at: number, event: PendingEvent): PendingEvent {
    return Object.assign(event, { at });
  }

  #nameOf(node: number): NodeId {
    return this.#simulation.instance.nodes[node]?.id ?? '';
  }
}
