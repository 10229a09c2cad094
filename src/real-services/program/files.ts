/** `fs` on the node's simulated disk. An asynchronous call takes time, so other work can overtake it. */
import { AsyncResource } from 'node:async_hooks';
import fs from 'node:fs';
import { promisify } from 'node:util';
import { descriptorFunctions } from './disk/descriptors.ts';
import { fileHandleOf } from './disk/file-handle.ts';
import { pathFunctions } from './disk/paths.ts';
import { watchFunctions } from './disk/watchers.ts';
import { current, replace, unsupported } from './incarnation.ts';
import { immediately } from './timers.ts';

type AnyFunction = (...args: unknown[]) => unknown;

const functions = fs as unknown as Record<string, AnyFunction>;

/** Of the functions that are not simulated, these only read. All others are rejected. */
const reads = ['statfsSync', 'globSync'];

const readPattern = /^(read|[fl]?stat|access|realpath|opendir|glob|close)/;
const readFlags: readonly unknown[] = [undefined, null, 'r', fs.constants.O_RDONLY];

/** The callback form of a synchronous function. Those that fill or empty a buffer also pass it on. */
function asynchronous(name: string): AnyFunction {
  return (...args) => {
    const callback = typeof args.at(-1) === 'function' ? (args.pop() as AnyFunction) : () => {};
    // `fs.promises` also takes a file handle.
    args[0] = (args[0] as { fd?: number } | undefined)?.fd ?? args[0];
    if (name === 'read' && !ArrayBuffer.isView(args[1]))
      args.splice(1, 0, (args[1] as { buffer?: Buffer })?.buffer ?? Buffer.alloc(16_384));
    const perform = (): unknown[] => {
      try {
        const buffer = /^(read|write)v?$/.test(name) ? [args[1]] : [];
        return [null, functions[`${name}Sync`]?.(...args), ...buffer];
      } catch (error) {
        return [error];
      }
    };
    const owner = current();
    // Nothing can overtake what a program reads while it loads, and standard output is no file.
    const isWrite = name === 'open' ? !readFlags.includes(args[1]) : !readPattern.test(name);
    if (args[0] === 1 || args[0] === 2 || (!isWrite && owner.now === owner.startedAt))
      return void immediately(callback, ...perform());
    // A read happens first and a write last, which leaves the most room for a race.
    const results = isWrite ? undefined : perform();
    const id = `file ${owner.startedAt} ${++owner.fileCallCount}`;
    const complete = (): void => {
      owner.fileCalls.delete(id);
      callback(...(results ?? perform()));
    };
    owner.fileCalls.set(id, AsyncResource.bind(complete));
    owner.act({ type: 'work', socket: id, file: { name, isWrite } });
    return undefined;
  };
}

export function installFiles(): void {
  const simulated = { ...descriptorFunctions, ...pathFunctions };
  const rejection = (facility: string) => (): never => {
    throw unsupported(facility);
  };
  const names = Object.keys(fs).filter((name) => name.endsWith('Sync') && functions[name]);
  for (const name of names)
    if (!reads.includes(name)) replace(fs, { [name]: rejection(`fs.${name.slice(0, -4)}`) });
  replace(fs, simulated);
  for (const [name, value] of Object.entries(fs.promises))
    if (typeof value === 'function')
      replace(fs.promises, { [name]: async () => rejection(`fs.promises.${name}`)() });
  for (const name of names.map((synchronous) => synchronous.slice(0, -4))) {
    const original = functions[name];
    if (original === undefined || name === 'exists') continue;
    const replacement = asynchronous(name);
    // A symbol tells `promisify` the names of several results.
    for (const key of Object.getOwnPropertySymbols(original))
      Reflect.set(replacement, key, Reflect.get(original, key));
    if ('native' in original) Object.assign(replacement, { native: replacement });
    replace(fs, { [name]: replacement });
    // An open directory would go on to read in the real thread pool.
    if (name in fs.promises && name !== 'opendir')
      replace(fs.promises, { [name]: promisify(replacement) });
  }
  const { open, writeFile } = fs.promises;
  replace(fs, watchFunctions);
  replace(fs.promises, {
    open: async (...args: [string]) => fileHandleOf(Number(await open(...args))),
    async writeFile(path: string, data: string | AsyncIterable<string>, options?: BufferEncoding) {
      if (typeof data === 'string' || ArrayBuffer.isView(data))
        return writeFile(path, data, options);
      const chunks = [];
      for await (const chunk of data) chunks.push(Buffer.from(chunk));
      return writeFile(path, Buffer.concat(chunks), options);
    },
    ...('glob' in fs.promises && { glob: rejection('fs.promises.glob') }),
    watch: rejection('fs.promises.watch'),
  });
}
