/** Starts a worker of the site. Its code is loaded at the first use, and messages wait until then. */

/** The part of `Worker` that is available before the worker exists. */
interface LazyWorker {
  postMessage(message: unknown): void;
  onmessage?: (event: MessageEvent) => void;
  onerror?: (event: ErrorEvent) => void;
}

/** `name` is `editor`, or the lesson whose cells the worker runs. */
export function startWorker(name: string): {
  readonly worker: LazyWorker;
  readonly stop: () => void;
} {
  let isStopped = false;
  let terminate = (): void => {};
  const start = async (): Promise<Worker | undefined> => {
    const script = await chunks.workerScript(`worker-${name}`);
    if (isStopped) return undefined;
    const url = URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
    const running = new Worker(url, { name });
    running.onmessage = (event) => worker.onmessage?.(event);
    running.onerror = (event) => worker.onerror?.(event);
    terminate = () => {
      running.terminate();
      URL.revokeObjectURL(url);
    };
    return running;
  };
  let started: ReturnType<typeof start> | undefined;
  const worker: LazyWorker = {
    postMessage(message) {
      started ??= start();
      started
        .then((running) => running?.postMessage(message))
        .catch((error: Error) =>
          worker.onerror?.(new ErrorEvent('error', { message: error.message })),
        );
    },
  };
  const stop = (): void => {
    isStopped = true;
    terminate();
  };
  return { worker, stop };
}
