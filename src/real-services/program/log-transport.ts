/** The transports of pino, without the worker thread in which the package thread-stream would run them. */
import { EventEmitter } from 'node:events';
import { unsupported } from './incarnation.ts';
import { log } from './process-state.ts';
import { immediately } from './timers.ts';

interface Target {
  readonly target: string;
}

interface Options {
  /** The transport, or the file of pino that combines those in `workerData`. */
  readonly filename: string;
  readonly workerData?: {
    readonly targets?: readonly Target[];
    readonly pipelines?: readonly (readonly Target[])[];
  };
}

/** These only print or store lines. Any other could write to a node, so leaving it out could hide a violation. */
const printers = /[\\/]node_modules[\\/](pino-pretty[\\/]|pino-roll[\\/]|pino[\\/]file\.js$)/;

/** Stands for the export of thread-stream. Each line goes to the trace once, as pino has written it. */
export class LogTransport extends EventEmitter {
  readonly ready = true;
  readonly writable = true;
  closed = false;

  constructor({ filename, workerData: { targets = [], pipelines = [] } = {} }: Options) {
    super();
    const combined = [...targets, ...pipelines.flat()].map(({ target }) => target);
    const other = (combined.length > 0 ? combined : [filename]).find(
      (file) => !printers.test(file),
    );
    if (other !== undefined)
      throw unsupported(
        `a worker thread, for ${other.replace(/^.*node_modules[\\/]/, '')} as a transport of pino (log to the standard output instead)`,
      );
    immediately(() => this.emit('ready'));
  }

  write(lines: string): boolean {
    log(lines);
    return true;
  }

  flush(callback?: () => void): void {
    if (callback !== undefined) immediately(callback);
  }

  end(): void {
    if (this.closed) return;
    this.closed = true;
    immediately(() => {
      this.emit('finish');
      this.emit('close');
    });
  }

  flushSync(): void {}
  ref(): void {}
  unref(): void {}
}
