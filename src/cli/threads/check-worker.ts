/** The worker that check-thread.ts starts. It runs the check, reports progress, and polls for a stop request. */
import { availableParallelism } from 'node:os';
import { parentPort, workerData } from 'node:worker_threads';
import type { Progress } from '../../index.ts';
import { type CheckRequest, executeCheck } from '../arguments/check-request.ts';
import { serializeError, type WorkerMessage } from './check-thread.ts';

const { request, stop } = workerData as {
  readonly request: CheckRequest;
  readonly stop: Int32Array;
};
const post = (message: WorkerMessage): void => parentPort?.postMessage(message);
const progressIntervalMs = 200;
let lastReportAt = 0;

/**
 * The default limit on search threads. A single thread inserts all visited states, so further threads would only wait
 * for it and use memory.
 */
const maxDefaultThreads = 8;
const threads = request.workers ?? Math.min(availableParallelism(), maxDefaultThreads);
const onProgress = (progress: Progress): boolean => {
  const now = performance.now();
  if (now - lastReportAt >= progressIntervalMs) {
    lastReportAt = now;
    post({ kind: 'progress', progress });
  }
  return Atomics.load(stop, 0) === 1;
};

executeCheck(request, onProgress, {
  threads,
  onStage: (stage) => post({ kind: 'stage', stage }),
}).then(
  (response) => post({ kind: 'done', response }),
  (error: unknown) => post(serializeError(error)),
);
