// An operator counts pods in a cache that lags, and creates those that are missing. `--set expects=false` creates too many.
// The fix remembers what the cache must show first. A crash or a timeout loses that knowledge, so the operator then waits
// until the cache has caught up; `--set settleMs=0` does not.
import { defineDesign, service, sleep, worker } from 'counterpoint/designs';

const replicas = 2;

const cluster = service({
  state: { pods: 0, cached: 0 },
  operations: { createPod: (state) => ++state.pods, countCached: (state) => state.cached },
  readOnly: ['countCached'],
  timers: ({ pods, cached }) =>
    cached === pods
      ? []
      : [
          {
            name: `the cache sees pod ${cached + 1}`,
            afterMs: 300,
            fire: (state) => state.cached++,
          },
        ],
});

export const system = defineDesign({
  name: 'reconciler',
  parameters: { expects: true, settleMs: 2000 },
  services: { cluster },
  processes: ({ cluster }, { expects, settleMs }) => ({
    operator: worker(
      function* (_, memory) {
        if (memory.expected === null) yield* sleep(settleMs);
        memory.expected ??= 0;
        const seen = yield* cluster.countCached();
        if (seen < replicas && (seen >= memory.expected || !expects)) {
          memory.expected = null;
          memory.expected = yield* cluster.createPod();
        }
        yield* sleep(100);
      },
      { memory: { expected: null as number | null } },
    ),
  }),
  scope: { callsWithinMs: 200, startsWithinMs: 'any' },
  properties: ({ invariant, eventually }) => [
    invariant('no surplus pod', ({ cluster }) => cluster.pods <= replicas),
    invariant(
      'no false expectation',
      ({ operator, cluster }) => (operator.memory.expected ?? 0) <= cluster.pods,
    ),
    eventually('enough pods', ({ cluster }) => cluster.pods === replicas),
  ],
});
