import { fileURLToPath } from 'node:url';
import { isToolFile } from '../arguments/code-fingerprint.ts';

export type Trap = (...args: never[]) => unknown;

/** Undefined if the caller is Node, Counterpoint or its loader. */
export function userCallSite(callee: Trap): string | undefined {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const trace = { stack: [] as NodeJS.CallSite[] };
  Error.prepareStackTrace = (_, frames) => frames;
  Error.stackTraceLimit = 6;
  Error.captureStackTrace(trace, callee);
  // Built-in functions and `promisify` act for their caller.
  const frame = trace.stack.find((at) => !/^(node:internal\/util)?$/.test(at.getFileName() ?? ''));
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  const file = frame?.getFileName()?.replace(/^file:.*/, (url) => fileURLToPath(url));
  // The caller of a glob can be far up the stack, and is never Counterpoint.
  if (file === 'node:internal/fs/glob') return file;
  return !file || file.startsWith('node:') || isToolFile(file) ? undefined : String(frame);
}
