/** The preparation of a client: a call that precedes all operations, and whose result they get. */
import type { Incarnation } from './incarnation.ts';

export class Preparation {
  /** It is no timer of the program, which faults would have to outlast. Infinite after the end. */
  givesUpAt: number;
  readonly #owner: Incarnation;
  readonly #withinMs: number;
  #ending: { readonly result?: unknown; readonly error?: string } = {};

  constructor(owner: Incarnation, withinMs: number, call: () => Promise<unknown>) {
    this.#owner = owner;
    this.#withinMs = withinMs;
    this.givesUpAt = owner.now + withinMs;
    call().then(
      (result) => this.#end({ result }),
      (error) => this.#end({ error: `throws "${error instanceof Error ? error.message : error}"` }),
    );
  }

  /** Throws if it has failed, so that no operation runs without it. */
  result(): unknown {
    if (this.#ending.error !== undefined) throw new Error(`the preparation ${this.#ending.error}`);
    return this.#ending.result;
  }

  giveUpIfDue(): void {
    if (this.givesUpAt <= this.#owner.now)
      this.#end({ error: `has not ended after ${this.#withinMs / 1000} s (startWithinMs)` });
  }

  #end(ending: { readonly result?: unknown; readonly error?: string }): void {
    if (this.givesUpAt === Infinity) return;
    [this.#ending, this.givesUpAt] = [ending, Infinity];
    this.#owner.mark('prepared', { error: ending.error });
  }
}
