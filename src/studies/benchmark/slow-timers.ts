/** Tells a run that only repeats itself from one that waits for a slow timer, or for a retry that backs off. */
import type { Executed } from '../../model/node/node.ts';
import { highQuantileMs } from '../../simulator/topology/declared-timers.ts';

export class SlowTimers {
  readonly #armed = new Map<string, { readonly event: string; readonly ms: number }>();
  #longestFiredMs = 0;

  add(effect: Executed): void {
    if (effect.type === 'arm')
      this.#armed.set(`${effect.process} ${effect.timer.id}`, {
        event: `${effect.process} ${effect.timer.event.type}`,
        ms: highQuantileMs(effect.timer.distribution),
      });
    if (effect.type === 'cancel') this.#armed.delete(`${effect.process} ${effect.timer}`);
    if (effect.type !== 'step') return;
    for (const [key, { event, ms }] of this.#armed)
      if (event === `${effect.process} ${effect.event.type}`) {
        this.#armed.delete(key);
        this.#longestFiredMs = Math.max(this.#longestFiredMs, ms);
      }
  }

  /** Whether a timer that outlasts `leastMs` and all that have fired is armed. */
  isPending(leastMs: number): boolean {
    return [...this.#armed.values()].some(({ ms }) => ms > Math.max(leastMs, this.#longestFiredMs));
  }
}
