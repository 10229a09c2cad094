/**
 * Stable storage: each node has one log, in which every record is tagged with its process. A forced write makes all
 * earlier records durable. A crash keeps the durable records and a prefix of the remaining records (the unforced tail).
 *
 * A disk is a persistent data structure: each write returns a new version. All versions share one array of entries, and
 * each stores its own length, so the cost of a write does not depend on the length of the log.
 */
import { copyIfAliased } from '../data/aliasing.ts';
import { partitionPoint } from '../data/sorted.ts';
import { type Address, type Write, writeResultEvents } from '../machine/effects.ts';

/** One entry of a node's log: a record, or a compaction that replaces a process's earlier records. */
export type LogEntry =
  | { readonly kind: 'record'; readonly process: Address; readonly record: unknown }
  | { readonly kind: 'replace'; readonly process: Address; readonly records: readonly unknown[] };

/** A forced write in progress. When it completes, the first `upTo` entries are durable. */
export interface PendingWrite {
  readonly upTo: number;
  readonly process: Address;
  /** The event that the process gets on completion. A write without one blocks the node. */
  readonly completion?: string;
  /** The event that the process gets on failure. Without one the node stops. */
  readonly failure?: string;
}

/**
 * The disk of a node. The first `durable` entries of the log survive every crash. None of them is a compaction,
 * because a compaction is applied as soon as it is durable.
 */
export interface Disk {
  readonly log: readonly LogEntry[];
  readonly durable: number;
  /** Forced writes in progress, oldest first. */
  readonly writes: readonly PendingWrite[];
}

export const emptyDisk: Disk = { log: [], durable: 0, writes: [] };

/** Entries that several disks share. Only the disk whose log contains all of them can append in place. */
interface SharedEntries {
  readonly entries: LogEntry[];
  /** An index of the first `indexed` entries, by process. */
  readonly written: Map<Address, ProcessEntries>;
  indexed: number;
}

/** The entries of one process, in order. */
interface ProcessEntries {
  readonly places: number[];
  /**
   * For each entry, its record or, for a compaction, its list of records. If the same object is written twice, the
   * second entry holds a copy.
   */
  readonly records: unknown[];
  /** The indexes in `records` that hold compactions. */
  readonly lists: number[];
  /** The object records since the last compaction, to detect an object that is written twice. */
  readonly objects: Set<unknown>;
}

/** The shared entries behind a disk's log, and the length of that log. */
interface LogView {
  readonly shared: SharedEntries;
  readonly length: number;
}

/** A base class whose constructor returns its argument, so that a subclass can add private fields to a plain object. */
class ReturnsArgument {
  constructor(object: object) {
    // biome-ignore lint/correctness/noConstructorReturn: see above
    return object;
  }
}

/** Links a disk to its shared entries. Unlike a WeakMap entry, a private field costs almost nothing per write. */
class DiskBacking extends ReturnsArgument {
  readonly #view: LogView;
  #log: readonly LogEntry[] | undefined;

  constructor(disk: object, view: LogView) {
    super(disk);
    this.#view = view;
  }

  static viewOf(disk: Disk): LogView | undefined {
    return #view in disk ? disk.#view : undefined;
  }

  static readonly log: PropertyDescriptor = {
    enumerable: true,
    configurable: true,
    get(this: DiskBacking) {
      this.#log ??= this.#view.shared.entries.slice(0, this.#view.length);
      return this.#log;
    },
  };
}

const plainDiskViews = new WeakMap<Disk, LogView>();

/**
 * The shared entries behind a disk's log. For a disk that was created as a plain object, they are copied from its log.
 */
function logViewOf(disk: Disk): LogView {
  let view = DiskBacking.viewOf(disk) ?? plainDiskViews.get(disk);
  if (view === undefined) {
    const entries = [...disk.log];
    view = { shared: { entries, written: new Map(), indexed: 0 }, length: entries.length };
    plainDiskViews.set(disk, view);
  }
  return view;
}

/** Creates a disk that is backed by shared entries. Its `log` array is built on first use. */
function diskFromView(view: LogView, durable: number, writes: Disk['writes']): Disk {
  const disk = Object.defineProperty({}, 'log', DiskBacking.log) as {
    -readonly [K in keyof Disk]: Disk[K];
  };
  disk.durable = durable;
  disk.writes = writes;
  return new DiskBacking(disk, view) as unknown as Disk;
}

/**
 * Tests in constant time whether the durable entries of `earlier` are a prefix of those of `later`. False negatives are
 * possible.
 */
export function extendsDurableEntries(earlier: Disk, later: Disk): boolean {
  return earlier.durable <= later.durable && logViewOf(earlier).shared === logViewOf(later).shared;
}

export function appendEntry(disk: Disk, entry: LogEntry): Disk {
  const { shared, length } = logViewOf(disk);
  const { durable, writes } = disk;
  if (length === shared.entries.length) {
    shared.entries.push(entry);
    return diskFromView({ shared, length: length + 1 }, durable, writes);
  }
  // Another version of the disk has already appended to the shared array, so this version must copy its entries.
  const entries = shared.entries.slice(0, length);
  entries.push(entry);
  const copied: SharedEntries = { entries, written: new Map(), indexed: 0 };
  return diskFromView({ shared: copied, length: length + 1 }, durable, writes);
}

/** Starts a forced write (fsync) of the whole log. `resultEvents` holds its completion and failure events. */
export function beginForcedWrite(
  disk: Disk,
  process: Address,
  resultEvents: Pick<Write, 'completion' | 'failure'> = {},
): Disk {
  const { completion, failure } = resultEvents;
  const view = logViewOf(disk);
  const write: PendingWrite =
    completion === undefined && failure === undefined
      ? { upTo: view.length, process }
      : { upTo: view.length, process, ...writeResultEvents(completion, failure) };
  return diskFromView(view, disk.durable, [...disk.writes, write]);
}

/** Completes the oldest forced write. Writes complete in order, because the log is written in order. */
export function completeWrite(disk: Disk): Disk {
  const { upTo } = oldestWrite(disk);
  return advanceDurable(disk, logViewOf(disk), Math.max(disk.durable, upTo), disk.writes.slice(1));
}

/**
 * Acknowledges the oldest forced write without persisting it. Its entries stay in the unforced tail until a later
 * forced write makes them durable.
 */
export function acknowledgeLostWrite(disk: Disk): Disk {
  oldestWrite(disk);
  return diskFromView(logViewOf(disk), disk.durable, disk.writes.slice(1));
}

/** Fails the oldest forced write, and removes its entry from the log. All other entries stay. */
export function failWrite(disk: Disk): Disk {
  const { upTo } = oldestWrite(disk);
  return {
    log: disk.log.toSpliced(upTo - 1, 1),
    durable: disk.durable,
    writes: disk.writes.slice(1).map((write) => ({ ...write, upTo: write.upTo - 1 })),
  };
}

/** Drops the forced writes in progress, as a crash does. */
export function withoutPendingWrites(disk: Disk): Disk {
  return diskFromView(logViewOf(disk), disk.durable, []);
}

/** The forced write that completes next. */
export function oldestWrite({ writes }: Disk): PendingWrite {
  const [write] = writes;
  if (write === undefined) throw new Error('invariant broken: no write is in progress');
  return write;
}

/** The disk after a restart: the durable entries, plus the first `tail` unforced ones. */
export function diskAfterRestart(disk: Disk, tail: number): Disk {
  const keptCount = disk.durable + tail;
  return advanceDurable(disk, { shared: logViewOf(disk).shared, length: keptCount }, keptCount, []);
}

/** The number of entries that a crash can lose. */
export function tailLength(disk: Disk): number {
  return logViewOf(disk).length - disk.durable;
}

/** The records of one process among the first `upTo` entries, with compactions applied. */
export function recordsOf(
  disk: Disk,
  process: Address,
  upTo: number = logViewOf(disk).length,
): readonly unknown[] {
  const { shared, length } = logViewOf(disk);
  const processEntries = entriesOfProcess(shared, process);
  if (processEntries === undefined) return [];
  const { places, records, lists } = processEntries;
  const end = partitionPoint(places, (position) => position < Math.min(upTo, length));
  const lastCompaction = lists.findLast((index) => index < end);
  if (lastCompaction === undefined) return records.slice(0, end);
  return [
    ...(records[lastCompaction] as readonly unknown[]),
    ...records.slice(lastCompaction + 1, end),
  ];
}

/** `recordsOf(disk, process).slice(durableCount)`, without copying the durable records. */
export function tailRecords(
  disk: Disk,
  process: Address,
  durableCount: number,
): readonly unknown[] {
  const { shared, length } = logViewOf(disk);
  const processEntries = entriesOfProcess(shared, process);
  if (processEntries === undefined) return [];
  if (processEntries.lists.length > 0) return recordsOf(disk, process).slice(durableCount);
  const end = partitionPoint(processEntries.places, (position) => position < length);
  return processEntries.records.slice(durableCount, end);
}

function entriesOfProcess(shared: SharedEntries, process: Address): ProcessEntries | undefined {
  const { entries, written } = shared;
  for (; shared.indexed < entries.length; shared.indexed++) {
    const entry = entries[shared.indexed] as LogEntry;
    const processEntries = written.get(entry.process) ?? newProcessEntries();
    written.set(entry.process, processEntries);
    processEntries.places.push(shared.indexed);
    if (entry.kind === 'record')
      processEntries.records.push(copyIfAliased(entry.record, processEntries.objects));
    else {
      processEntries.objects.clear();
      processEntries.lists.push(processEntries.records.length);
      processEntries.records.push(
        entry.records.map((record) => copyIfAliased(record, processEntries.objects)),
      );
    }
  }
  return written.get(process);
}

const newProcessEntries = (): ProcessEntries => ({
  places: [],
  records: [],
  lists: [],
  objects: new Set(),
});

/** Marks the first `durable` entries as durable, and applies the compactions among them. */
function advanceDurable(
  before: Disk,
  view: LogView,
  durable: number,
  writes: Disk['writes'],
): Disk {
  const { entries } = view.shared;
  for (let position = before.durable; position < durable; position++)
    if (entries[position]?.kind === 'replace')
      return applyCompactions({ log: entries.slice(0, view.length), durable, writes });
  return diskFromView(view, durable, writes);
}

/** Applies durable compactions, so that equal disks have equal logs. */
function applyCompactions(disk: Disk): Disk {
  const lastCompaction = disk.log.findLastIndex(
    (entry, index) => entry.kind === 'replace' && index < disk.durable,
  );
  const replacement = disk.log[lastCompaction];
  if (replacement?.kind !== 'replace') return disk;
  const { process, records } = replacement;
  const before = disk.log.slice(0, lastCompaction).filter((entry) => entry.process !== process);
  const replacements = records.map((record): LogEntry => ({ kind: 'record', process, record }));
  const log = [...before, ...replacements, ...disk.log.slice(lastCompaction + 1)];
  const shift = log.length - disk.log.length;
  return applyCompactions({
    log,
    durable: disk.durable + shift,
    writes: disk.writes.map((write) => ({ ...write, upTo: write.upTo + shift })),
  });
}
