/**
 * Starts the site's worker script. The script is embedded as text, because a page opened from disk cannot load a worker
 * by URL.
 */
import { script } from 'virtual:worker-script';

/** `name` is `editor`, or the lesson whose cells the worker runs. */
export function startWorker(name: string): { readonly worker: Worker; readonly stop: () => void } {
  const url = URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
  const worker = new Worker(url, { name });
  const stop = (): void => {
    worker.terminate();
    URL.revokeObjectURL(url);
  };
  return { worker, stop };
}
