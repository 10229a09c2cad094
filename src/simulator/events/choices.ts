/**
 * Schedules nondeterministic choices. Choices that become enabled together are alternatives: one is drawn by weight and
 * fires after its delay. Choices that become enabled later are drawn separately, and the two drawn choices race. A
 * choice that is disabled before it fires is cancelled.
 */
import type { EventObject } from 'xstate';
import type { Address } from '../../model/machine/effects.ts';
import type { Choice } from '../../model/machine/process.ts';
import { changedProcesses } from '../../model/node/changed-processes.ts';
import type { RunningProcess } from '../../model/node/node.ts';
import type { Streams } from '../kernel/random.ts';

/** A drawn choice that has not fired yet. */
export interface ScheduledChoice {
  readonly process: Address;
  readonly event: EventObject;
  /** The alternatives from which this choice was drawn and that are still enabled, including this choice. */
  alternatives: readonly EventObject[];
}

/** Whether the instances of a node's families have choices, and whether those can read the clock. */
export type FamilyChoices = 'none' | 'untimed' | 'timed';

/** The scheduled choices of one node. A crash clears them. */
export class ScheduledChoices {
  readonly #scheduled = new Map<Address, ScheduledChoice[]>();
  /** The processes at the last call of {@link takeDue}. */
  #examined: readonly RunningProcess[] = [];
  /** The processes that have lost a scheduled choice since then. */
  readonly #released = new Set<Address>();

  /**
   * The processes for which {@link next} must be called, in their order. An instance needs no new draw while it keeps its
   * state and its scheduled choices, unless it has a clock. Declared processes are always asked, since an external one changes by itself.
   */
  takeDue(running: readonly RunningProcess[], families: FamilyChoices): readonly RunningProcess[] {
    if (families === 'timed') return running;
    const due: RunningProcess[] = [];
    for (const process of running) {
      if (process.parent !== undefined) break;
      due.push(process);
    }
    if (families === 'none') return due;
    for (const process of changedProcesses(this.#examined, running, this.#released))
      if (process.parent !== undefined) due.push(process);
    this.#examined = running;
    if (this.#released.size > 0) this.#released.clear();
    return due;
  }

  has(choice: ScheduledChoice): boolean {
    return this.#scheduled.get(choice.process)?.includes(choice) === true;
  }

  /** Whether this choice, or an alternative to it, is scheduled. */
  covers(process: Address, event: EventObject): boolean {
    return this.#scheduled.get(process)?.some((one) => one.alternatives.includes(event)) === true;
  }

  /** Removes a choice that has fired or was cancelled. */
  remove(choice: ScheduledChoice): void {
    const remaining =
      this.#scheduled.get(choice.process)?.filter((candidate) => candidate !== choice) ?? [];
    this.#scheduled.set(choice.process, remaining);
    this.#released.add(choice.process);
  }

  clear(): void {
    this.#scheduled.clear();
    this.#examined = [];
  }

  /**
   * Draws one of the process's enabled choices, excluding the alternatives of choices that are already scheduled;
   * undefined if none is left. Scheduled choices that are now disabled are cancelled first, so their alternatives take
   * part in this draw.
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
    const isEnabled = (event: EventObject): boolean =>
      enabled.some((choice) => choice.event === event);
    const scheduled = (this.#scheduled.get(process) ?? []).filter(({ event }) => isEnabled(event));
    for (const pending of scheduled)
      if (!pending.alternatives.every(isEnabled))
        pending.alternatives = pending.alternatives.filter(isEnabled);
    const undrawn = enabled.filter(
      ({ event }) => !scheduled.some(({ alternatives }) => alternatives.includes(event)),
    );
    this.#scheduled.set(process, scheduled);
    if (undrawn.length === 0) return undefined;
    const { event, after } = drawByWeight(process, undrawn, streams);
    const choice = {
      process,
      event,
      alternatives: undrawn.map((alternative) => alternative.event),
    };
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
  let remainingWeight = streams.draw('choice', process) * total;
  for (const choice of enabled) {
    remainingWeight -= choice.weight ?? 1;
    if (remainingWeight < 0) return choice;
  }
  return first;
}
