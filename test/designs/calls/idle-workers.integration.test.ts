/** Workers that only sleep neither hide a livelock from the runs after a proof, nor cost its fix the proof. */
import { describe, expect, test } from 'vitest';
import {
  defineDesign,
  job,
  reject,
  type Steps,
  service,
  sleep,
  withPolicies,
  worker,
} from '../../../src/designs/index.ts';
import { constant, verify } from '../../../src/index.ts';
import { retry, timeout } from '../../../src/patterns/index.ts';
import { deep } from '../../sizes.ts';

const [hour, day] = [3_600_000, 86_400_000];
const limit = timeout({ after: constant(100) });

/** All but `untimed` succeed only if the work takes less than 100 ms. */
type Calls = Record<'untimed' | 'once' | 'forever' | 'leased', () => Steps<unknown>>;
type Body = (calls: Calls) => Steps<unknown>;

const lease = service({
  state: { isHeld: false, isDone: false },
  operations: {
    take: (state) => void Object.assign(state, { isHeld: true }),
    commit: (state) => state.isHeld || reject('expired'),
    finish: (state) => void Object.assign(state, { isDone: true }),
  },
  timers: ({ isHeld }) =>
    isHeld
      ? [
          {
            name: 'expiry',
            afterMs: 100,
            fire: (state) => void Object.assign(state, { isHeld: false }),
          },
        ]
      : [],
});

function verdictOf(body: Body, workMs: number, periodsMs: readonly number[]) {
  const system = defineDesign({
    name: 'idle-workers',
    scope: { crashes: 0 },
    services: {
      lease,
      api: service({ operations: { get: () => 1 }, time: () => constant(workMs) }),
    },
    processes({ api, lease }) {
      const calls: Calls = {
        untimed: api.get,
        once: withPolicies(api.get, [limit]),
        forever: withPolicies(api.get, [retry({ attempts: null }), limit]),
        *leased() {
          yield* lease.take();
          yield* sleep(workMs);
          yield* lease.commit();
        },
      };
      const finish = withPolicies(lease.finish, [retry({ attempts: null }), limit]);
      const workers = periodsMs.map((ms) => [`every${ms}`, worker(() => sleep(ms))]);
      const main = (body === bodies.dailyLease ? worker : job)(function* () {
        yield* body(calls);
        yield* finish();
      });
      return { main, ...Object.fromEntries(workers) };
    },
    properties: ({ eventually }) => [eventually('done', ({ lease }) => lease.isDone)],
  });
  return verify(system).verdict;
}

function* retrying(pauseMs: number, calls: readonly (() => Steps<unknown>)[], attempts = Infinity) {
  for (let left = attempts; left > 0; left--)
    try {
      for (const call of calls) yield* call();
      return;
    } catch {
      yield* sleep(pauseMs);
    }
}

const bodies = {
  policy: ({ forever }) => forever(),
  hourly: ({ once }) => retrying(hour, [once]),
  alternating: ({ untimed, once }) => retrying(1000, [untimed, once]),
  *dailyLease({ leased }) {
    yield* sleep(day);
    yield* leased();
  },
} satisfies Record<string, Body>;

describe.each([
  ['policy', [day]],
  ['hourly', [1000]],
  ['alternating', [2 * day]],
  ['dailyLease', [100]],
] as const)('the retries of %s', (name, periodsMs) => {
  const expectOnlyFixHolds = (periods: readonly number[]) => {
    expect(verdictOf(bodies[name], 150, periods)).not.toBe('holds');
    expect(verdictOf(bodies[name], 50, periods)).toBe('holds');
  };

  test('are stuck if the work is too slow', () => {
    expect(verdictOf(bodies[name], 150, [])).toBe('violated');
  });

  test('hold beside a worker only if it is not', () => expectOnlyFixHolds(periodsMs));

  deep.test('do so beside three workers too', () => expectOnlyFixHolds([100, 60_000, 7 * day]));
});

test('a job that gives up on a slow call ends', () => {
  expect(verdictOf(({ once }) => retrying(day, [once], 6), 150, [1000])).toBe('holds');
});
