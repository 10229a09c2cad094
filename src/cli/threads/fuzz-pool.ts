/** Runs a fuzzing campaign, in this thread or in a worker pool. The result does not depend on the number of workers. */
import { availableParallelism } from 'node:os';
import { Tinypool } from 'tinypool';
import { threadEntry } from '../../files/installation.ts';
import { type BatchResult, batchRunner } from '../../fuzzing/batch-runner.ts';
import {
  Campaign,
  type FuzzOptions,
  type FuzzProgress,
  type FuzzResult,
} from '../../fuzzing/campaign.ts';
import type { Batch } from '../../fuzzing/portfolio.ts';
import type { AnySystem } from '../../index.ts';
import type { Io } from '../io.ts';
import type { BatchRequest } from './fuzz-worker.ts';
import { deserializeError, type SerializedError } from './serialized-error.ts';

export interface CampaignRequest {
  readonly system: AnySystem;
  /** The system argument from the command line, from which each worker thread loads the system. */
  readonly typed: string;
  readonly options: FuzzOptions;
  /**
   * The number of worker threads. Default: one per core, started once the campaign has outlasted their start-up time.
   */
  readonly workers: number | undefined;
  readonly progress: (progress: FuzzProgress) => void;
}

/** About the time that a thread needs to load its modules and warm up. */
const startupMs = 2000;

/** Runs the campaign. After Ctrl-C, returns the result of the batches that have finished. */
export async function runCampaign(
  request: CampaignRequest,
  io: Pick<Io, 'cwd' | 'onInterrupt' | 'hasThreads'>,
): Promise<FuzzResult> {
  const { system, options, workers, progress } = request;
  const threads = io.hasThreads
    ? Math.min(workers ?? availableParallelism(), Math.max(2, availableParallelism()))
    : 1;
  const interrupt = new AbortController();
  const unsubscribe = io.onInterrupt(() => interrupt.abort());
  let campaign: Campaign;
  try {
    // The preparation already executes steps of the system.
    campaign = new Campaign(system, options);
    const runBatch = batchRunner(system, options);
    const startThreadsAt = performance.now() + (workers === undefined ? startupMs : 0);
    while (!campaign.isDone && !interrupt.signal.aborted) {
      if (threads > 1 && performance.now() >= startThreadsAt) {
        await runInThreads(campaign, request, threads, io.cwd, interrupt.signal);
        break;
      }
      const batch = campaign.nextBatch() as Batch;
      progress(campaign.add(batch, runBatch(batch)));
      // Ctrl-C is handled between two batches.
      await new Promise((resume) => setImmediate(resume));
    }
  } finally {
    unsubscribe();
  }
  return campaign.result();
}

async function runInThreads(
  campaign: Campaign,
  { typed, options, progress }: CampaignRequest,
  threads: number,
  cwd: string,
  interrupt: AbortSignal,
): Promise<void> {
  const pool = new Tinypool({
    filename: threadEntry('fuzz').href,
    name: 'runBatch',
    minThreads: threads,
    maxThreads: threads,
  });
  const stopped = new Promise<undefined>((stop) =>
    interrupt.addEventListener('abort', () => stop(undefined)),
  );
  const queue: {
    readonly batch: Batch;
    readonly result: Promise<BatchResult | SerializedError>;
  }[] = [];
  try {
    while (!campaign.isDone) {
      // Results are merged in order, so the queue needs spare batches to keep threads busy while a slow one is running.
      while (queue.length < 2 * threads) {
        const batch = campaign.nextBatch();
        if (batch === undefined) break;
        const result = pool.run({ typed, cwd, options, batch } satisfies BatchRequest);
        // Batches that turn out not to be needed are rejected when the pool is destroyed.
        result.catch(() => {});
        queue.push({ batch, result });
      }
      const next = queue.shift();
      const result = await Promise.race([stopped, next?.result]);
      if (next === undefined || result === undefined) return;
      if ('kind' in result) throw deserializeError(result);
      progress(campaign.add(next.batch, result));
    }
  } finally {
    await pool.destroy();
  }
}
