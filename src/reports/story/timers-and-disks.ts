/**
 * Tracks the armed timers and the records on each disk through a trace. Decisions identify a timer only by its id and
 * do not identify a write, but trace text and diagrams need the delay's name and the record.
 */
import { canonical } from '../../model/data/plain-data.ts';
import { type Address, type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import type { Executed } from '../../model/node/node.ts';
import {
  acknowledgeLostWrite,
  appendEntry,
  beginForcedWrite,
  completeWrite,
  type Disk,
  diskAfterRestart,
  emptyDisk,
  failWrite,
  oldestWrite,
  recordsOf,
  tailLength,
} from '../../model/node/storage.ts';
import type { TraceEntry } from '../../model/relation/trace.ts';

interface ArmedTimer {
  readonly delay: string;
  readonly atUs: number | undefined;
}

export interface TimersAndDisks {
  /** Applies an entry's effects. Call it for each entry, in order. */
  note(entry: TraceEntry): void;
  /** The name of a timer's delay, and how long it has been running if that is known. */
  timer(process: Address, id: string, atUs: number | undefined): { delay: string; ranMs?: number };
  /**
   * The record to display when a process replaces its stored records: the first that was not stored before. For
   * example, Raft persists its term and vote by a replacement that leaves its log entries unchanged.
   */
  persisted(replacement: Extract<Executed, { readonly type: 'replace' }>): unknown;
  /** The record whose forced write completes next on the node. */
  nextDurable(node: NodeId): unknown;
  /** The records that the node would recover after a crash now, if `tail` of the unforced records survive. */
  found(node: NodeId, tail: number): readonly unknown[];
  /** How many of the node's records a crash may still lose. */
  unforced(node: NodeId): number;
  /** How many records reported as durable would be lost, if `tail` of the unforced ones survive. */
  lostDurableRecords(node: NodeId, tail: number): number;
}

/** Creates the tracker of timers and disks. `start` holds the effects with which the nodes started. */
export function timersAndDisks(start: readonly Executed[]): TimersAndDisks {
  const timers = new Map<string, ArmedTimer>();
  const disks = new Map<NodeId, Disk>();
  const diskOf = (node: NodeId): Disk => disks.get(node) ?? emptyDisk;
  /** For a disk that has acknowledged writes falsely: how many entries it reported as durable. */
  const falselyAcknowledged = new Map<NodeId, number>();

  const persistedRecords = new WeakMap<readonly unknown[], unknown>();
  const persisted: TimersAndDisks['persisted'] = ({ process, records }) => {
    const disk = diskOf(nodeOfAddress(process));
    const existingRecords = new Set(recordsOf(disk, process).map((record) => canonical(record)));
    return (
      records.find((record) => !existingRecords.has(canonical(record))) ?? records[0] ?? 'none'
    );
  };

  const afterWrite = (
    node: NodeId,
    effect: Extract<Executed, { readonly type: 'durable' | 'failed' }>,
  ): Disk => {
    const disk = diskOf(node);
    if (effect.type === 'failed') return effect.stops === true ? disk : failWrite(disk);
    if (effect.lies === true) {
      falselyAcknowledged.set(node, oldestWrite(disk).upTo);
      return acknowledgeLostWrite(disk);
    }
    falselyAcknowledged.delete(node);
    return completeWrite(disk);
  };
  const applyEffect = (effect: Executed, atUs: number | undefined): void => {
    switch (effect.type) {
      case 'arm':
        timers.set(`${effect.process}|${effect.timer.id}`, { delay: effect.timer.delay, atUs });
        return;
      case 'write': {
        const { process, record, durability } = effect;
        const node = nodeOfAddress(process);
        const disk = appendEntry(diskOf(node), { kind: 'record', process, record });
        disks.set(node, durability === 'forced' ? beginForcedWrite(disk, process) : disk);
        return;
      }
      case 'replace': {
        const { process, records } = effect;
        const node = nodeOfAddress(process);
        persistedRecords.set(records, persisted(effect));
        const disk = appendEntry(diskOf(node), { kind: 'replace', process, records });
        disks.set(node, beginForcedWrite(disk, process));
        return;
      }
      case 'durable':
      case 'failed': {
        const node = nodeOfAddress(effect.process);
        if (diskOf(node).writes.length > 0) disks.set(node, afterWrite(node, effect));
      }
    }
  };
  for (const effect of start) applyEffect(effect, 0);

  return {
    note({ decision, effects, atUs }) {
      if (decision.type === 'restart' || decision.type === 'loseDisk')
        falselyAcknowledged.delete(decision.node);
      if (decision.type === 'restart')
        disks.set(decision.node, diskAfterRestart(diskOf(decision.node), decision.tail));
      if (decision.type === 'loseDisk') disks.set(decision.node, emptyDisk);
      for (const effect of effects) applyEffect(effect, atUs);
    },
    timer(process, id, atUs) {
      const armed = timers.get(`${process}|${id}`);
      const delay = armed?.delay ?? id;
      if (armed?.atUs === undefined || atUs === undefined) return { delay };
      return { delay, ranMs: (atUs - armed.atUs) / 1000 };
    },
    persisted,
    nextDurable(node) {
      const { log, writes } = diskOf(node);
      const entry = log[(writes[0]?.upTo ?? 0) - 1];
      if (entry === undefined) return undefined;
      return entry.kind === 'record' ? entry.record : persistedRecords.get(entry.records);
    },
    found(node, tail) {
      const disk = diskAfterRestart(diskOf(node), tail);
      const writers = [...new Set(disk.log.map(({ process }) => process))];
      return writers.flatMap((process) => recordsOf(disk, process));
    },
    unforced: (node) => tailLength(diskOf(node)),
    lostDurableRecords: (node, tail) =>
      Math.max(0, (falselyAcknowledged.get(node) ?? 0) - diskOf(node).durable - tail),
  };
}
