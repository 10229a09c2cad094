/** Without load, a request waits until the one before it is over, whichever client made that. */
import type { Address } from '../../model/machine/effects.ts';
import type { PlannedOperation } from '../../model/situation/scenario.ts';
import type { Simulation, SteeringTimeline } from '../../simulator/events/simulation.ts';
import type { PendingEvent } from '../../simulator/kernel/pending.ts';
import { toMicroseconds } from '../../simulator/kernel/sampling.ts';
import { Timeline } from '../../simulator/kernel/timeline.ts';
import type { RunOptions } from '../../simulator/options.ts';
import { slowRoundMs } from '../protocols/deployment.ts';
import { RequestLog } from '../protocols/sample-requests.ts';
import { watchJudged } from './judge.ts';
import { endMsOf } from './lasting-faults.ts';
import { patienceMsOf, type Testbed } from './testbed.ts';
import { TrailingWork } from './trailing-work.ts';

/** A loss that is not repaired within so many timeouts never will be. */
const repairTimeouts = 3;

/** Decides when each of the measured requests arrives. */
class Pacer extends Timeline implements SteeringTimeline {
  readonly arrivalsUs: number[] = [];
  readonly #testbed: Testbed;
  readonly #measured: readonly PlannedOperation[];
  /** For each caller, the number of each of its requests among the measured ones. Those of the warm-up are negative. */
  readonly #numbers = new Map<Address, number[]>();
  readonly #faultsEndUs: number;
  readonly #lapUs: number;
  /** The callers that have left a request unanswered. Nobody waits for them until they answer again. */
  readonly #silent = new Set<Address>();
  readonly #ignored: ReadonlySet<string>;
  readonly #unrepaired = new Set<string>();
  #awaited: Address | undefined;
  #work: TrailingWork | undefined;
  #freeUs = 0;
  #slot = 0;

  constructor(
    testbed: Testbed,
    options: RunOptions,
    count: number,
    gapMs: number,
    ignored: readonly string[],
  ) {
    super();
    this.#ignored = new Set(ignored);
    const { operations = [], faults = [], horizonMs = 0 } = options;
    this.#testbed = testbed;
    this.#measured = operations.slice(-count);
    for (const [index, { process }] of operations.entries()) {
      if (!this.#numbers.has(process)) this.#numbers.set(process, []);
      this.#numbers.get(process)?.push(index - operations.length + count);
    }
    this.#faultsEndUs = toMicroseconds(Math.min(horizonMs, Math.max(0, ...faults.map(endMsOf))));
    const [firstMs = 0, lastMs = 0] = [0, -1].map((at) => this.#measured.at(at)?.atMs);
    this.#lapUs = toMicroseconds(lastMs - firstMs + gapMs);
  }

  attach(simulation: Simulation): void {
    const log = new RequestLog(0);
    this.#work = new TrailingWork(simulation);
    simulation.execution.observer = (decision, { effects }) => {
      this.#work?.add(decision, effects, this.#awaited !== undefined);
      for (const effect of effects) {
        const response = log.add(effect, this.now / 1000);
        if (response === undefined || effect.type !== 'mark') continue;
        this.#silent.delete(effect.process);
        if (this.now - toMicroseconds(response.ms) >= (this.arrivalsUs.at(-1) ?? Infinity))
          this.#rest(this.now);
      }
    };
  }

  override takeNext(): PendingEvent | undefined {
    for (;;) {
      const event = super.takeNext();
      if (event?.kind !== 'ask' || event.cause.kind !== 'listed') return event;
      const { process } = event.cause.line;
      const nth = this.#numbers.get(process)?.[event.cause.next] ?? -1;
      if (nth < 0) return event;
      if (nth === this.arrivalsUs.length && this.#isFree(event.at)) {
        this.#admit(process, event.at);
        return event;
      }
      this.schedule({ ...event, at: this.#slotAfter(Math.max(event.at, this.now)) });
    }
  }

  #isFree(atUs: number): boolean {
    const work = this.#work;
    if (atUs < this.#freeUs) return false;
    if (work === undefined || this.#awaited !== undefined) return true;
    const limitUs = Math.min(
      work.lastUs + toMicroseconds(repairTimeouts * this.#testbed.detectionMs),
      this.#freeUs + toMicroseconds(patienceMsOf(this.#testbed)),
    );
    const lost = work.lost
      .map(({ message }) => message.type)
      .filter((type) => !this.#ignored.has(type));
    if (atUs < limitUs) return lost.length === 0 && !work.isUnderWay;
    for (const type of lost) this.#unrepaired.add(type);
    return true;
  }

  /** The types of the lost messages whose repair was always awaited in vain. */
  get futile(): readonly string[] {
    return [...this.#unrepaired].filter((type) => !this.#work?.repaired.has(type));
  }

  #admit(process: Address, atUs: number): void {
    if (this.#awaited !== undefined) this.#silent.add(this.#awaited);
    this.arrivalsUs.push(atUs);
    this.#work?.beginRequest();
    this.#awaited = process;
    this.#freeUs = Math.max(atUs, this.#faultsEndUs) + toMicroseconds(patienceMsOf(this.#testbed));
    if (this.#silent.has(process)) this.#rest(atUs);
  }

  #rest(fromUs: number): void {
    this.#awaited = undefined;
    this.#freeUs = fromUs + toMicroseconds(slowRoundMs(this.#testbed.deployment));
  }

  /**
   * A request that has waited for a timer ends at one phase of it. So the next does not follow it by some gap, but takes a later
   * one of the planned times, which repeat.
   */
  #slotAfter(atUs: number): number {
    for (const { length } = this.#measured; ; this.#slot++) {
      const plannedUs = toMicroseconds(this.#measured[this.#slot % length]?.atMs ?? 0);
      const slotUs = plannedUs + Math.floor(this.#slot / length) * this.#lapUs;
      if (slotUs > atUs) return slotUs;
    }
  }
}

/** The options with their last `count` operations postponed as a trial run requires. `gapMs` is the least gap between them, and no request waits for a lost message of an `ignored` type. */
export function oneAtATime(
  { judge: _, fired: __, ...testbed }: Testbed,
  options: RunOptions,
  count: number,
  gapMs: number,
  ignored: readonly string[] = [],
): RunOptions {
  const { operations = [], horizonMs = 0 } = options;
  const pacer = new Pacer(testbed, options, count, gapMs, ignored);
  const longest = {
    ...options,
    horizonMs: horizonMs + 3 * count * (patienceMsOf(testbed) + gapMs),
  };
  watchJudged(
    testbed,
    longest,
    () => {},
    () => pacer.arrivalsUs.length === count,
    pacer,
  );
  // A quorum does without its lost messages, and a lease would end in the wait for them.
  if (pacer.futile.length > 0)
    return oneAtATime(testbed, options, count, gapMs, [...ignored, ...pacer.futile]);
  const paced = operations.map((operation, index) => {
    const atUs = pacer.arrivalsUs[index - operations.length + count];
    return atUs === undefined ? operation : { ...operation, atMs: atUs / 1000 };
  });
  const delayMs = (paced.at(-1)?.atMs ?? 0) - (operations.at(-1)?.atMs ?? 0);
  return { ...options, operations: paced, horizonMs: horizonMs + delayMs };
}
