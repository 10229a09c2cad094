/** Finds stale reads: somebody else changes what was read, and the reader then acts without having read it again. */

import type { Ranked } from './service-steps.ts';

/** Indices of steps. */
interface Race {
  readonly read: number;
  readonly missed: number;
  /** The read itself if it found nothing because a write was not yet committed, and the reader has left it at that. */
  readonly action: number;
}

/** Outside an HTTP request, the connection stands for the reader. */
const isSameActor = (a: Ranked, b: Ranked): boolean =>
  a.request !== undefined && b.request !== undefined
    ? a.request === b.request
    : a.step.lane === b.step.lane;

export function racesIn(steps: readonly Ranked[]): Race[] {
  const races: Race[] = [];
  let open: { readonly read: number; readonly reader: Ranked; missed?: number }[] = [];
  for (const [index, current] of steps.entries()) {
    const { step, access } = current;
    const acts = access?.isCommitted || step.kind === 'request';
    open = open.filter((entry) => {
      const { read, reader, missed } = entry;
      const { reads = [], template, members } = reader.access ?? {};
      const isElsewhere = members && access?.members?.every((word) => !members.includes(word));
      const isAmong = (names: readonly string[] = []) =>
        step.target === reader.step.target &&
        !isElsewhere &&
        reads.some((name) => names.includes(name));
      if (!isSameActor(reader, current)) {
        if (isAmong(access?.outdates)) entry.missed ??= index;
        return true;
      }
      if (step.kind === 'rollback' || isAmong(access?.reads)) return false;
      // Once the reader has overwritten what it read, later writes are no news that it has missed.
      if (missed === undefined) return !isAmong(access?.outdates);
      if (acts) races.push({ read, missed, action: index });
      return !acts && access?.template !== template;
    });
    if (access?.reads?.length)
      open = [...open.slice(-maxOpenReads), { read: index, reader: current }];
  }
  if (races.length > 0) return races;
  return open.flatMap(({ read, reader, missed }) => {
    if (missed === undefined || reader.access?.poll === undefined || reader.step.repeats) return [];
    const lastWrite = steps[missed]?.access?.transaction?.at(-1);
    return steps.slice(0, read).some(({ step }) => step === lastWrite)
      ? { read, missed, action: read }
      : [];
  });
}

/** The reads of a table that somebody else has changed since the snapshot of their transaction. */
export function oldSnapshotsIn(steps: readonly Ranked[]): Race[] {
  /** By connection: the first query of its transaction, which takes the snapshot. */
  const snapshots = new Map<string | undefined, number | undefined>();
  return steps.flatMap(({ step: { lane, target, kind, call = '', isError } }, read) => {
    if (kind === 'commit' || kind === 'rollback' || /^(begin|start)\b/i.test(call))
      snapshots.delete(lane);
    if (/^(begin|start|set transaction)\b[^']*\b(repeatable read|serializable)/i.test(call))
      snapshots.set(lane, undefined);
    if (!snapshots.has(lane) || !/^(select|insert|update|delete|with)\b/i.test(call)) return [];
    const since = snapshots.get(lane) ?? read;
    snapshots.set(lane, since);
    if (isError || kind !== 'call' || !/^select/i.test(call)) return [];
    const words: readonly unknown[] = call.split(/\W+/);
    const at = steps
      .slice(since, read)
      .findIndex(({ step }) =>
        step.changes?.some(({ path }) => path[0] === target && words.includes(path[1])),
      );
    return at < 0 ? [] : { read, missed: since + at, action: read };
  });
}

const maxOpenReads = 200;

/** The steps that tell the race: its own, the other side's read, and the starts and writes of their transactions. */
export function stepsOfRace(steps: readonly Ranked[], { read, missed, action }: Race): Ranked[] {
  const [reader, writer, actor] = [read, missed, action].map((at) => steps[at]) as [
    Ranked,
    Ranked,
    Ranked,
  ];
  const rival = steps
    .slice(0, missed)
    .findLast(
      (one) => isSameActor(one, writer) && one.access?.template === reader.access?.template,
    );
  const transactions = [writer, actor].flatMap(
    ({ access }) => access?.transaction?.slice(0, 3) ?? [],
  );
  return [
    reader,
    writer,
    actor,
    ...steps.filter((one) => one === rival || transactions.includes(one.step)),
  ];
}
