/**
 * Runs a check in a thread of its own. The search is one long synchronous call, during which the main thread
 * could not react to Ctrl-C. The thread can also run out of memory without ending the command. A thread must
 * load all modules again, which takes longer than a small check, so a small check runs in the main thread.
 */
import { Worker } from 'node:worker_threads';
import { threadEntry } from '../../files/installation.ts';
import { type ErrorCode, isUserError, type Progress, UserError } from '../../index.ts';
import type { StageResult } from '../../verify/index.ts';
import { type CheckRequest, type CheckResponse, executeCheck } from '../arguments/check-request.ts';
import type { NamedSystem } from '../arguments/system-argument.ts';
import { isOutOfMemory } from './out-of-memory.ts';

/** The messages from the worker thread. `done` and `failed` are final. */
export type WorkerMessage =
  | { readonly kind: 'progress'; readonly progress: Progress }
  | { readonly kind: 'stage'; readonly stage: StageResult }
  | { readonly kind: 'done'; readonly response: CheckResponse }
  | SerializedError;

/** A serialized error, since errors lose their class when they are sent between threads. */
export interface SerializedError {
  readonly kind: 'failed';
  /** Present for a user error. */
  readonly code: ErrorCode | undefined;
  readonly error: Error;
}

export interface Hooks {
  progress(progress: Progress): void;
  stage?(stage: StageResult): void;
  /** Registers `stop`, which ends the check with its partial result. Returns a function that unregisters it. */
  onInterrupt(stop: () => void): () => void;
}

/** Roughly the CPU time that a worker thread needs to load its modules. */
const smallCheckMs = 1000;
const cpuPollIntervalMs = 10;

/**
 * The result if the check takes less than a second of CPU time; otherwise undefined. No Ctrl-C handler is installed
 * during that time, so Ctrl-C ends the command.
 */
export async function checkIfSmall(
  request: CheckRequest,
  subject: NamedSystem,
): Promise<CheckResponse | undefined> {
  const startUsage = process.cpuUsage();
  let isLarge = false;
  let polledAt = 0;
  const shouldStop = (): boolean => {
    // Poll the CPU time only at intervals, since reading it costs as much as several steps of the search.
    const now = performance.now();
    if (now - polledAt < cpuPollIntervalMs) return isLarge;
    polledAt = now;
    const { user, system } = process.cpuUsage(startUsage);
    isLarge = user + system > smallCheckMs * 1000;
    return isLarge;
  };
  try {
    const response = await executeCheck(request, shouldStop, { named: subject });
    return isLarge ? undefined : response;
  } catch (error) {
    if (error instanceof Error && isOutOfMemory(error)) return undefined;
    throw error;
  }
}

/** The result, or the last progress if the thread ran out of memory. */
export async function checkInThread(
  request: CheckRequest,
  hooks: Hooks,
): Promise<CheckResponse | { readonly memorySpentAt: Progress }> {
  const stopFlag = new Int32Array(new SharedArrayBuffer(4));
  const unsubscribe = hooks.onInterrupt(() => Atomics.store(stopFlag, 0, 1));
  const workerData = { request, stop: stopFlag };
  const worker = new Worker(threadEntry('check'), { workerData });
  let lastProgress: Progress = { distinct: 0, generated: 0, depth: 0, queued: 0 };
  try {
    return await new Promise((resolve, reject) => {
      worker.on('message', (message: WorkerMessage) => {
        if (message.kind === 'progress') {
          lastProgress = message.progress;
          hooks.progress(lastProgress);
        } else if (message.kind === 'stage') hooks.stage?.(message.stage);
        else if (message.kind === 'done') resolve(message.response);
        else if (isOutOfMemory(message.error)) resolve({ memorySpentAt: lastProgress });
        else reject(deserializeError(message));
      });
      worker.on('error', (error: Error) => {
        if (isOutOfMemory(error)) resolve({ memorySpentAt: lastProgress });
        else reject(error);
      });
      worker.on('exit', (code) => reject(new Error(`the checking thread ended with code ${code}`)));
    });
  } finally {
    unsubscribe();
    await worker.terminate();
  }
}

export function deserializeError({ code, error }: SerializedError): Error {
  return code === undefined ? error : new UserError(error.message, code);
}

export function serializeError(error: unknown): SerializedError {
  return {
    kind: 'failed',
    code: isUserError(error) ? (error.code ?? 'invalid-input') : undefined,
    error: error instanceof Error ? error : new Error(String(error)),
  };
}
