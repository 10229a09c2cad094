/** Recognises that a worker thread has run out of memory. */

export const isFullHeap = (error: Error): boolean =>
  'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY';

/** Whether the error means out of memory: the worker's heap was full, or an off-heap allocation threw a RangeError. */
export function isOutOfMemory(error: Error): boolean {
  if (isFullHeap(error)) return true;
  return error.name === 'RangeError' && /allocation failed|maximum size/.test(error.message);
}
