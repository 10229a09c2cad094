/** The disk of a node in the reference implementation: forced writes, compaction, and what a process finds in the log. */
import type { Any, Node } from './reference-nodes.ts';

export function applyWrite(
  node: Node,
  { type, process, record, records, durability, completion, failure }: Any,
): Node {
  const log = [...node.log, { process, ...(type === 'write' ? { record } : { records }) }];
  if (durability === 'unforced') return { ...node, log };
  const writeAge = node.writes.length === 0 ? 0 : node.writeAge;
  return {
    ...node,
    log,
    writeAge,
    writes: [...node.writes, { process, upTo: log.length, completion, failure }],
  };
}

/** The log without the records that a durable compaction has replaced, for a node with one process. */
export function compact(node: Node): Node {
  const last = node.log
    .slice(0, node.durable)
    .findLastIndex(({ records }) => records !== undefined);
  if (last < 0) return node;
  const kept = node.log[last].records.map((record: Any) => ({ process: 0, record }));
  const removedCount = last + 1 - kept.length;
  return {
    ...node,
    log: [...kept, ...node.log.slice(last + 1)],
    durable: node.durable - removedCount,
    writes: node.writes.map((write) => ({ ...write, upTo: write.upTo - removedCount })),
  };
}

export function recordsIn(log: readonly Any[], processIndex: number): Any[] {
  let all: Any[] = [];
  for (const { process, record, records } of log)
    if (process === processIndex) all = records === undefined ? [...all, record] : records;
  return all;
}
