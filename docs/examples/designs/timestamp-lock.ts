// A lock in a row: `UPDATE locks SET locked_until = now() + ttl WHERE locked_until < now()`. A design reads no clock, so
// the timestamp becomes a flag, and a timer that clears it. `--set ttlMs=1000` lets the lock expire during the job,
// and so does `--scope pauses=1`.
import { defineDesign, job, service, sleep } from 'counterpoint/designs';

const locks = (ttlMs: number) =>
  service({
    state: { isLocked: false },
    operations: {
      tryLock(row) {
        if (row.isLocked) return false; // locked_until >= now()
        row.isLocked = true; // locked_until = now() + ttl
        return true;
      },
      unlock(row) {
        row.isLocked = false; // locked_until = now()
      },
    },
    timers: ({ isLocked }) =>
      isLocked
        ? [{ name: 'locked_until passes', afterMs: ttlMs, fire: (row) => (row.isLocked = false) }]
        : [],
  });

const account = service({
  state: { balance: 0, deposits: 0 },
  operations: {
    read: ({ balance }) => balance,
    write(state, balance: number) {
      state.balance = balance;
      state.deposits++;
    },
  },
  readOnly: ['read'],
});

export const system = defineDesign({
  name: 'timestamp-lock',
  parameters: { ttlMs: 60_000 },
  services: ({ ttlMs }) => ({ locks: locks(ttlMs), account }),
  processes({ locks, account }) {
    const depositAfter = (ms: number) =>
      job(function* () {
        yield* sleep(ms);
        if (!(yield* locks.tryLock())) return;
        const balance = yield* account.read();
        yield* sleep(2000); // the work
        yield* account.write(balance + 1);
        yield* locks.unlock();
      });
    return { first: depositAfter(100), second: depositAfter(1500) };
  },
  scope: { callsWithinMs: 500, startsWithinMs: 'any', timeouts: 1 },
  properties: ({ invariant }) => [
    invariant('no lost deposit', ({ account }) => account.balance === account.deposits),
  ],
});
