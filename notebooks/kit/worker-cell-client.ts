/** The page side of a worker cell: one worker per evaluation, stopped when an input of the cell changes. */
import type { CellMessage } from './in-worker.ts';
import { startWorker } from './start-worker.ts';

interface Evaluation {
  readonly id: number;
  /** The values from the page that the cell needs. */
  readonly given: Readonly<Record<string, unknown>>;
  readonly display: (element: HTMLElement) => void;
  /** Settles when a value that the cell uses has changed. */
  readonly invalidation: Promise<void>;
}

/** Evaluates the cell in a worker and returns its values. Meanwhile the page shows how many states were visited. */
export async function evaluateInWorker(
  lesson: string,
  { id, given, display, invalidation }: Evaluation,
): Promise<Readonly<Record<string, unknown>>> {
  const progress = document.createElement('p');
  progress.className = 'progress';
  progress.setAttribute('role', 'status');
  progress.textContent = 'Computing …';
  display(progress);
  const { worker, stop } = startWorker(lesson);
  try {
    return await new Promise((resolve, reject) => {
      // Reject as soon as an input changes, because the runtime starts the next evaluation only after this promise has
      // settled.
      invalidation.then(() => reject(new Error('the inputs have changed')));
      worker.onerror = ({ message }) => reject(new Error(message));
      worker.onmessage = ({ data }: MessageEvent<CellMessage>) => {
        if (data.kind === 'done') resolve(data.values);
        else if (data.kind === 'failed') reject(new Error(data.message));
        else progress.textContent = `Checking … ${data.states.toLocaleString('en')} states`;
      };
      worker.postMessage({ id, given });
    });
  } finally {
    stop();
    progress.remove();
  }
}
