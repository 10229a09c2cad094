/** Recognises that a worker thread has run out of memory. */
import { getHeapStatistics } from 'node:v8';

const isMemoryLimit = (error: Error): boolean =>
  'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY';

/** Node gives the same error if a buffer cannot be allocated. The heap was full only if the process has been about as large. */
export const isFullHeap = (error: Error): boolean =>
  isMemoryLimit(error) &&
  1024 * process.resourceUsage().maxRSS > getHeapStatistics().heap_size_limit / 2;

/** Whether the error means out of memory: the worker's heap was full, or an off-heap allocation threw a RangeError. */
export function isOutOfMemory(error: Error): boolean {
  if (isMemoryLimit(error)) return true;
  return error.name === 'RangeError' && /allocation failed|maximum size/.test(error.message);
}
