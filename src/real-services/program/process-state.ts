/** The state of the Node process that a program sees, which is the same at each start. */
import fs from 'node:fs';
import os from 'node:os';
import { parseEnv, stripVTControlCharacters } from 'node:util';
import type { Action } from '../node/protocol.ts';
import { current, replace, unsupported } from './incarnation.ts';
import { rememberGlobals, restoreAll } from './snapshots.ts';

/** Thrown by `process.exit`, so that the code after it does not run. */
export class Exit extends Error {}

const maxLogLength = 500;

export function log(text: string): void {
  for (const line of text.split('\n'))
    if (line.trim() !== '') current().mark('log', line.slice(0, maxLogLength));
}

const quotedLines = 5;

/** For a message about a program that has failed: its output from the first error on, or else the end of it. */
export function quoteOutput(actions: readonly Action[]): string {
  const lines = actions.flatMap((action) =>
    action.type === 'mark' && action.name === 'log'
      ? stripVTControlCharacters(String(action.data)).trim()
      : [],
  );
  const first = lines.findIndex((line) => /error\b/i.test(line));
  const quoted = first < 0 ? lines.slice(-quotedLines) : lines.slice(first, first + quotedLines);
  return quoted.length === 0 ? '' : `; its output: ${quoted.join(' | ')}`;
}

const stackFrames = new WeakMap<object, readonly NodeJS.CallSite[]>();

export function framesOf(error: unknown): readonly NodeJS.CallSite[] {
  // Reading the stack makes V8 prepare it.
  return error instanceof Error && error.stack !== undefined ? (stackFrames.get(error) ?? []) : [];
}

export class ProcessState {
  readonly #entry: string;
  #isExiting = false;

  /** Call it last, since each start returns to the globals of this moment. */
  constructor(entry: string, exit: (code: number) => void) {
    this.#entry = entry;
    const write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
      log(Buffer.from(chunk).toString());
      if (typeof rest.at(-1) === 'function') process.nextTick(rest.at(-1) as () => void);
      return true;
    };
    const end = (code: number): never => {
      exit(code);
      throw new Exit();
    };
    replace(process.stdout, { write });
    replace(process.stderr, { write });
    replace(process, {
      pid: 1,
      ppid: 0,
      emitWarning() {},
      exit: (code: number | string = process.exitCode ?? 0) => end(this.announceExit(Number(code))),
      // Node's own would fill the real environment.
      loadEnvFile(path: fs.PathLike = '.env') {
        for (const [name, value] of Object.entries(parseEnv(fs.readFileSync(path, 'utf8'))))
          process.env[name] ??= value;
      },
      // A handler of SIGTERM often ends by removing itself and raising the signal again.
      kill(pid: number, signal: NodeJS.Signals = 'SIGTERM') {
        if (pid !== process.pid || current().termination === undefined)
          throw unsupported('process.kill');
        const signalNumber = os.constants.signals[signal];
        if (signalNumber === undefined) return true;
        if (process.listenerCount(signal) === 0) end(128 + signalNumber);
        current().immediates.push(() => process.emit(signal, signal));
        return true;
      },
    });
    replace(os, { hostname: () => current().settings.node, networkInterfaces: () => ({}) });
    rememberGlobals();
  }

  /** Calls the listeners of `exit`, which only a signal bypasses. Returns the exit code, which they may change. */
  announceExit(code: number): number {
    if (this.#isExiting || current().hasExited) return code;
    this.#isExiting = true;
    process.exitCode = code;
    try {
      process.emit('exit', code);
    } catch {
      // The process ends all the same.
    }
    return Number(process.exitCode ?? 0);
  }

  /** Removes what an earlier start has left behind. */
  renew(env: Readonly<Record<string, string>>, args: readonly string[] = []): void {
    restoreAll();
    this.#isExiting = false;
    replace(process, { env: { ...env }, argv: ['node', this.#entry, ...args] });
    process.exitCode = undefined;
    for (const event of process.eventNames())
      if (event !== 'newListener' && event !== 'removeListener') process.removeAllListeners(event);
    // Stack traces name lines of Node and paths of this computer, and reach messages through error pages.
    Error.prepareStackTrace = (error, frames) => {
      stackFrames.set(error, frames);
      return Error.prototype.toString.call(error);
    };
  }
}
