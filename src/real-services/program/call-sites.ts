/**
 * Finds the lines of the user's code on whose behalf a library writes to a socket. A library often writes later, from a
 * callback, so each asynchronous resource remembers the stack at which it was created.
 */
import { createHook, executionAsyncResource } from 'node:async_hooks';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { SourceLine } from '../../model/data/source-line.ts';
import type { Loader } from './modules/loader.ts';

interface Site {
  /** Its frames in the user's code. */
  readonly frames: readonly NodeJS.CallSite[];
  /** The number of the HTTP request that it serves. */
  readonly request?: number | undefined;
}

let loader: Loader | undefined;
const sites = new WeakMap<object, Site>();
const hook = createHook({
  init(_id, _type, _trigger, resource) {
    sites.set(resource, currentSite());
  },
});

let requests = 0;
function beginRequest(): void {
  sites.set(executionAsyncResource(), { frames: [], request: ++requests });
}

/** Without a loader it costs nothing, and {@link callSite} finds nothing. */
export function trackCallSites(program: Loader | undefined): void {
  if (program === loader) return;
  loader = program;
  if (program === undefined) hook.disable();
  else hook.enable();
  unsubscribe('http.server.request.start', beginRequest);
  if (program !== undefined) subscribe('http.server.request.start', beginRequest);
}

export function callSite(): { frames: SourceLine[]; request: number | undefined } | undefined {
  if (loader === undefined) return undefined;
  const { frames, request } = currentSite();
  return { frames: frames.flatMap((frame) => loader?.originOf(frame) ?? []), request };
}

/** Prisma copies its runtime beside a client that it generates into the project. */
const prismaRuntime = /\/runtime\/(client|library|binary|wasm[\w-]*)\.m?js$/;

function isOwn(frame: NodeJS.CallSite): boolean {
  const file = frame.getFileName() ?? '';
  return loader?.isOwn(file) === true && !prismaRuntime.test(file);
}

function currentSite(): Site {
  const frames = currentFrames();
  const inherited = sites.get(executionAsyncResource()) ?? { frames: [] };
  const own = frames.findIndex(isOwn);
  if (own < 0) return inherited;
  // A pool that gets a connection back runs the query of another caller.
  const isHandOver = frames
    .slice(0, own)
    .some((frame) => /release/i.test(frame.getFunctionName() ?? ''));
  return isHandOver ? { frames: [] } : { ...inherited, frames: frames.filter(isOwn) };
}

/** The program may have its own settings for stack traces. */
export function currentFrames(): readonly NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  // `Reflect.set` does not throw if the program has frozen them.
  Reflect.set(Error, 'prepareStackTrace', (_: Error, frames: unknown) => frames);
  Reflect.set(Error, 'stackTraceLimit', 50);
  const { stack } = new Error();
  Reflect.set(Error, 'prepareStackTrace', prepareStackTrace);
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  return Array.isArray(stack) ? stack : [];
}
