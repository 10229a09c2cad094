/** The worker that study-threads.ts starts. */
import { parentPort, workerData } from 'node:worker_threads';
import { drainStudyQueue, type StudyQueue } from './study-queue.ts';

// The module must complete before the thread is terminated; see command-worker.ts.
void drainStudyQueue(workerData as StudyQueue, (result) => parentPort?.postMessage(result));
