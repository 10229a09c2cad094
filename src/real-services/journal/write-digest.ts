/** Equal for two runs that have committed the same writes and calls of models, in any order and apart from times and ids. */
import { hash } from 'node:crypto';

/** Times, long numbers and ids, and the length fields of PostgreSQL's protocol, which vary with them. */
const varying = /\d{4}-\d\d-\d\d[ T][\d:.]+|[\da-f]{8}-[\da-f-]{27}|[\da-f]{16,}|\d{10,}|\0\0../gs;

export const withoutTimesAndIds = (data: string): string => data.replaceAll(varying, ' ');

const hashOf = (text: string): number => Number.parseInt(hash('sha1', text).slice(0, 12), 16);

export class WriteDigest {
  #sum = 0;
  #hasWrites = false;
  readonly #seen = new Set<number>();

  /** Undefined before the first write to a store, since programs without one keep their work in memory. */
  get value(): number | undefined {
    return this.#hasWrites ? this.#sum : undefined;
  }

  add(write: string): void {
    this.#hasWrites = true;
    this.addCall(write);
  }

  /** An exact repetition, such as a retry or a heartbeat, counts once. */
  addCall(write: string): void {
    const { size } = this.#seen;
    if (this.#seen.add(hashOf(write)).size > size)
      this.#sum = (this.#sum + hashOf(withoutTimesAndIds(write))) % 2 ** 48;
  }
}
