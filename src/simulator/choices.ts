/**
 * Schedules nondeterministic choices. Choices that become enabled together are alternatives: one is drawn by weight and
 * fires after its delay. Choices that become enabled later are drawn separately, and the two drawn choices race. A
 * choice that is disabled before it fires is cancelled.
 */
import type { EventObject } from 'xstate';
import type { Address } from '../model/machine/effects.ts';
import type { Choice } from '../model/machine/process.ts';
import type { Streams } from './random.ts';

/** A drawn choice that has not fired yet. */
export interface ScheduledChoice {
  readonly process: Address;
  readonly event: EventObject;
  /** The alternatives from which this choice was drawn, including itself, as far as they are still enabled. */
  among: readonly EventObject[];
}

/** The scheduled choices of one node. A crash clears them. */
export class ScheduledChoices {
  readonly #scheduled = new Map<Address, ScheduledChoice[]>();

  has(choice: ScheduledChoice): boolean {
    return this.#scheduled.get(choice.process)?.includes(choice) === true;
  }

  /** Removes a choice that has fired or was cancelled. */
  remove(choice: ScheduledChoice): void {
    const others = this.#scheduled.get(choice.process)?.filter((other) => other !== choice) ?? [];
    this.#scheduled.set(choice.process, others);
  }

  clear(): void {
    this.#scheduled.clear();
  }

  /**
   * Draws among the enabled choices of a process that no earlier draw covers; undefined if there are none. Draws
   * whose choice is disabled are cancelled first, and their alternatives are drawn again.
   */
  next(
    process: Address,
    enabled: readonly Choice[],
    streams: Streams,
  ): { readonly choice: ScheduledChoice; readonly after: Choice['after'] } | undefined {
    if (enabled.length === 0) {
      if (this.#scheduled.size > 0) this.#scheduled.delete(process);
      return undefined;
    }
    const isOpen = (event: EventObject): boolean =>
      enabled.some((choice) => choice.event === event);
    const scheduled = (this.#scheduled.get(process) ?? []).filter(({ event }) => isOpen(event));
    for (const one of scheduled) if (!one.among.every(isOpen)) one.among = one.among.filter(isOpen);
    const undrawn = enabled.filter(
      ({ event }) => !scheduled.some(({ among }) => among.includes(event)),
    );
    this.#scheduled.set(process, scheduled);
    if (undrawn.length === 0) return undefined;
    const { event, after } = drawByWeight(process, undrawn, streams);
    const choice = { process, event, among: undrawn.map((one) => one.event) };
    scheduled.push(choice);
    return { choice, after };
  }
}

/** A weighted random choice. A single choice consumes no random number. */
export function drawByWeight(
  process: Address,
  enabled: readonly Choice[],
  streams: Streams,
): Choice {
  const [first] = enabled;
  if (first === undefined) throw new Error('invariant broken: there is no open choice');
  if (enabled.length === 1) return first;
  let total = 0;
  for (const { weight = 1 } of enabled) total += weight;
  let left = streams.draw('choice', process) * total;
  for (const choice of enabled) {
    left -= choice.weight ?? 1;
    if (left < 0) return choice;
  }
  return first;
}
