/** The jobs that are still to run. Their order decides only how soon a violation is found. */
import { type Job, shortOutageMs } from './plan.ts';

const maxRank = 25;

/** Many programs exit if their start is disturbed, which must not hide the bugs of their work. */
const startPriority = 20 * (maxRank + 1);

export class Frontier {
  size = 0;
  /** By priority. */
  readonly #buckets: Job[][] = [];
  /** The number of jobs of each kind so far. */
  readonly #ranks = new Map<string, number>();

  add(job: Job): void {
    const rank = Math.min(maxRank, this.#ranks.get(job.kind) ?? 0);
    this.#ranks.set(job.kind, rank + 1);
    const priority = priorityOf(job, rank);
    while (this.#buckets.length <= priority) this.#buckets.push([]);
    this.#buckets[priority]?.push(job);
    this.size++;
  }

  take(): Job | undefined {
    const job = this.#buckets.find(({ length }) => length > 0)?.shift();
    if (job !== undefined) this.size--;
    return job;
  }
}

/**
 * Undisturbed runs come first. Then the stages take turns, so that a long one does not hide the bugs of the next. A write
 * that is held for long meets all other work in one run, so those have many early turns.
 */
function priorityOf({ stage, plan, isPromising, isDuringStart }: Job, rank: number): number {
  if (stage === 'orders') return 0;
  if (isDuringStart) return startPriority + (stage === 'fault' ? 1 : 0);
  const last = plan.deviations.at(-1);
  if (stage === 'late message' && last?.kind === 'hold')
    return isPromising ? 1 + rank : 12 + 10 * rank;
  const isShort = last !== undefined && !('forMs' in last && last.forMs > shortOutageMs);
  if (stage === 'fault' && isShort && isPromising) return 2 + 20 * rank;
  return (stage === 'preemption' ? 8 : 15) + 20 * rank;
}
