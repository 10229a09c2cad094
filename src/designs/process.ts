/** Defines the sequential code of a design: durable workflows, and jobs and workers, which a crash restarts. */
import { UserError } from '../model/data/errors.ts';
import { formatValue, validateOptions } from '../model/data/fields.ts';
import { validateSynchronous } from '../model/data/user-functions.ts';
import { snapshotOf } from './data.ts';
import { noteDefinitions } from './guards/source-lines.ts';
import type { Steps } from './steps.ts';

export interface Workflow<I = unknown, R = unknown> {
  readonly kind: 'workflow';
  readonly inputs: readonly I[];
  readonly cancellable: boolean;
  body(input: I): Steps<R>;
}

export interface Job<R = unknown> {
  readonly kind: 'job';
  body(name: string): Steps<R>;
}

export interface Worker {
  readonly kind: 'worker';
  body(name: string): Steps<unknown>;
}

export type DesignProcess = Workflow | Job | Worker;

/**
 * Defines a durable workflow, which is executed once for each input, concurrently. An orchestrator logs its responses,
 * continues it after a crash, and resends a request until it gets a response. If it is `cancellable`, its caller may
 * cancel it at any time: the step that it waits for then throws the error `cancelled`.
 *
 *     workflow(orders, function* (order) { yield* seats.reserve(order.id); yield* bank.charge(order); })
 */
export function workflow<I, R>(
  inputs: readonly I[],
  body: (input: I) => Steps<R>,
  options: { readonly cancellable?: boolean } = {},
): NoInfer<Workflow<I, R>> {
  if (!Array.isArray(inputs))
    throw new UserError(
      `workflow: the inputs are ${formatValue(inputs)}; give a list with one input for each execution: workflow(orders, function* (order) { ... })`,
      'invalid-system',
    );
  validateBody('workflow', body);
  validateOptions('workflow', options, { cancellable: true });
  const { cancellable = false } = options;
  if (typeof cancellable !== 'boolean')
    throw new UserError(
      `workflow: cancellable is ${formatValue(cancellable)}; it must be true or false`,
      'invalid-system',
    );
  return { kind: 'workflow', inputs: snapshotOf(inputs, 'workflow: inputs'), cancellable, body };
}

/**
 * Defines a job, which runs once on a node of its own. After a crash it starts again from the beginning, unless it has
 * ended. Each request is sent once, and any call can fail with `timeout`. The body receives the job's name.
 *
 *     job(function* () { const token = yield* lock.acquire(); yield* storage.write({ token, value: 1 }); })
 */
export function job<R>(body: (name: string) => Steps<R>): NoInfer<Job<R>> {
  validateBody('job', body);
  return { kind: 'job', body };
}

/**
 * Defines a worker: a {@link job} that starts again whenever it ends or fails.
 *
 *     worker(function* () { const order = yield* inbox.take(); yield* warehouse.ship(order); })
 */
export function worker(body: (name: string) => Steps<unknown>): Worker {
  validateBody('worker', body);
  return { kind: 'worker', body };
}

function validateBody(kind: string, body: unknown): void {
  validateSynchronous(body, `${kind}: the body`, 'write function* and yield* for async and await');
  noteDefinitions([body]);
}
