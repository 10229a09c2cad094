/** The worker that explorer-search.ts starts. It runs searches, reports progress, and polls for a stop request. */
import { parentPort, workerData } from 'node:worker_threads';
import type { Progress } from '../../index.ts';
import { type CheckRequest, executeCheck, threadsFor } from '../arguments/check-request.ts';
import { namedSystem } from '../arguments/system-argument.ts';
import type { ExplorerMessage, ExplorerRequest } from './explorer-search.ts';
import { serializeError } from './serialized-error.ts';

const { typed, cwd } = workerData as Pick<CheckRequest, 'typed' | 'cwd'>;
const post = (message: ExplorerMessage): void => parentPort?.postMessage(message);
const progressIntervalMs = 200;
const subject = await namedSystem(typed, cwd);

parentPort?.on('message', ({ options, stop }: ExplorerRequest) => {
  const request = { typed, cwd, options };
  let lastReportAt = 0;
  const shouldStop = (progress: Progress): boolean => {
    const now = performance.now();
    if (now - lastReportAt >= progressIntervalMs) {
      lastReportAt = now;
      post({ kind: 'progress', progress });
    }
    return Atomics.load(stop, 0) === 1;
  };
  executeCheck(request, shouldStop, {
    subject,
    threads: threadsFor(request),
    onStage: (stage) => post({ kind: 'stage', stage }),
  }).then(
    (response) => post({ kind: 'done', response }),
    (error: unknown) => post(serializeError(error)),
  );
});
