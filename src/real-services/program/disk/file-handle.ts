/** The result of `fs.promises.open`, on a descriptor of the simulated disk. */
import fs from 'node:fs';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';

type AnyFunction = (...args: unknown[]) => unknown;

/** The function of `fs` behind each method. */
const methods = {
  appendFile: 'appendFile',
  chmod: 'fchmod',
  chown: 'fchown',
  datasync: 'fdatasync',
  read: 'read',
  readFile: 'readFile',
  readv: 'readv',
  stat: 'fstat',
  sync: 'fsync',
  truncate: 'ftruncate',
  utimes: 'futimes',
  write: 'write',
  writeFile: 'writeFile',
  writev: 'writev',
} as const;

export function fileHandleOf(fd: number) {
  const streamOptions = (options?: { autoClose?: boolean }) => {
    const close = (_: number, done: () => void) => void handle.close().then(() => done());
    return { ...options, fd, fs: { ...fs, close } };
  };
  const bound = Object.entries(methods).map(([method, name]) => [
    method,
    (...args: unknown[]) => (promisify(fs[name]) as AnyFunction)(handle.fd, ...args),
  ]);
  const handle = {
    ...(Object.fromEntries(bound) as object),
    fd,
    async close(): Promise<void> {
      if (handle.fd === -1) return;
      handle.fd = -1;
      await promisify(fs.close)(fd);
    },
    createReadStream: (options?: object) => fs.createReadStream('', streamOptions(options)),
    createWriteStream: (options?: object) => fs.createWriteStream('', streamOptions(options)),
    readLines: (options?: object) =>
      createInterface({
        input: fs.createReadStream('', streamOptions(options)),
        crlfDelay: Infinity,
      }),
    [Symbol.asyncDispose]: (): Promise<void> => handle.close(),
  };
  return handle;
}
