/** Estimates the runs that the known jobs will take. A job with one deviation can add others, such as its releases. */
import type { Job } from './plan.ts';

export class Forecast {
  /** By stage: such jobs that wait and that are done, and the jobs that the latter have added. */
  readonly #stages = new Map<string, { waiting: number; done: number; added: number }>();
  #waiting = 0;

  get runs(): number {
    let runs = this.#waiting;
    for (const { waiting, done, added } of this.#stages.values())
      if (done > 0) runs += (waiting * added) / done;
    return runs;
  }

  enqueue(job: Job): void {
    this.#waiting++;
    const counts = this.#countsOf(job);
    if (counts !== undefined) counts.waiting++;
  }

  finish(job: Job, added: number): void {
    this.#waiting--;
    const counts = this.#countsOf(job);
    if (counts === undefined) return;
    counts.waiting--;
    counts.done++;
    counts.added += added;
  }

  #countsOf({ stage, plan }: Job) {
    if (stage === 'orders' || plan.deviations.length !== 1) return undefined;
    if (!this.#stages.has(stage)) this.#stages.set(stage, { waiting: 0, done: 0, added: 0 });
    return this.#stages.get(stage);
  }
}
