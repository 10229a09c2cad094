/** Finds stale reads: somebody else changes what was read, and the reader then acts without having read it again. */

import type { Ranked } from './service-steps.ts';

/** Indices of steps. */
interface Race {
  readonly read: number;
  readonly missed: number;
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
      const { reads = [], template } = reader.access ?? {};
      const isAmong = (names: readonly string[] = []) =>
        step.target === reader.step.target && reads.some((name) => names.includes(name));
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
  return races;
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
