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

interface Pace {
  /** The least gap between the planned arrivals. */
  readonly gapMs: number;
  /** The pause after a request that has lost a message. */
  readonly pauseMs: number;
}

/** Retries that back off can outlast the usual wait for a response, so a request that loses a message gets this much more. */
const backoffMsOf = (testbed: Testbed): number => 9 * patienceMsOf(testbed);

/** Decides when each of the measured requests arrives. */
class Pacer extends Timeline implements SteeringTimeline {
  readonly arrivalsUs: number[] = [];
  /** For each request that has lost a message, the time from its arrival to the first loss. */
  readonly lossesMs: number[] = [];
  lastResponseMs = 0;
  readonly #testbed: Testbed;
  readonly #measured: readonly PlannedOperation[];
  /** For each caller, the number of each of its requests among the measured ones. Those of the warm-up are negative. */
  readonly #numbers = new Map<Address, number[]>();
  readonly #faultsEndUs: number;
  readonly #lapUs: number;
  /** The callers that have left a request unanswered. Nobody waits for them until they answer again. */
  readonly #silent = new Set<Address>();
  readonly #pauseUs: number;
  #awaited: Address | undefined;
  #work: TrailingWork | undefined;
  #freeUs = 0;
  #slot = 0;

  constructor(testbed: Testbed, options: RunOptions, count: number, { gapMs, pauseMs }: Pace) {
    super();
    this.#pauseUs = toMicroseconds(pauseMs);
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
      const [nth, arrivalUs = Infinity] = [this.arrivalsUs.length - 1, this.arrivalsUs.at(-1)];
      this.#work?.add(decision, effects, this.#awaited !== undefined);
      if (this.#work?.hasLoss && this.lossesMs[nth] === undefined) {
        this.lossesMs[nth] = (this.now - arrivalUs) / 1000;
        if (this.#awaited !== undefined) this.#freeUs += toMicroseconds(backoffMsOf(this.#testbed));
      }
      for (const effect of effects) {
        const response = log.add(effect, this.now / 1000);
        if (response === undefined || effect.type !== 'mark') continue;
        this.lastResponseMs = this.now / 1000;
        this.#silent.delete(effect.process);
        if (this.now - toMicroseconds(response.ms) >= arrivalUs) this.#rest(this.now);
      }
    };
  }

  get isOver(): boolean {
    return this.arrivalsUs.length === this.#measured.length && this.now >= this.#freeUs;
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
    if (atUs < this.#freeUs) return false;
    if (
      this.#awaited !== undefined ||
      atUs > this.#freeUs + this.#pauseUs + toMicroseconds(patienceMsOf(this.#testbed))
    )
      return true;
    return !(this.#work?.hasLoss && atUs < this.#freeUs + this.#pauseUs) && !this.#work?.isUnderWay;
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

/** The options with their last `count` operations postponed as a trial run requires, the time from each to its first lost message, and that of the last response. */
export function oneAtATime(
  { judge: _, fired: __, ...testbed }: Testbed,
  options: RunOptions,
  count: number,
  pace: Pace,
): { readonly options: RunOptions; readonly lossesMs: readonly number[]; readonly endMs: number } {
  const { operations = [], horizonMs = 0 } = options;
  const pacer = new Pacer(testbed, options, count, pace);
  const longestMs =
    3 * count * (patienceMsOf(testbed) + backoffMsOf(testbed) + pace.gapMs + pace.pauseMs);
  watchJudged(
    testbed,
    { ...options, horizonMs: horizonMs + longestMs },
    () => {},
    () => pacer.isOver,
    pacer,
  );
  const paced = operations.map((operation, index) => {
    const atUs = pacer.arrivalsUs[index - operations.length + count];
    return atUs === undefined ? operation : { ...operation, atMs: atUs / 1000 };
  });
  const delayMs = (paced.at(-1)?.atMs ?? 0) - (operations.at(-1)?.atMs ?? 0);
  return {
    options: {
      ...options,
      operations: paced,
      horizonMs: Math.max(horizonMs + delayMs, pacer.lastResponseMs + 1),
    },
    lossesMs: pacer.lossesMs,
    endMs: pacer.lastResponseMs,
  };
}
