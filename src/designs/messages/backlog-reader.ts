/** Reads the backlog of a message queue from its disk, which is there also while its node is down. */
import { type Disk, recordsOf } from '../../model/node/storage.ts';
import type { Backlog } from '../../model/system/meter.ts';
import type { AnyQueueState } from '../components/queue.ts';
import type { Store } from '../store.ts';

export class BacklogReader {
  /** It is replaced only when the state changes. */
  backlog: Backlog;
  readonly #address: string;
  readonly #initial: AnyQueueState;
  #state: AnyQueueState;
  #deadLetters = 0;
  /** By id. A state has no times, since they would make the states of a check infinite. */
  #storedUs = new Map<number, number>();
  readonly #deliveries = new Map<number, Backlog['deliveries'][number]>();
  #inFlight = new Set<number>();

  constructor(address: string, initial: unknown) {
    this.#address = address;
    this.#initial = initial as AnyQueueState;
    this.#state = this.#initial;
    this.backlog = this.#measure(0);
  }

  read(disk: Disk, atUs: number): Backlog {
    const store = recordsOf(disk, this.#address, disk.durable).at(-1) as Store | undefined;
    const state = (store?.state ?? this.#initial) as AnyQueueState;
    if (state !== this.#state) {
      this.#state = state;
      this.backlog = this.#measure(atUs);
    }
    return this.backlog;
  }

  #measure(atUs: number): Backlog {
    const { messages, sent, deadLetters } = this.#state;
    this.#storedUs = new Map(messages.map(({ id }) => [id, this.#storedUs.get(id) ?? atUs]));
    const [oldestSinceUs = null] = this.#storedUs.values();
    const hasNewDeadLetter = deadLetters.length > this.#deadLetters;
    this.#deadLetters = deadLetters.length;
    const inFlight = messages.filter(({ isHidden }) => isHidden).map(({ id }) => id);
    for (const id of inFlight)
      if (!this.#inFlight.has(id))
        this.#deliveries.set(id, { atUs, count: (this.#deliveries.get(id)?.count ?? 0) + 1 });
    this.#inFlight = new Set(inFlight);
    const removed = [...this.#deliveries].filter(([id]) => !this.#storedUs.has(id));
    for (const [id] of removed) this.#deliveries.delete(id);
    return {
      messages: messages.length,
      inFlight: inFlight.length,
      deliveries: inFlight.flatMap((id) => this.#deliveries.get(id) ?? []),
      handledSinceUs: hasNewDeadLetter ? [] : removed.map(([, delivery]) => delivery.atUs),
      oldestSinceUs,
      sent,
      deadLetters: deadLetters.length,
    };
  }
}
