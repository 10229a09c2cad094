/** Logs the environment variables and files that a system module reads, since its predicates may depend on them. */
import fs from 'node:fs';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { loadedFiles } from '../../analysis/load/loaded-files.ts';
import { logRead, logsReads, logVariable } from '../../files/read-log.ts';
import { isToolFile } from '../arguments/code-fingerprint.ts';

type Trap = (...args: never[]) => unknown;

const readers = /^(readFile|readdir|open|opendir|exists|access|l?stat|createReadStream)(Sync)?$/;

/** `load` loads the module at `path`. Reads are logged for the rest of the thread's life. */
export async function withSystemReads<T>(path: string, load: () => Promise<T>): Promise<T> {
  if (!logsReads) return load();
  const enumerations = watchEnvironment();
  watchFiles(fs);
  watchFiles(fs.promises);
  syncBuiltinESMExports();
  const loaded = await load();
  // Modules of JSON are no scripts, so the code's fingerprint lacks them.
  for (const file of Object.keys(createRequire(import.meta.url).cache))
    if (file.endsWith('.json') && !isToolFile(file)) logRead(file);
  // Reads from a copy of the environment cannot be seen, so every name in the user's sources counts.
  if (enumerations.size > 0)
    for (const name of [path, ...loadedFiles].flatMap(upperCaseWordsIn)) logVariable(name);
  return loaded;
}

function upperCaseWordsIn(file: string): string[] {
  if (isToolFile(file) || file.includes('node_modules') || !fs.existsSync(file)) return [];
  return fs.readFileSync(file, 'utf8').match(/\b[A-Z][A-Z\d_]*\b/g) ?? [];
}

/** Returns the call sites that list or copy all variables, some of which differ between any two computers. */
function watchEnvironment(): ReadonlySet<string> {
  const enumerations = new Set<string>();
  const watching = <T>(read: (env: object, name: string | symbol) => T) =>
    function trap(env: object, name: string | symbol): T {
      const site = userCallSite(trap);
      if (site && !enumerations.has(site) && typeof name === 'string') logVariable(name);
      return read(env, name);
    };
  process.env = new Proxy<NodeJS.ProcessEnv>(process.env, {
    get: watching(Reflect.get),
    has: watching(Reflect.has),
    // Every enumeration asks for each descriptor.
    getOwnPropertyDescriptor: function trap(env, name) {
      const site = userCallSite(trap);
      if (site) enumerations.add(site);
      return Reflect.getOwnPropertyDescriptor(env, name);
    },
    // Node rejects the partial descriptor that a proxy would define.
    set: (env, name, value) => Reflect.set(env, name, value),
  });
  return enumerations;
}

function watchFiles(functions: object): void {
  for (const name of Object.keys(functions).filter((key) => readers.test(key))) {
    const apply = (original: Trap, self: unknown, args: [unknown, { recursive?: boolean }?]) => {
      const path = args[0] instanceof URL ? fileURLToPath(args[0]) : args[0];
      const listing = args[1]?.recursive ? 'tree' : 'names';
      const site = userCallSite(apply);
      // The loader looks for the working directory in upper case, which exists only on this computer.
      const isCaseProbe = name === 'existsSync' && site?.includes('get-tsconfig');
      if (typeof path === 'string' && site && !isCaseProbe)
        logRead(resolve(path), name.includes('dir') ? listing : 'content');
      return Reflect.apply(original, self, args);
    };
    Reflect.set(functions, name, new Proxy(Reflect.get(functions, name), { apply }));
  }
}

/** Undefined if the caller is Node, Counterpoint or its loader. */
function userCallSite(callee: Trap): string | undefined {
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
