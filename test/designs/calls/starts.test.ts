/** Later starts and slow restarts. The expected limits follow from the durations of each design. */
import { describe, expect, test, vi } from 'vitest';
import { excessOf } from '../../../src/designs/bounds/monitor.ts';
import type { Design } from '../../../src/designs/design.ts';
import {
  block,
  database,
  defineDesign,
  job,
  service,
  sleep,
  worker,
  workflow,
} from '../../../src/designs/index.ts';
import { designOf } from '../../../src/designs/origin.ts';
import { fuzz } from '../../../src/fuzzing/index.ts';
import {
  type AnySystem,
  constant,
  instantiate,
  type RunFile,
  replay,
  run,
  verify,
} from '../../../src/index.ts';
import { matchers } from '../../../src/vitest/matchers.ts';
import { full } from '../../sizes.ts';

type Scope = Partial<Design['scope']>;

const timed = { callsWithinMs: 100, timeouts: 0, crashes: 0 };
const checked = (system: AnySystem, scope: Record<string, number | string> = {}) =>
  verify(system, { scope }).result;
const violatedIn = (system: AnySystem, file: unknown) => replay(system, file as RunFile).violated;

const order = service({
  state: { isPaid: false, isCancelled: false },
  operations: {
    pay(state) {
      state.isPaid ||= !state.isCancelled;
    },
    isOpen: ({ isPaid }) => !isPaid,
    cancel(state) {
      state.isCancelled = true;
    },
  },
});

/** A payment between the two calls of the sweeper is cancelled. */
const sweeper = (scope: Scope, options = {}) =>
  defineDesign({
    name: 'sweeper',
    services: { order },
    scope,
    processes: ({ order }) => ({
      pay: job(() => order.pay(), options),
      sweeper: worker(function* () {
        yield* sleep(60_000);
        if (yield* order.isOpen()) yield* order.cancel();
      }, options),
    }),
    properties: ({ invariant }) => [
      invariant('kept', ({ order }) => !(order.isPaid && order.isCancelled)),
    ],
  });

describe.for([
  ['their own nodes', {}],
  ['nodes with memory', { memory: {} }],
  ['one node', { node: 'app' }],
] as const)('a job and a worker on %s', ([, options]) => {
  const system = sweeper(timed, options);

  test('meet exactly if the bound on starts lets them', () => {
    expect(checked(system, { startsWithinMs: 59_899 }).verdict).toBe('holds');
    for (const startsWithinMs of [59_900, 'any'])
      expect(
        violatedIn(system, checked(system, { startsWithinMs }).properties[0]?.counterexample),
      ).toEqual(['kept']);
  });

  test('show their race after a holds, unless a common start is declared', () => {
    const { verdict, calls } = checked(system);
    expect(verdict).toBe('holds');
    expect(violatedIn(system, calls?.violatedWithLaterStarts?.counterexample)).toEqual(['kept']);
    expect(checked(system, { startsWithinMs: 0 }).calls).not.toHaveProperty(
      'violatedWithLaterStarts',
    );
  });

  test('need no stall without durations', () => {
    const declared = sweeper({ ...timed, startsWithinMs: 'any' }, options);
    const {
      properties: [found],
      remarks,
    } = checked(declared, { callsWithinMs: 'any' });
    expect(violatedIn(declared, found?.counterexample)).toEqual(['kept']);
    expect([remarks, found?.calls?.stall, found?.foundWithin]).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });

  test('leave the bounds in a run that starts too late or restarts too soon', () => {
    const parameters = { 'start.withinMs': 'any', 'start.pay.atMs': 500, 'start.sweeper.atMs': 0 };
    const instance = instantiate(system, parameters);
    const faults = [
      { fault: 'crash', node: instance.nodes[0]?.id as string, atMs: 900, forMs: 50 },
    ] as const;
    const { trace } = run(system as AnySystem, {
      seed: 1,
      parameters,
      faults,
      horizonMs: 1000,
      trace: true,
    });
    const parts = (designOf(system) as Design).build(instance.parameters);
    const excess = (startsWithinMs: number, restartsAfterMs: number) => {
      const durations = {
        ...timed,
        restartsWithinMs: 100,
        pauses: 0,
        startsWithinMs,
        restartsAfterMs,
      };
      return excessOf(instance, parts, { timeouts: 0, crashes: 1, durations }, trace);
    };
    expect(excess(500, 50)).toBeUndefined();
    expect(excess(499, 50)).toMatch(/longer than declared/);
    expect(excess(500, 51)).toMatch(/less than restartsAfterMs/);
  });
});

test('an unfinished check shows the race too', () => {
  const counter = service({
    state: { count: 0 },
    operations: { add: (state) => void state.count++ },
  });
  const system = defineDesign({
    name: 'endless',
    services: { counter },
    scope: timed,
    processes: ({ counter }) => ({
      nap: job(() => sleep(1)),
      tick: worker(function* () {
        yield* sleep(1000);
        yield* counter.add();
      }),
    }),
    properties: ({ invariant }) => [
      invariant('first', ({ nap, counter }) => nap.status !== 'running' || counter.count === 0),
    ],
  });
  const { verdict, calls } = verify(system, { maxStates: 200 }).result;
  expect([verdict, calls?.violatedWithLaterStarts?.name]).toEqual(['unknown', 'first']);
});

test('toHold passes with a warning that has the race and both declarations', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const { pass } = matchers.toHold.call({}, sweeper(timed));
  const text = warn.mock.calls.join().replaceAll(/\s+/g, ' ');
  warn.mockRestore();
  expect(pass).toBe(true);
  expect(text).toMatch(
    /pay: starts.*startsWithinMs: 0.*startsWithinMs: 'any'.*Verdict holds only if all start together/,
  );
});

full.test(
  'fuzz aims a start at the period of a worker, within the bound',
  { timeout: 120_000 },
  () => {
    const verdictWith = (startsWithinMs: number | 'any') =>
      fuzz(sweeper({ ...timed, startsWithinMs }), { seed: 1, runs: 100, strategies: ['nemesis'] })
        .verdict;
    expect([verdictWith('any'), verdictWith(30_000)]).toEqual(['violated', 'holds']);
  },
);

test.for([{}, { memory: {} }])(
  'the deadline of a job with %j runs from its own start',
  (options) => {
    const within = (ms: number): AnySystem =>
      defineDesign({
        name: 'deadline',
        services: {},
        scope: { ...timed, startsWithinMs: 'any' },
        processes: () => ({ nap: job(() => sleep(1000), options) }),
        properties: ({ endsWithin }) => [endsWithin('in time', 'nap', ms)],
      });
    expect(checked(within(1100)).verdict).toBe('holds');
    expect(violatedIn(within(999), checked(within(999)).properties[0]?.counterexample)).toEqual([
      'in time',
    ]);
    const late = { seed: 1, parameters: { 'start.nap.atMs': 5000 } };
    expect([1100, 900].map((ms) => run(within(ms), late).verdict)).toEqual(['holds', 'violated']);
  },
);

test.for([{}, { memory: {} }])(
  'no deadline runs before a worker with %j has started',
  (options) => {
    const within = (withinMs: number): AnySystem =>
      defineDesign({
        name: 'poller',
        services: { order },
        scope: { ...timed, startsWithinMs: 'any' },
        processes: ({ order }) => ({
          pay: job(() => order.pay()),
          poll: worker(function* () {
            yield* sleep(1000);
            yield* order.cancel();
          }, options),
        }),
        properties: ({ leadsTo }) => [
          leadsTo(
            'soon',
            ({ order }) => order.isPaid,
            ({ order }) => order.isCancelled,
            { withinMs },
          ),
        ],
      });
    expect(checked(within(1100)).verdict).toBe('holds');
    expect(checked(within(1100), { startsWithinMs: 1 }).verdict).toBe('violated');
    expect(violatedIn(within(1099), checked(within(1099)).properties[0]?.counterexample)).toEqual([
      'soon',
    ]);
    const late = { seed: 1, parameters: { 'start.poll.atMs': 5000 } };
    expect([1100, 900].map((ms) => run(within(ms), late).verdict)).toEqual(['holds', 'violated']);
  },
);

test('a crash spares a job that has yet to start, and does not extend its bound', () => {
  const system = defineDesign({
    name: 'spared',
    services: { order },
    scope: { ...timed, crashes: 1, restartsAfterMs: 1000 },
    processes({ order }) {
      const once = { node: 'app', restarts: false };
      return { first: job(() => sleep(1), once), second: job(() => order.pay(), once) };
    },
    properties: ({ transition }) => [
      transition(
        'paid before the crash',
        (before, after) =>
          before.first.status !== 'failed' || before.order.isPaid === after.order.isPaid,
      ),
    ],
  });
  expect(
    [999, 1000, 'any'].map((startsWithinMs) => checked(system, { startsWithinMs }).verdict),
  ).toEqual(['holds', 'violated', 'violated']);
});

test('a workflow that waits forever after a later start is found', () => {
  const door = service({
    state: { isOpen: true },
    operations: {
      close(state) {
        state.isOpen = false;
      },
      pass: ({ isOpen }) => void (isOpen || block()),
    },
  });
  const guard = service({
    state: { isUp: false },
    operations: {
      open(state) {
        state.isUp = true;
      },
      look: ({ isUp }) => isUp,
    },
  });
  const system = defineDesign({
    name: 'door',
    services: { door, guard },
    scope: timed,
    processes: ({ door, guard }) => ({
      early: job(() => guard.open()),
      late: job(function* () {
        yield* sleep(1000);
        if (!(yield* guard.look())) yield* door.close();
      }),
      visit: workflow(['a'], () => door.pass()),
    }),
    properties: ({ reachable }) => [reachable('up', ({ guard }) => guard.isUp)],
  });
  expect(checked(system).calls?.violatedWithLaterStarts?.name).toBe('stuck');
});

describe.for(['job', 'workflow'] as const)('a request from before the crash of a %s', (kind) => {
  const overtaken = (waits: boolean) =>
    defineDesign({
      name: 'overtaken',
      scope: { ...timed, crashes: 1, startsWithinMs: 'any' },
      services: {
        row: service({
          state: { exists: false },
          operations: {
            insert(state) {
              if (waits && state.exists) block();
              state.exists = true;
            },
            remove(state) {
              state.exists = false;
            },
          },
        }),
      },
      processes({ row }) {
        function* body() {
          yield* row.insert();
          yield* row.remove();
        }
        return { main: kind === 'job' ? job(body) : workflow(['a'], body) };
      },
      properties: ({ invariant }) => [
        invariant(
          'removed',
          ({ main, row }) => [main].flat()[0]?.status !== 'completed' || !row.exists,
        ),
      ],
    });

  test('is named with the declaration that excludes it', () => {
    const system = overtaken(false);
    const { properties, remarks = [] } = checked(system);
    expect(properties[0]?.calls?.quickRestart).toMatchObject({
      request: 'row.insert()',
      laterCalls: 2,
    });
    expect(remarks[0]?.message).toContain('must restart within 100 ms');
    expect(checked(system, remarks[0]?.scope).verdict).toBe('holds');
    expect(checked(system, { restartsAfterMs: 101 }).verdict).toBe('holds');
  });

  test('is replayed with the declared downtime', () => {
    const file = checked(overtaken(false), { restartsAfterMs: 50 }).properties[0]
      ?.counterexample as RunFile;
    const timeOf = (type: string) =>
      file.decisions.find(({ decision }) => decision.type === type)?.atUs as number;
    expect(timeOf('restart') - timeOf('crash')).toBe(50_000);
  });

  test('gets no such advice if it waits at its service', () => {
    const { verdict, remarks } = checked(overtaken(true));
    expect([verdict, remarks]).toEqual(['violated', undefined]);
  });
});

test.for([
  [{ startsWithinMs: 500 }, /add callsWithinMs/],
  [{ ...timed, startsWithinMs: 'soon' }, /is "soon"; it must be "any" or a whole number/],
  [{ ...timed, restartsAfterMs: 9, restartsWithinMs: 8 }, /restartsWithinMs is only 8/],
] as const)('the scope %j is rejected', ([scope, message]) => {
  expect(() => sweeper(scope as Scope)).toThrow(message);
  expect(() => checked(sweeper({}), scope)).toThrow(message);
});

describe('deduplication in the memory of a node', () => {
  const deduplication = (scope: Scope): AnySystem =>
    defineDesign({
      name: 'deduplication',
      scope,
      services: {
        bank: service({
          state: { charges: 0 },
          operations: { charge: (state) => void state.charges++ },
        }),
      },
      processes({ bank }) {
        const request = job(
          function* (_, memory) {
            if (memory.isSeen) return;
            memory.isSeen = true;
            yield* bank.charge();
          },
          { node: 'app', memory: { isSeen: false }, restarts: false },
        );
        return { first: request, second: request };
      },
      properties: ({ invariant }) => [invariant('once', ({ bank }) => bank.charges <= 1)],
    });

  const system = deduplication({});

  test('holds only if all start together, unless that is declared', () => {
    const { verdict, calls } = checked(system);
    expect(verdict).toBe('holds');
    expect(violatedIn(system, calls?.violatedWithLaterStarts?.counterexample)).toEqual(['once']);
    const declared = checked(system, { startsWithinMs: 0 });
    expect([declared.verdict, declared.remarks]).toEqual(['holds', undefined]);
  });

  test.for([{ startsWithinMs: 'any' }, { callsWithinMs: 100, startsWithinMs: 'any' }])(
    'fails for a request after a crash, with %j',
    (scope) => {
      const bounds = scope as Record<string, number | string>;
      expect(violatedIn(system, checked(system, bounds).properties[0]?.counterexample)).toEqual([
        'once',
      ]);
      expect(checked(system, { ...bounds, crashes: 0 }).verdict).toBe('holds');
    },
  );

  full.test.for([true, false])('fails if the design declares it, with reduce=%s', (reduce) => {
    const free = deduplication({ startsWithinMs: 'any' });
    const { properties } = verify(free, { reduce }).result;
    expect(violatedIn(free, properties[0]?.counterexample)).toEqual(['once']);
  });
});

describe('the resend of a request that is under way', () => {
  /** The insert waits until the row is unlocked. */
  const resent = (resendMs: number, lockedMs = 0): AnySystem =>
    defineDesign({
      name: 'resent',
      resendAfter: constant(resendMs),
      scope: { ...timed, timeouts: 1 },
      services: {
        row: service({
          state: { exists: false, isLocked: lockedMs > 0 },
          operations: {
            insert(state) {
              if (state.isLocked) block();
              state.exists = true;
            },
            remove(state) {
              state.exists = false;
            },
          },
          timers: ({ isLocked }) =>
            isLocked
              ? [
                  {
                    name: 'is unlocked',
                    afterMs: lockedMs,
                    fire(state) {
                      state.isLocked = false;
                    },
                  },
                ]
              : [],
        }),
      },
      processes: ({ row }) => ({
        main: workflow(['a'], function* () {
          yield* row.insert();
          yield* row.remove();
        }),
      }),
      properties: ({ invariant }) => [
        invariant('removed', ({ main, row }) => main[0]?.status !== 'completed' || !row.exists),
      ],
    });

  test('is named with the declaration that excludes it', () => {
    expect(checked(resent(100)).remarks?.[0]?.message).toMatch(
      /resend row.insert\(\) within 100 ms.*resendAfter: constant\(200\)/,
    );
    expect(checked(resent(101)).verdict).toBe('holds');
  });

  test('still comes if the request waits long enough, or in a pause', () => {
    expect([399, 400].map((ms) => checked(resent(500, ms)).verdict)).toEqual(['holds', 'violated']);
    expect(checked(resent(500), { pauses: 1 }).verdict).toBe('violated');
  });
});

test('the advice on a stall also excludes the longer paths to the same timeout', () => {
  const system = defineDesign({
    name: 'statements',
    services: { db: database<{ rows: { id: number } }>({ rows: {} }) },
    scope: { crashes: 0, timeouts: 0 },
    processes: ({ db }) => ({
      main: job(() =>
        db.transaction(function* (tx) {
          for (const id of [1, 2, 3, 4, 5]) yield* tx.insert('rows', { id });
        }),
      ),
    }),
    properties: ({ invariant }) => [invariant('commits', ({ main }) => main.status !== 'failed')],
  });
  const [note] = checked(system).remarks ?? [];
  expect(note?.message).toContain('the transaction of main times out');
  const scope: Readonly<Record<string, number>> | undefined = note?.scope;
  expect([
    note?.startsWithinMs,
    checked(system, { ...scope, startsWithinMs: 'any' }).verdict,
  ]).toEqual(['any', 'holds']);
});

test('a holds says if the search of later starts was not conclusive', () => {
  const system = defineDesign({
    name: 'naps',
    services: {},
    scope: timed,
    processes: () =>
      Object.fromEntries([1, 2, 3, 4].map((at) => [`nap${at}`, job(() => sleep(1000 * at))])),
    properties: ({ eventually }) => [
      eventually('ends', ({ nap4 }) => nap4?.status === 'completed'),
    ],
  });
  const { verdict, remarks } = verify(system, { maxStates: 50 }).result;
  expect([verdict, remarks?.[0]?.message]).toEqual([
    'holds',
    expect.stringContaining('not conclusive'),
  ]);
  expect(checked(system).remarks).toBeUndefined();
});
