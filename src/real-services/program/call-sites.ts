/**
 * Finds the line of the user's code on whose behalf a library writes to a socket. A library often writes later, from a
 * callback, so each asynchronous resource remembers the stack at which it was created.
 */
import { createHook, executionAsyncResource } from 'node:async_hooks';
import type { SourceLine } from '../../model/data/source-line.ts';
import type { Loader } from './modules/loader.ts';

interface Site {
  /** Its first frame in the user's code. */
  readonly frame: NodeJS.CallSite | undefined;
}

let loader: Loader | undefined;
const sites = new WeakMap<object, Site>();
const hook = createHook({
  init(_id, _type, _trigger, resource) {
    sites.set(resource, currentSite());
  },
});

/** Without a loader it costs nothing, and {@link callSite} finds nothing. */
export function trackCallSites(program: Loader | undefined): void {
  if (program === loader) return;
  loader = program;
  if (program === undefined) hook.disable();
  else hook.enable();
}

export function callSite(): SourceLine | undefined {
  const frame = loader && currentSite().frame;
  return frame && loader?.originOf(frame);
}

function currentSite(): Site {
  const frames = currentFrames();
  const own = frames.findIndex((frame) => loader?.isOwn(frame.getFileName() ?? ''));
  if (own < 0) return sites.get(executionAsyncResource()) ?? { frame: undefined };
  // A pool that gets a connection back runs the query of another caller.
  const isHandOver = frames
    .slice(0, own)
    .some((frame) => /release/i.test(frame.getFunctionName() ?? ''));
  return { frame: isHandOver ? undefined : frames[own] };
}

/** The program may have its own settings for stack traces. */
function currentFrames(): readonly NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  // `Reflect.set` does not throw if the program has frozen them.
  Reflect.set(Error, 'prepareStackTrace', (_: Error, frames: unknown) => frames);
  Reflect.set(Error, 'stackTraceLimit', 50);
  const { stack } = new Error();
  Reflect.set(Error, 'prepareStackTrace', prepareStackTrace);
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  return Array.isArray(stack) ? stack : [];
}
