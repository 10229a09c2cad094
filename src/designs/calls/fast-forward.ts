/**
 * Skips the polls and heartbeats before a distant timer. All short waits are postponed by the same time, so that a
 * timeout or a lease keeps its distance from the work that it limits. Such a run is no counterexample, since a loop that
 * seems periodic may be counting.
 */
import { boundsOf } from '../../model/system/ticks.ts';
import type { Simulation } from '../../simulator/events/simulation.ts';
import type { PendingEvent } from '../../simulator/kernel/pending.ts';

/** A kind of event is periodic once it has occurred so often, or for so many of its periods in a row. */
const periodicAfter = { events: 1000, periods: 100 };

/** After a distant timer was armed or has fired, periodic work gets this long to react. */
const reaction = { steps: 50, periods: 3 };

const durationOf = (event: PendingEvent): number =>
  event.kind === 'timer' ? event.deadline - event.armedAt : 0;

function kindOf(event: PendingEvent): string {
  if (event.kind === 'timer') return [event.node, boundsOf(event.timer.distribution)].join();
  if (event.kind !== 'arrival') return [event.kind, 'node' in event && event.node].join();
  return [event.envelope.from, event.envelope.to].map((address) => address.split('/', 1)).join();
}

interface Moment {
  readonly steps: number;
  readonly atUs: number;
}

export class FastForward {
  readonly #firstSeen = new WeakMap<PendingEvent, Moment>();
  /** By kind. A kind that was postponed has an infinite count. */
  readonly #counts = new Map<string, number>();
  /** The end of the last jump to each kind of timer. */
  readonly #landings = new Map<string, Moment>();

  /** Called between the events of one run, with its steps so far. */
  skipIdleTime(simulation: Simulation, steps: number): void {
    const now = { steps, atUs: simulation.now };
    const near = simulation.pendingEvents().sort((a, b) => durationOf(a) - durationOf(b));
    for (const event of near.filter((one) => !this.#firstSeen.has(one))) {
      this.#firstSeen.set(event, now);
      this.#counts.set(kindOf(event), this.#countOf(event) + 1);
    }
    const distant: PendingEvent[] = [];
    do {
      const timer = near.pop();
      if (timer?.kind !== 'timer' || near.length === 0) return;
      distant.push(timer);
    } while (!this.#isIdle(near, distant, now));
    const next = distant.reduce((a, b) => (a.at <= b.at ? a : b));
    this.#landings.set(kindOf(next), { steps, atUs: next.at });
    for (const event of near) this.#counts.set(kindOf(event), Infinity);
    simulation.postpone(new Map(near.map((event) => [event, event.at + next.at - now.atUs])));
  }

  #isIdle(near: readonly PendingEvent[], distant: readonly PendingEvent[], now: Moment): boolean {
    const kinds = new Set(near.map(kindOf));
    const changes = [
      ...distant.map((timer) => this.#firstSeen.get(timer) as Moment),
      ...[...this.#landings].flatMap(([kind, landing]) => (kinds.has(kind) ? [] : landing)),
    ];
    if (changes.some(({ steps }) => now.steps - steps < reaction.steps)) return false;
    const quietUs = now.atUs - Math.max(...changes.map(({ atUs }) => atUs));
    return near.every((event) => {
      const [count, periods] = [this.#countOf(event), quietUs / durationOf(event)];
      if (count >= periodicAfter.events) return periods >= reaction.periods;
      return durationOf(event) > 0 && Math.min(count, periods) >= periodicAfter.periods;
    });
  }

  #countOf(event: PendingEvent): number {
    return this.#counts.get(kindOf(event)) ?? 0;
  }
}
