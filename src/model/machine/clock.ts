/** Adds the reading of a node's clock to an event. The test of a guard and the step both get their event from here. */
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { UserError } from '../data/errors.ts';
import { mergeFields } from '../data/merge-fields.ts';
import type { Process } from './process.ts';

/**
 * An event as a process with `clock: true` gets it. That covers messages, operations, choices, timers, raised events and
 * the initial one.
 *
 *     events: {} as Timed<Received<Message> | { type: 'READ' }>
 */
export type Timed<TEvent> = TEvent & {
  /** The node's clock, in ms. */
  readonly now: number;
  /** For the event of a timer: how long it ran by that clock, in ms. */
  readonly waited?: number;
};

/** A step depends on the time, and its decision has none. */
export class MissingClock extends UserError {}

/** The event that the process gets while its node's clock reads `now`. Untimed checks have no reading. */
export function withClock(
  process: Process,
  snapshot: AnyMachineSnapshot,
  event: EventObject,
  now: number | undefined,
): EventObject {
  if (process.clock && now !== undefined) return mergeFields(event, { now });
  if (!needsClock(process, snapshot, event)) return event;
  throw new MissingClock(
    `machine "${process.machine.id}" reads its node's clock, which exists only in a run and under timed timing; run it, or check it with timed timing`,
    'invalid-machine',
  );
}

/** Whether the process cannot take this event without a reading. */
export function needsClock(
  process: Process,
  snapshot: AnyMachineSnapshot,
  event: EventObject,
): boolean {
  return process.clock === true && !process.ignoresClock?.(snapshot, event);
}
