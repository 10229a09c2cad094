/** The pending steps on the node of a host. */
import type { HostState, Task } from '../host.ts';
import type { PendingStep } from '../stepper.ts';
import { keyOf } from './progress.ts';

export interface HostContext {
  readonly restarts: number;
  readonly executions: number;
  readonly state: HostState;
}

export type Entry = readonly [task: Task, step: PendingStep];

/** The pending steps of all tasks, by their keys. */
export const stepsOf = ({ restarts, state }: HostContext) =>
  new Map(
    state.tasks.flatMap((task) =>
      task.pending.map((step): [string, Entry] => [
        keyOf(`${task.id}:${restarts}.${task.round}`, step),
        [task, step],
      ]),
    ),
  );
