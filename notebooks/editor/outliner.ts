/** Asks a worker about the code while it is edited. The worker is replaced if the code does not end. */
import type { Vocabulary } from './completion.ts';
import type { Names, Outline } from './protocol.ts';
import { editorWorker, JobError, type WorkerClient } from './worker-client.ts';

const timeoutMs = 60_000;

export interface Outliner extends Vocabulary {
  /** Rejects with a {@link JobError}. It never settles if a later call overtakes it. */
  outline(): Promise<Outline>;
  stop(): void;
}

export function createOutliner(
  current: () => { readonly source: string; readonly set: string },
): Outliner {
  let worker: WorkerClient | undefined;
  let timeout: ReturnType<typeof setTimeout> | undefined;
  let names: Names | undefined;
  let members: Outline['members'] | undefined;

  function stop(): void {
    clearTimeout(timeout);
    worker?.stop();
    [worker, timeout] = [undefined, undefined];
  }

  function outline(source: string, set: string): Promise<Outline> {
    if (timeout !== undefined) stop();
    worker ??= editorWorker();
    const request = worker.request<Outline>({ kind: 'outline', source, set });
    return new Promise<Outline>((resolve, reject) => {
      timeout = setTimeout(() => {
        stop();
        reject(
          new JobError({
            message: 'The module does not finish loading; look for an endless loop.',
          }),
        );
      }, timeoutMs);
      request.then(resolve, reject).finally(() => {
        clearTimeout(timeout);
        timeout = undefined;
      });
    }).then((result) => {
      members = result.members;
      return result;
    });
  }

  return {
    outline: () => outline(current().source, current().set),
    async names() {
      worker ??= editorWorker();
      names ??= await worker.request<Names>({ kind: 'names' });
      return names;
    },
    // Code that ends in a dot does not compile, so the members are those of the last version that did.
    members: async () => members ?? {},
    stop,
  };
}
