/** Advances sequential code by one event, for the machines of workflows and jobs. */
import type { View } from '../../model/system/view.ts';
import type { Failed, Reply } from '../../patterns/services/messages.ts';
import {
  type HistoryEvent,
  type Outcome,
  type PendingStep,
  type Program,
  replay,
} from '../stepper.ts';

export interface Position {
  readonly history: readonly HistoryEvent[];
  readonly pending: readonly PendingStep[];
}

export const startPosition: Position = { history: [], pending: [] };

interface Advance {
  readonly position: Position;
  readonly started: readonly PendingStep[];
  readonly abandoned: readonly PendingStep[];
  readonly outcome: Outcome | undefined;
}

/** Without an event, the program starts. */
export function advance(program: Program, before: Position, event?: HistoryEvent): Advance {
  const history = event === undefined ? [] : [...before.history, event];
  const { pending, outcome } = replay(program, history);
  const answered = event !== undefined && 'id' in event ? event.id : undefined;
  const without = (steps: readonly PendingStep[], others: readonly PendingStep[]) => {
    const ids = new Set([answered, ...others.map(({ id }) => id)]);
    return steps.filter(({ id }) => !ids.has(id));
  };
  return {
    position: outcome === undefined ? { history, pending } : startPosition,
    started: without(pending, before.pending),
    abandoned: without(before.pending, pending),
    outcome,
  };
}

/** Beyond this many steps a body is taken to loop forever, so that it is stuck before it reaches the stepper's limit. */
const maxStepsOfProgress = 1500;

/** The number of steps that each body has taken. A long loop makes progress although it changes no service. */
export function stepsTaken({ all }: View): number {
  let steps = 0;
  for (const process of all) {
    const { history } = Object(process.up && process.context) as Partial<Position>;
    if (Array.isArray(history)) steps += Math.min(history.length, maxStepsOfProgress);
  }
  return steps;
}

/** The key of a step. An orchestrator finds the policies of a call by the last part of its key. */
export const keyOf = (prefix: string, step: PendingStep): string =>
  step.kind === 'call' && step.stack !== undefined
    ? `${prefix}:${step.id}.${step.stack}`
    : `${prefix}:${step.id}`;

/** The service id of a call. */
export const targetOf = (step: PendingStep): string =>
  step.kind === 'call' ? `${step.service}.${step.operation}` : 'sleep';

/** The event for a response; undefined if no step waits for it. */
export function eventOf(
  prefix: string,
  { pending }: Position,
  response: Reply | Failed,
): HistoryEvent | undefined {
  const id = pending.find((step) => keyOf(prefix, step) === response.key)?.id;
  if (id === undefined) return undefined;
  return response.type === 'reply'
    ? { id, output: response.output }
    : { id, error: response.error };
}
