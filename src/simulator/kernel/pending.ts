/** The events in a simulation's queue. Each happens unless an earlier step invalidates it. */

import { mergeFields } from '../../model/data/merge-fields.ts';
import type { Address } from '../../model/machine/effects.ts';
import type { AlertChange } from '../../model/machine/process.ts';
import type { Timer } from '../../model/machine/timers.ts';
import type { RoutedEnvelope } from '../../model/node/node.ts';
import type { Fault, FaultEvent } from '../../model/situation/faults.ts';
import type { PreparationEvent } from '../../model/system/opaque-execution.ts';
import type { ScheduledChoice } from '../events/choices.ts';
import type { Occurrence } from '../faults/active-faults.ts';
import type { WorkloadCause } from '../workload/client-state.ts';
import type { TimedEvent } from './event-queue.ts';

/** An armed timer. Its times are on its node's clock, in microseconds. */
export interface PendingTimer extends TimedEvent {
  readonly kind: 'timer';
  readonly node: number;
  readonly process: Address;
  readonly timer: Timer;
  readonly armedAt: number;
  readonly deadline: number;
}

/** A fault starts, ends, or toggles (a strobing clock). */
export interface PendingFault extends TimedEvent {
  readonly kind: 'fault';
  readonly occurrence: Occurrence<Fault>;
  readonly moment: 'begin' | 'end' | 'turn';
}

/** An event of the workload generator. It belongs to no node. */
export interface PendingWorkload extends TimedEvent {
  readonly kind: 'ask';
  readonly cause: WorkloadCause;
}

/** A scheduled event. `life` is the node's incarnation number, which identifies events from before a crash. */
export type PendingEvent =
  | PendingTimer
  | PendingFault
  | PendingWorkload
  | (TimedEvent &
      (
        | { readonly kind: 'arrival'; readonly envelope: RoutedEnvelope }
        | { readonly kind: 'durable'; readonly node: number; readonly incarnation: number }
        | {
            readonly kind: 'signal';
            readonly node: number;
            readonly event: FaultEvent | PreparationEvent;
          }
        | { readonly kind: 'evaluation'; readonly node: number; readonly process: Address }
        | {
            readonly kind: 'alert';
            readonly node: number;
            readonly process: Address;
            readonly change: AlertChange;
          }
        | { readonly kind: 'choice'; readonly node: number; readonly choice: ScheduledChoice }
        | {
            readonly kind: 'operation';
            readonly node: number;
            readonly position: number;
            readonly incarnation: number;
          }
      ));

/** A copy of the event for another time. */
export function rescheduled(pending: PendingEvent, at: number): PendingEvent {
  if (pending.kind === 'arrival') return { at, kind: 'arrival', envelope: pending.envelope };
  return mergeFields(pending, { at });
}

/** The node that handles the event. The event is deferred while that node is down, paused or busy. */
export function nodeOf(pending: Exclude<PendingEvent, PendingFault | PendingWorkload>): number {
  return pending.kind === 'arrival' ? pending.envelope.target : pending.node;
}
