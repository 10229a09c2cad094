/** Without load, a request waits until the one before it has been answered, whichever client made that. */
import type { Address } from '../../model/machine/effects.ts';
import type { PlannedOperation } from '../../model/situation/scenario.ts';
import type { PendingEvent } from '../../simulator/kernel/pending.ts';
import { toMicroseconds } from '../../simulator/kernel/sampling.ts';
import { Timeline } from '../../simulator/kernel/timeline.ts';
import type { RunOptions } from '../../simulator/options.ts';
import { slowRoundMs } from '../protocols/deployment.ts';
import { RequestLog } from '../protocols/sample-requests.ts';
import { watchJudged } from './judge.ts';
import { endMsOf } from './lasting-faults.ts';
import { patienceMsOf, type Testbed } from './testbed.ts';

/** Offers each arrival of a listed operation to `admit`, which returns its time or a later one at which to ask again. */
class GatedTimeline extends Timeline {
  readonly #admit: (process: Address, turn: number, atUs: number) => number;

  constructor(admit: (process: Address, turn: number, atUs: number) => number) {
    super();
    this.#admit = admit;
  }

  override takeNext(): PendingEvent | undefined {
    for (;;) {
      const event = super.takeNext();
      if (event?.kind !== 'ask' || event.cause.kind !== 'listed') return event;
      const at = this.#admit(event.cause.line.process, event.cause.next, event.at);
      if (at === event.at) return event;
      this.schedule({ ...event, at });
    }
  }
}

/**
 * The options with the last `count` operations moved, as a trial run shows to be necessary. A request that waited for a timer
 * ends at one phase of it. So the next does not follow the response by some gap, but takes the first of the planned times
 * that leaves a round trip after it. These times repeat, `gapMs` after the last.
 */
export function oneAtATime(
  { judge: _, fired: __, ...testbed }: Testbed,
  options: RunOptions,
  count: number,
  gapMs: number,
): RunOptions {
  const { operations = [], faults = [], horizonMs = 0 } = options;
  const warmUps = operations.length - count;
  const plannedUs = operations.slice(warmUps).map(({ atMs = 0 }) => toMicroseconds(atMs));
  const lapUs = (plannedUs.at(-1) ?? 0) - (plannedUs[0] ?? 0) + toMicroseconds(gapMs);
  const slotUs = (at: number): number =>
    (plannedUs[at % count] as number) + Math.floor(at / count) * lapUs;
  const indices = new Map<Address, number[]>(operations.map(({ process }) => [process, []]));
  for (const [index, { process }] of operations.entries()) indices.get(process)?.push(index);
  const faultsEndUs = toMicroseconds(Math.min(horizonMs, Math.max(0, ...faults.map(endMsOf))));
  const restUs = toMicroseconds(slowRoundMs(testbed.deployment));
  const arrivalsUs: number[] = [];
  /** The callers that have left a request unanswered. Nobody waits for them until they answer again. */
  const silent = new Set<Address>();
  let awaited: Address | undefined;
  let [slot, freeUs] = [0, 0];
  const timeline = new GatedTimeline((process, turn, atUs) => {
    const nth = (indices.get(process)?.[turn] ?? 0) - warmUps;
    if (nth < 0) return atUs;
    if (nth > arrivalsUs.length || atUs < freeUs) {
      while (slotUs(slot) <= Math.max(atUs, timeline.now)) slot++;
      return slotUs(slot);
    }
    if (awaited !== undefined) silent.add(awaited);
    awaited = silent.has(process) ? undefined : process;
    arrivalsUs.push(atUs);
    freeUs = awaited
      ? Math.max(atUs, faultsEndUs) + toMicroseconds(patienceMsOf(testbed))
      : atUs + restUs;
    return atUs;
  });
  const log = new RequestLog(0);
  watchJudged(
    testbed,
    { ...options, horizonMs: horizonMs + count * 2 * (patienceMsOf(testbed) + gapMs) },
    (effect, atMs) => {
      const response = log.add(effect, atMs);
      if (response === undefined || effect.type !== 'mark') return;
      silent.delete(effect.process);
      if (toMicroseconds(atMs - response.ms) < (arrivalsUs.at(-1) ?? Infinity)) return;
      [awaited, freeUs] = [undefined, toMicroseconds(atMs) + restUs];
    },
    () => arrivalsUs.length === count,
    timeline,
  );
  const moved = (operation: PlannedOperation, index: number): PlannedOperation =>
    index < warmUps ? operation : { ...operation, atMs: (arrivalsUs[index - warmUps] ?? 0) / 1000 };
  return {
    ...options,
    operations: operations.map(moved),
    horizonMs: horizonMs + ((arrivalsUs.at(-1) ?? 0) - (plannedUs.at(-1) ?? 0)) / 1000,
  };
}
