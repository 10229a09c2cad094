/**
 * A timeline that follows a plan. What a step sends arrives before anything older, so each piece of work runs until it
 * ends or waits. Only then does time advance to the next timer or operation.
 */
import type { NodeId } from '../../model/machine/effects.ts';
import type { Fault } from '../../model/situation/faults.ts';
import type { Simulation, SteeringTimeline } from '../../simulator/events/simulation.ts';
import type { PendingEvent } from '../../simulator/kernel/pending.ts';
import { toMicroseconds } from '../../simulator/kernel/sampling.ts';
import { Timeline } from '../../simulator/kernel/timeline.ts';
import type { Deviation, Point, Rest, Step } from './plan.ts';
import { identityOf, isPoint, linkOf, type PointEvent, stepOf } from './points.ts';

export interface Course {
  readonly deviations: readonly Deviation[];
  /** The start times of the operations of each client. */
  readonly startsMs: ReadonlyMap<NodeId, readonly number[]>;
  /** The length of the timer that is due at a node. */
  readonly timerMsOf: (node: NodeId, nowMs: number) => number;
  /** Asked before time advances, once all operations have begun and nothing is held. */
  readonly endsBefore: (nextMs: number) => boolean;
}

interface Hold {
  readonly link: unknown;
  readonly events: PointEvent[];
  readonly end: PendingEvent;
}

/** After so many events without a rest, as in a loop that never sleeps, each message takes a millisecond, and work takes turns. */
const eventsPerInstant = 1000;

export class PlannedTimeline extends Timeline implements SteeringTimeline {
  readonly points: Point[] = [];
  /** When the last operation or disturbance that has begun has ended, or will. */
  disturbedUntilMs = 0;
  readonly #course: Course;
  #simulation!: Simulation;
  /** The number of deviations that have been made. */
  #made = 0;
  #unstarted: number;
  /** What happens at once, in this order, and is no point. */
  readonly #urgent: PendingEvent[] = [];
  /** The points that the last step has caused, and a stack of the older ones. */
  readonly #fresh: PointEvent[] = [];
  readonly #ready: PointEvent[] = [];
  readonly #holds: Hold[] = [];
  readonly #passed = new Set<unknown>();
  readonly #started = new Map<NodeId, number>();
  readonly #deadUntil = new Map<NodeId, number>();
  #burst: { cause: Rest['cause'] | undefined; hasTraffic: boolean } = {
    cause: undefined,
    hasTraffic: false,
  };
  #eventsInBurst = 0;

  constructor(course: Course) {
    super();
    this.#course = course;
    this.#unstarted = [...course.startsMs.values()].flat().length;
  }

  attach(simulation: Simulation): void {
    this.#simulation = simulation;
  }

  /** Whether each deviation has found its point, at its time. */
  get hasFollowedPlan(): boolean {
    return this.#made === this.#course.deviations.length;
  }

  override get events(): readonly PendingEvent[] {
    return [...this.#urgent, ...this.#fresh, ...this.#ready, ...super.events];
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
      const startMs = this.#course.startsMs.get(client)?.[count] ?? 0;
      super.schedule({ ...event, at: Math.max(this.now, toMicroseconds(startMs)) });
    } else if (isPoint(event)) this.#fresh.push(event);
    else if (event.at <= this.now) this.#urgent.push(event);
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
      if (this.#rests()) return this.#takeAfterRest();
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
    if (hold?.events.push(event)) return false;
    const identity = identityOf(event);
    if (this.#passed.has(identity)) return true;
    this.#passed.add(identity);
    const step = stepOf(event, this.#ready, this.#simulation);
    const isDead = (node: NodeId) => (this.#deadUntil.get(node) ?? 0) > this.now;
    const hasStarted = this.#simulation.watch?.isReady(this.now / 1000);
    if (!hasStarted || isDead(step.from) || isDead(step.to)) return true;
    this.#burst.cause ??= { node: step.from, timerMs: 0 };
    const deviation = this.#note(step);
    if (event.kind === 'choice') {
      const index = deviation?.kind === 'choose' ? deviation.alternative : 0;
      Object.assign(event.choice, { event: event.choice.alternatives[index] });
    } else if (deviation !== undefined) return this.#disturb(event, step, deviation);
    return true;
  }

  #disturb(event: PointEvent, { from, to, ends }: Step, deviation: Deviation): boolean {
    const { now: at } = this;
    this.#noteDisturbance('forMs' in deviation ? deviation.forMs : 0);
    if (deviation.kind === 'hold') {
      const end = this.lastUntil(deviation.untilMs);
      this.#holds.push({ link: linkOf(event), events: [event], end });
      return false;
    }
    if ('forMs' in deviation) {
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
  #rests(): boolean {
    const { cause, hasTraffic } = this.#burst;
    [this.#burst, this.#eventsInBurst] = [{ cause: undefined, hasTraffic: false }, 0];
    if (cause === undefined || this.#note({ kind: 'rest', cause, hasTraffic }) === undefined)
      return true;
    this.#release(this.#holds[0]);
    return false;
  }

  #takeAfterRest(): PendingEvent | undefined {
    while (super.events[0] && this.#simulation.isCancelled(super.events[0])) super.takeNext();
    const nextMs = (super.events[0]?.at ?? Infinity) / 1000;
    const mayEnd = this.#holds.length === 0 && this.#unstarted === 0;
    if (nextMs === Infinity || (mayEnd && this.#course.endsBefore(nextMs))) return undefined;
    return this.#takeTimed();
  }

  #takeTimed(): PendingEvent {
    const event = super.takeNext() as PendingEvent;
    const at = Math.max(this.now, event.at);
    if (event.kind === 'timer' && event.timer.id === 'wake') {
      const node = this.#nameOf(event.node);
      this.#burst.cause ??= { node, timerMs: this.#course.timerMsOf(node, at / 1000) };
    } else if (event.kind === 'operation' && this.#simulation.watch?.isReady(at / 1000)) {
      this.#unstarted--;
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
    this.#ready.push(...hold.events.reverse());
    this.#noteDisturbance((at - this.now) / 1000);
  }

  #noteDisturbance(forMs: number, cause: Rest['cause'] = 'disturbance'): void {
    this.#burst.cause = cause;
    this.disturbedUntilMs = Math.max(this.disturbedUntilMs, this.now / 1000 + forMs);
  }

  #note(point: Step | Rest): Deviation | undefined {
    const atMs = this.now / 1000;
    const at = this.points.push({ ...point, atMs, isHolding: this.#holds.length > 0 }) - 1;
    const deviation = this.#course.deviations[this.#made];
    if (deviation?.at !== at || deviation.atMs !== atMs) return undefined;
    this.#made++;
    return deviation;
  }

  /** The simulator knows a timer by its identity, so the event is changed in place. */
  #at(at: number, event: PendingEvent): PendingEvent {
    return Object.assign(event, { at });
  }

  #nameOf(node: number): NodeId {
    return this.#simulation.instance.nodes[node]?.id ?? '';
  }
}
