// Three servers do 25 s of work under a lease of 10 s. `--set fixed=false`: it expires, and two
// work at once. The fix renews it every 5 s, and stops the work if that fails.
import { constant } from 'counterpoint';
import { defineDesign, job, lease, race, sleep, withPolicies } from 'counterpoint/designs';
import { timeout } from 'counterpoint/patterns';

export const system = defineDesign({
  name: 'renewal',
  parameters: { fixed: true },
  services: { lock: lease({ ttlMs: 10_000 }) },
  processes({ lock }, { fixed }) {
    const acquire = withPolicies(lock.acquire, [timeout({ after: constant(120_000) })]);
    function* heartbeat(token: number) {
      while (true) {
        yield* sleep(5000);
        yield* lock.renew(token);
      }
    }
    const server = job(
      function* (_name, memory) {
        const token = yield* acquire();
        memory.isWorking = true;
        try {
          yield* fixed ? race([sleep(25_000), heartbeat(token)]) : sleep(25_000);
        } finally {
          memory.isWorking = false;
          yield* lock.release(token);
        }
      },
      { memory: { isWorking: false } },
    );
    return { a: server, b: server, c: server };
  },
  scope: { callsWithinMs: 200 },
  properties: ({ invariant, reachable }) => [
    invariant(
      'one works at a time',
      ({ a, b, c }) => [a, b, c].filter(({ memory }) => memory.isWorking).length <= 1,
    ),
    reachable('all complete', ({ a, b, c }) =>
      [a, b, c].every(({ status }) => status === 'completed'),
    ),
  ],
});
