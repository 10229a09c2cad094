// Two nodes run the same schedule, two seconds apart, and a lock lets only one of them send the report.
// `--set holdsForMs=0` frees the lock before the second node tries it. `--set restarts=true` runs a crashed job again.
import { defineDesign, job, service, sleep } from 'counterpoint/designs';

// A row with `locked_until`. Each timestamp is a timer: a lock lasts at most 14 minutes, and at least `holdsForMs`.
const lock = (holdsForMs: number) =>
  service({
    state: { isTaken: false, isReleased: false, isYoung: false },
    operations: {
      tryLock(state) {
        if (state.isTaken && (state.isYoung || !state.isReleased)) return false;
        Object.assign(state, { isTaken: true, isReleased: false, isYoung: holdsForMs > 0 });
        return true;
      },
      unlock(state) {
        state.isReleased = true;
      },
    },
    timers: ({ isTaken, isReleased, isYoung }) => [
      ...(isYoung ? [until('the minimum time passes', holdsForMs, { isYoung: false })] : []),
      ...(isTaken && !isReleased ? [until('the lock expires', 840_000, { isTaken: false })] : []),
    ],
  });

const until = (name: string, afterMs: number, change: object) => ({
  name,
  afterMs,
  fire: (state: object) => Object.assign(state, change),
});

const mail = service({ state: { sent: 0 }, operations: { send: (state) => void state.sent++ } });

export const system = defineDesign({
  name: 'cron',
  parameters: { holdsForMs: 300_000, restarts: false },
  services: ({ holdsForMs }) => ({ lock: lock(holdsForMs), mail }),
  processes({ lock, mail }, { restarts }) {
    function* report(skewMs: number) {
      yield* sleep(skewMs);
      if (!(yield* lock.tryLock())) return;
      yield* mail.send();
      yield* lock.unlock();
    }
    return {
      early: job(() => report(0), { restarts }),
      late: job(() => report(2000), { restarts }),
    };
  },
  // One tick of the schedule starts both.
  scope: { callsWithinMs: 500, startsWithinMs: 0, restartsWithinMs: 600_000 },
  properties: ({ invariant, reachable }) => [
    invariant('at most one report', ({ mail }) => mail.sent <= 1),
    reachable('a report is sent', ({ mail }) => mail.sent === 1),
  ],
});
