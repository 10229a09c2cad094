/**
 * Time-based availability. A client is unserved while it has an overdue operation. The time in which any or all
 * clients are unserved is accumulated as it passes, so only operations in progress are stored.
 */
import { mergeFields } from '../../model/data/merge-fields.ts';
import type { Address } from '../../model/machine/effects.ts';

/** An operation in progress. */
export interface OpenOperation {
  readonly client: Address;
  readonly type: string;
  /** The service or workflow that it requests, or else its type. */
  readonly name: string;
  /** The arrival time, which is before the start if the operation was queued at its client. */
  readonly arrivedAt: number;
}

interface ClientAvailability {
  /** The number of overdue operations. */
  late: number;
  /** The time since which the client has had an overdue operation. */
  lateSince: number;
  lateUs: number;
}

/** Tracks availability. All times are whole microseconds. */
export class AvailabilityTracker {
  readonly #deadlineUs: number;
  readonly #clients = new Map<Address, ClientAvailability>();
  /** Operations within the deadline, and overdue ones, each in order of arrival. */
  readonly #open = new Set<OpenOperation>();
  readonly #late = new Set<OpenOperation>();
  /** For each number of unserved clients, the total time during which exactly that many were unserved. */
  readonly #timeByUnservedCount: number[] = [0];
  #unservedCount = 0;
  #now = 0;

  constructor(deadlineUs: number) {
    this.#deadlineUs = deadlineUs;
  }

  addOperation(client: Address, type: string, now: number, name = type): OpenOperation {
    this.#advance(now);
    if (!this.#clients.has(client)) this.#clients.set(client, { late: 0, lateSince: 0, lateUs: 0 });
    const operation: OpenOperation = { client, type, name, arrivedAt: now };
    this.#open.add(operation);
    return operation;
  }

  /** The operations in progress; `late` marks the overdue ones. */
  openOperations(now: number): readonly (OpenOperation & { readonly late: boolean })[] {
    this.#advance(now);
    const late = Array.from(this.#late, (operation) => mergeFields(operation, { late: true }));
    return [
      ...late,
      ...Array.from(this.#open, (operation) => mergeFields(operation, { late: false })),
    ];
  }

  /** The fractions of a period in which every client, and at least one, was served. It must cover all operations. */
  shares(
    now: number,
    periodUs = now,
  ): { readonly everyClient: number; readonly someClient: number } | undefined {
    this.#advance(now);
    if (this.#clients.size === 0) return undefined;
    const noneServedUs = this.#timeByUnservedCount[this.#clients.size] ?? 0;
    return {
      everyClient: periodUs === 0 ? 1 : 1 - (now - (this.#timeByUnservedCount[0] ?? 0)) / periodUs,
      someClient: periodUs === 0 ? 1 : 1 - noneServedUs / periodUs,
    };
  }

  /** The fraction of such a period in which the client was served. */
  shareOf(client: Address, now: number, periodUs = now): number {
    this.#advance(now);
    const { late, lateSince, lateUs } = this.#client(client);
    return periodUs === 0 ? 1 : 1 - (lateUs + (late > 0 ? now - lateSince : 0)) / periodUs;
  }

  /** Ends an operation, with or without a response. Returns whether it met the deadline. */
  ended(operation: OpenOperation, now: number): boolean {
    this.#advance(now);
    if (this.#open.delete(operation)) return true;
    this.#late.delete(operation);
    const client = this.#client(operation.client);
    if (--client.late === 0) {
      client.lateUs += now - client.lateSince;
      this.#unservedCount--;
    }
    return false;
  }

  /** Advances time. Operations become overdue in order of arrival. */
  #advance(now: number): void {
    for (const operation of this.#open) {
      const lateAt = operation.arrivedAt + this.#deadlineUs;
      if (lateAt >= now) break;
      this.#accumulateUntil(lateAt);
      this.#open.delete(operation);
      this.#late.add(operation);
      const client = this.#client(operation.client);
      if (client.late++ === 0) {
        client.lateSince = lateAt;
        this.#unservedCount++;
      }
    }
    this.#accumulateUntil(now);
  }

  #accumulateUntil(until: number): void {
    this.#timeByUnservedCount[this.#unservedCount] =
      (this.#timeByUnservedCount[this.#unservedCount] ?? 0) + until - this.#now;
    this.#now = until;
  }

  #client(address: Address): ClientAvailability {
    const client = this.#clients.get(address);
    if (client === undefined) throw new Error(`invariant broken: ${address} has no operation`);
    return client;
  }
}
