/** The jobs that are still to run. Their order decides only how soon a violation is found. */
import { type Job, shortOutageMs } from './plan.ts';

const maxRank = 25;

/** Work comes before idle polls. Many programs exit if their start is disturbed, which must not hide other bugs. */
const tierOf = ({ isDuringStart, isPoll }: Job): number => (isDuringStart ? 2 : isPoll ? 1 : 0);
const tierSize = 20 * (maxRank + 1);

/** After the first few undisturbed runs, every third run has a fault, as long as its tier has any. */
const faultTurns = { from: 6, every: 3 };

export class Frontier {
  size = 0;
  /** By priority. */
  readonly #faults: Job[][] = [];
  readonly #others: Job[][] = [];
  /** The number of jobs of each kind so far. */
  readonly #ranks = new Map<string, number>();
  #taken = 0;

  add(job: Job): void {
    const rank = Math.min(maxRank, this.#ranks.get(job.kind) ?? 0);
    this.#ranks.set(job.kind, rank + 1);
    // Undisturbed runs keep their order in every shard, which decides what the others leave out.
    const priority = job.stage === 'orders' ? 0 : tierOf(job) * tierSize + priorityOf(job, rank);
    const buckets = job.stage === 'fault' ? this.#faults : this.#others;
    while (buckets.length <= priority) buckets.push([]);
    buckets[priority]?.push(job);
    this.size++;
  }

  take(): Job | undefined {
    if (this.size === 0) return undefined;
    this.size--;
    const [fault, other] = [firstIn(this.#faults), firstIn(this.#others)];
    const isTurn = ++this.#taken >= faultTurns.from && this.#taken % faultTurns.every === 0;
    const isSameTier = Math.floor(fault / tierSize) === Math.floor(other / tierSize);
    const takesFault = fault < other || (isTurn && isSameTier && fault < 2 * tierSize);
    return (takesFault ? this.#faults[fault] : this.#others[other])?.shift();
  }
}

function firstIn(buckets: readonly Job[][]): number {
  const priority = buckets.findIndex(({ length }) => length > 0);
  return priority < 0 ? Infinity : priority;
}

/**
 * The stages take turns, so that a long one does not hide the bugs of the next. A write that is held for long meets all
 * other work in one run, so those have many early turns.
 */
function priorityOf({ stage, plan, isPromising, isDuringStart }: Job, rank: number): number {
  if (isDuringStart) return stage === 'fault' ? 1 : 0;
  const last = plan.deviations.at(-1);
  if (stage === 'late message' && last?.kind === 'hold')
    return isPromising ? 1 + rank : 12 + 10 * rank;
  const isShort = last !== undefined && !('forMs' in last && last.forMs > shortOutageMs);
  if (stage === 'fault' && isShort && isPromising) return 2 + 20 * rank;
  return (stage === 'preemption' ? 8 : 15) + 20 * rank;
}
