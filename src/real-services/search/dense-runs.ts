/**
 * Long jumps miss work that counts polls or waits for a particular minute. So a few runs are
 * repeated with a poll in every minute: an undisturbed one, and then one for each other set of writes.
 */
import { type Pace, withCleanUps } from '../judge/pace.ts';
import { keysOfWork } from './names.ts';
import { behaviourOf } from './orders.ts';
import type { Job, Proposal, Rules, Step } from './plan.ts';
import type { PlannedRun } from './runner.ts';

export const maxDenseRuns = 8;

/** Undefined if the run has skipped no poll, or has converged. */
export function denseRunOf(job: Job, run: PlannedRun, { roles }: Rules): Proposal | undefined {
  const { plan, points } = run;
  const { pace, writeDigest } = run.outlook;
  const isUndisturbed = job.stage === 'orders';
  const hasConverged = writeDigest !== undefined && writeDigest === pace.writeDigest;
  if (!points.at(-1)?.followsJump || (hasConverged && !isUndisturbed)) return undefined;
  if (plan.pause?.idleFromMs !== undefined) return undefined;
  const losesMemory = plan.deviations.some(({ kind, at }) => {
    const { from, to } = (points[at] ?? {}) as Step;
    if (kind === 'kill sender') return roles[from] === 'program';
    return kind === 'terminate' || (kind === 'kill receiver' && roles[to] === 'program');
  });
  const denseFromMs = plan.deviations.at(-1)?.atMs ?? 0;
  return {
    key: `${writeDigest ?? behaviourOf(run)} ${losesMemory}`,
    job: {
      stage: job.stage,
      plan: { ...plan, pace: { ...pace, denseFromMs } },
      kind: '',
      isPromising: false,
      ...(isUndisturbed && {
        knownWork: [...new Set(points.flatMap((_, at) => keysOfWork(points, at)))],
      }),
    },
  };
}

/** The indices of the points of each burst that has some work for the first time. */
export function pointsOfNewWork({ points }: PlannedRun, known: readonly string[]): Set<number> {
  const [seen, found] = [new Set(known), new Set<number>()];
  let [start, size] = [0, seen.size];
  for (const [at, { kind }] of points.entries()) {
    for (const work of keysOfWork(points, at)) seen.add(work);
    if (kind !== 'quiescent') continue;
    while (seen.size > size && start < at) found.add(start++);
    [start, size] = [at + 1, seen.size];
  }
  return found;
}

export class DenseRuns {
  /** That of the first dense run. It knows the clean-ups that only dense runs reach. */
  baseline: Pace | undefined;
  readonly #limit: number;
  readonly #keys = new Set<string>();
  readonly #waiting: Job[] = [];

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Undisturbed runs come first, and get at most half of the places. */
  propose({ key, job }: Proposal): void {
    const limit = job.stage === 'orders' ? this.#limit / 2 : this.#limit;
    if (this.#keys.size >= limit || this.#keys.has(key)) return;
    this.#keys.add(key);
    this.#waiting.push(job);
  }

  /** The next jobs, once all others are done. */
  take(): Job[] {
    const { baseline } = this;
    if (baseline === undefined) return this.#waiting.splice(0, 1);
    return this.#waiting.splice(0).map((job) => ({
      ...job,
      plan: { ...job.plan, pace: withCleanUps(job.plan.pace as Pace, baseline) },
    }));
  }
}
