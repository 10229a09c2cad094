// Three requests of one process queue for a lock in its memory. `--set fixed=false`: a timer frees
// the lock while its holder still works. The fix has no timer. The report gives no durations, only
// that the work takes longer than the timer.
import { block, defineDesign, job, service, sleep } from 'counterpoint/designs';

const mutex = (expires: boolean) =>
  service({
    state: { line: [] as string[] },
    operations: {
      join: ({ line }, name: string) => void line.push(name),
      awaitTurn({ line }, name: string) {
        if (line.indexOf(name) > 0) block();
      },
      release(state, name: string) {
        state.line = state.line.filter((each) => each !== name);
      },
    },
    readOnly: ['awaitTurn'],
    timers: ({ line: [holder] }) =>
      expires && holder
        ? [{ name: `${holder} loses the lock`, afterMs: 100, fire: ({ line }) => line.shift() }]
        : [],
  });

export const system = defineDesign({
  name: 'local-lock',
  parameters: { fixed: true },
  services: ({ fixed }) => ({ lock: mutex(!fixed) }),
  processes({ lock }) {
    const request = job(
      function* (name, memory) {
        try {
          yield* lock.join(name);
          yield* lock.awaitTurn(name);
          memory.working++;
          yield* sleep(200);
          memory.working--;
        } finally {
          yield* lock.release(name);
        }
      },
      { node: 'api', memory: { working: 0 }, restarts: false },
    );
    return { a: request, b: request, c: request };
  },
  scope: { callsWithinMs: 10, startsWithinMs: 'any' },
  properties: ({ invariant, reachable }) => [
    invariant('one works at a time', ({ a }) => a.memory.working <= 1),
    reachable('all complete', ({ a, b, c }) =>
      [a, b, c].every(({ status }) => status === 'completed'),
    ),
  ],
});
