/** The jobs that are still to run. Their order decides only how soon a violation is found. */
import type { Job } from './plan.ts';

const maxRank = 25;

export class Frontier {
  size = 0;
  readonly #buckets: Job[][] = Array.from({ length: 2 * maxRank + 3 }, () => []);
  readonly #ranks = new Map<string, number>();

  /** Undisturbed runs come first. Then the stages take turns, so that a long one does not hide the bugs of the next. */
  add(job: Job): void {
    const rank = Math.min(maxRank, this.#ranks.get(job.kind) ?? 0);
    this.#ranks.set(job.kind, rank + 1);
    const bucket = job.stage === 'orders' ? 0 : 1 + 2 * rank + Number(!job.isPromising);
    this.#buckets[bucket]?.push(job);
    this.size++;
  }

  take(): Job | undefined {
    const job = this.#buckets.find(({ length }) => length > 0)?.shift();
    if (job !== undefined) this.size--;
    return job;
  }
}
