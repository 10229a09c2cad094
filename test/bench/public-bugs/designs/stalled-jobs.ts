// Two workers renew the locks of their jobs, and a sweep requeues jobs whose lock has expired.
// `--set fixed=false`: it acts on what it has read, although the job has been renewed or completed
// since. The fix checks again in the script that requeues. The durations are from issue 11 there.
import { block, defineDesign, race, service, sleep, worker } from 'counterpoint/designs';

interface Claim {
  id: number;
  owner: string;
}

const redis = service({
  state: [1, 2].map((id) => ({ id, status: 'waiting', owner: '', isExpired: false, beat: 0 })),
  operations: {
    claim(jobs, owner: string) {
      const job = jobs.find(({ status }) => status === 'waiting') ?? block();
      Object.assign(job, { status: 'active', owner, isExpired: false });
      return job.id;
    },
    renew(jobs, { id, owner }: Claim) {
      const job = jobs.find((each) => each.id === id && each.owner === owner);
      // A new name starts the timer again.
      if (job) Object.assign(job, { isExpired: false, beat: 1 - job.beat });
    },
    complete(jobs, id: number) {
      const job = jobs.find((each) => each.id === id);
      if (job) Object.assign(job, { status: 'completed', owner: '', isExpired: false });
    },
    stalled: (jobs) => jobs.filter(({ isExpired }) => isExpired).map(({ id }) => id),
    requeue(jobs, { id, checks }: { id: number; checks: boolean }) {
      const job = jobs.find((each) => each.id === id && (each.isExpired || !checks));
      if (job) Object.assign(job, { status: 'waiting', owner: '', isExpired: false });
    },
  },
  readOnly: ['stalled'],
  timers: (jobs) =>
    jobs
      .filter(({ status, isExpired }) => status === 'active' && !isExpired)
      .map(({ id, beat }) => ({
        name: `lock ${beat} of job ${id} expires`,
        afterMs: 1000,
        fire(state) {
          for (const job of state) if (job.id === id) job.isExpired = true;
        },
      })),
});

export const system = defineDesign({
  name: 'stalled-jobs',
  parameters: { fixed: true },
  services: { redis },
  processes({ redis }, { fixed }) {
    function* heartbeat(claim: Claim) {
      while (true) {
        yield* sleep(500);
        try {
          yield* redis.renew(claim);
        } catch {
          // The next beat tries again.
        }
      }
    }
    const work = worker(function* (owner) {
      const id = yield* redis.claim(owner);
      yield* race([sleep(3000), heartbeat({ id, owner })]);
      yield* redis.complete(id);
    });
    const sweep = worker(function* () {
      yield* sleep(200);
      for (const id of yield* redis.stalled()) yield* redis.requeue({ id, checks: fixed });
    });
    return { worker1: work, worker2: work, sweep };
  },
  scope: { callsWithinMs: 50, startsWithinMs: 'any' },
  properties: ({ transition, eventually }) => [
    transition('only a stalled job is requeued', (before, after) =>
      before.redis.every(
        ({ status, isExpired }, at) =>
          status === 'waiting' || isExpired || after.redis[at]?.status !== 'waiting',
      ),
    ),
    eventually('every job completes', ({ redis }) =>
      redis.every(({ status }) => status === 'completed'),
    ),
  ],
});
