/** The synchronous functions of `fs` that open, read and write a file. */
import fs from 'node:fs';
import { current, type Incarnation, unsupported } from '../incarnation.ts';
import { log } from '../process-state.ts';
import { Entry, entryAt, fail, kindOf, pathOf, put, readsRealFile, real, statsOf } from './disk.ts';
import { setMode, setTimes } from './paths.ts';

interface OpenFile {
  readonly entry: Entry;
  readonly flags: number;
  position: number;
}

type Data = string | NodeJS.ArrayBufferView;
type Position = number | bigint | null | undefined;
type Options = BufferEncoding | { encoding?: BufferEncoding | null; flag?: string } | null;
type Range = { offset?: number; length?: number; position?: Position };

const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND } = fs.constants;

/** Far above the descriptors of real files, which a program may open for reading. */
const firstDescriptor = 1_000_000;
const tables = new WeakMap<Incarnation, (OpenFile | undefined)[]>();

function openFiles(): (OpenFile | undefined)[] {
  const table = tables.get(current()) ?? [];
  tables.set(current(), table);
  return table;
}

const isReal = (descriptor: number): boolean => descriptor < firstDescriptor;

/** `barred` is the access mode with which the call fails. */
function fileOf(descriptor: number, syscall: string, barred?: number): OpenFile {
  if (isReal(descriptor) && barred === undefined)
    throw unsupported(`${syscall} of a real file that is open for reading`);
  const file = openFiles()[descriptor - firstDescriptor];
  return file && (file.flags & (O_WRONLY | O_RDWR)) !== barred ? file : fail('EBADF', syscall);
}

function flagsOf(flags: string | number): number {
  if (typeof flags === 'number') return flags;
  const creation = flags.includes('w')
    ? O_CREAT | O_TRUNC
    : flags.includes('a')
      ? O_CREAT | O_APPEND
      : 0;
  const access = flags.includes('+') ? O_RDWR : creation === 0 ? O_RDONLY : O_WRONLY;
  return creation | access | (flags.includes('x') ? O_EXCL : 0);
}

function openSync(name: fs.PathLike, given?: string | number | null): number {
  const [path, flags] = [pathOf(name), flagsOf(given ?? 'r')];
  const writes = (flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) !== 0;
  if (!writes && readsRealFile(path)) return real.openSync(name, flags);
  if (path === '/dev/stdout' || path === '/dev/stderr') return 1;
  const kind = kindOf(path);
  if (kind !== undefined && flags & O_EXCL) fail('EEXIST', 'open', path);
  if (kind === 'directory' && writes) fail('EISDIR', 'open', path);
  const isNew = kind === undefined && flags & O_CREAT;
  const entry = isNew ? put(path, new Entry('file'), 'open') : entryAt(path, 'open');
  if (flags & O_TRUNC) entry.resize(0);
  return firstDescriptor + openFiles().push({ entry, flags, position: 0 }) - 1;
}

function closeSync(descriptor: number): void {
  if (!isReal(descriptor)) {
    fileOf(descriptor, 'close');
    openFiles()[descriptor - firstDescriptor] = undefined;
  } else if (descriptor > 2) real.closeSync(descriptor);
}

const bytesOf = (data: Data, encoding?: BufferEncoding | null): Buffer =>
  typeof data === 'string'
    ? Buffer.from(data, encoding ?? 'utf8')
    : Buffer.from(data.buffer, data.byteOffset, data.byteLength);

/** The part of a buffer and the position that the arguments of `read` or `write` name, in either of their forms. */
function rangeOf(view: Data, [first, ...rest]: unknown[]): [Buffer, Position] {
  const range = typeof first === 'object' && first !== null ? first : undefined;
  const { offset, length, position } = (range ?? {
    offset: first,
    length: rest[0],
    position: rest[1],
  }) as Range;
  return [
    bytesOf(view)
      .subarray(offset ?? 0)
      .subarray(0, length ?? undefined),
    position,
  ];
}

const isGiven = (position: Position): boolean => (position ?? -1) >= 0;

function write(descriptor: number, bytes: Buffer, position?: Position): number {
  if (descriptor === 1 || descriptor === 2) log(bytes.toString());
  else {
    const file = fileOf(descriptor, 'write', O_RDONLY);
    const own = isGiven(position) ? Number(position) : file.position;
    const start = file.flags & O_APPEND ? file.entry.size : own;
    file.entry.write(bytes, start);
    if (!isGiven(position)) file.position = start + bytes.length;
  }
  return bytes.length;
}

function read(descriptor: number, target: Buffer, position?: Position): number {
  if (isReal(descriptor))
    return real.readSync(descriptor, target, 0, target.length, position ?? null);
  const file = fileOf(descriptor, 'read', O_WRONLY);
  if (file.entry.isDirectory) fail('EISDIR', 'read');
  const start = isGiven(position) ? Number(position) : file.position;
  const count = file.entry.content.subarray(start).copy(target);
  if (!isGiven(position)) file.position += count;
  return count;
}

const optionsOf = (options: Options | undefined) =>
  typeof options === 'string' ? { encoding: options } : (options ?? {});

function withFile<T>(file: fs.PathOrFileDescriptor, flag: string, use: (descriptor: number) => T) {
  if (typeof file === 'number') return use(file);
  const descriptor = openSync(file, flag);
  try {
    return use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

const writeFile =
  (usualFlag: string) => (file: fs.PathOrFileDescriptor, data: Data, options?: Options) => {
    const { encoding, flag = usualFlag } = optionsOf(options);
    const bytes = bytesOf(data, encoding);
    withFile(file, flag, (descriptor) => bytes.length > 0 && write(descriptor, bytes));
  };

const vectored =
  (transfer: typeof read) => (descriptor: number, views: Data[], position?: Position) =>
    views.reduce((done: number, view) => {
      const next = isGiven(position) ? Number(position) + done : null;
      return done + transfer(descriptor, bytesOf(view), next);
    }, 0);

const flush = (descriptor: number): void =>
  void (isReal(descriptor) || fileOf(descriptor, 'fsync'));

export const descriptorFunctions = {
  openSync,
  closeSync,
  readSync: (descriptor: number, view: Data, ...range: unknown[]) =>
    read(descriptor, ...rangeOf(view, range)),
  writeSync: (descriptor: number, data: Data, ...rest: unknown[]) =>
    typeof data === 'string'
      ? write(descriptor, bytesOf(data, rest[1] as BufferEncoding), rest[0] as Position)
      : write(descriptor, ...rangeOf(data, rest)),
  readvSync: vectored(read),
  writevSync: vectored(write),
  readFileSync(file: fs.PathOrFileDescriptor, options?: Options): string | Buffer {
    const { encoding, flag = 'r' } = optionsOf(options);
    const isUnchanged =
      typeof file === 'number' ? isReal(file) : flag === 'r' && readsRealFile(pathOf(file));
    if (isUnchanged) return real.readFileSync(file, { encoding: encoding ?? null });
    return withFile(file, flag, (descriptor) => {
      if (isReal(descriptor)) return real.readFileSync(descriptor, { encoding: encoding ?? null });
      const target = Buffer.alloc(fileOf(descriptor, 'read').entry.size);
      const bytes = target.subarray(0, read(descriptor, target));
      return encoding ? bytes.toString(encoding) : bytes;
    });
  },
  writeFileSync: writeFile('w'),
  appendFileSync: writeFile('a'),
  truncateSync: (path: fs.PathLike, size = 0) =>
    withFile(path, 'r+', (descriptor) => fileOf(descriptor, 'ftruncate').entry.resize(size)),
  ftruncateSync: (descriptor: number, size = 0) =>
    fileOf(descriptor, 'ftruncate', O_RDONLY).entry.resize(size),
  fstatSync: (descriptor: number, options?: fs.StatOptions) =>
    isReal(descriptor)
      ? real.fstatSync(descriptor, options)
      : statsOf(fileOf(descriptor, 'fstat').entry),
  fchmodSync: (descriptor: number, mode: fs.Mode) =>
    setMode(fileOf(descriptor, 'fchmod').entry, mode),
  futimesSync: (descriptor: number, _: fs.TimeLike, time: fs.TimeLike) =>
    setTimes(fileOf(descriptor, 'futimes').entry, time),
  fsyncSync: flush,
  fdatasyncSync: flush,
};
