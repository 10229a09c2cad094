/** A run is stuck only on evidence: its fair continuation makes no progress. */
import {
  type AnySystem,
  check,
  constant,
  defineProcess,
  defineSystem,
  exponential,
  type Process,
  replay,
  run,
  runFileOf,
  send,
  type View,
} from 'counterpoint';
import { describe, expect, test } from 'vitest';
import { type AnyStateMachine, assign, createMachine, emit, raise, setup } from 'xstate';
import { simulate } from '../../src/simulator/run.ts';

type Extras = Partial<Pick<Process, 'choices' | 'clock' | 'delays'>>;
type Counter = { readonly context: { readonly count: number } };

const isDone = ({ all }: View): boolean => all[0]?.in('done') === true;
const count = assign({ count: ({ context }: Counter) => context.count + 1 }) as never;

/** A system that has settled when its first process is in `done`. */
function systemOf(machine: AnyStateMachine, options = {}, extras: Extras = {}): AnySystem {
  const server = createMachine({
    id: 'server',
    on: { ASK: { actions: emit(send('worker', { type: 'BUSY' })) } },
  });
  return defineSystem({
    name: 'work',
    nodes: () => ({
      worker: defineProcess({ machine, ...extras }),
      server: defineProcess({ machine: server }),
    }),
    network: { loss: true },
    settled: isDone as never,
    ...options,
  });
}

const working = (state: object, delays = {}): AnyStateMachine =>
  setup({ delays }).createMachine({
    id: 'worker',
    context: { count: 0 },
    initial: 'working',
    states: { working: state, done: {} },
  } as never) as never;

const again = { target: 'working', reenter: true };
const ask = emit(send('server', { type: 'ASK' }));
const batchOf = (items: number, delay: number | string = 100, delays = {}) =>
  working(
    {
      always: { guard: ({ context }: Counter) => context.count === items, target: 'done' },
      after: { [delay]: { ...again, actions: count } },
    },
    delays,
  );
const retrying = (actions: unknown[] = []) =>
  working({ entry: ask, on: { OK: 'done' }, after: { 200: { ...again, actions } } });

describe('work that outlasts the horizon', () => {
  const deadline = working({
    entry: raise({ type: 'EXPIRE' }, { delay: 86_400_000 }),
    on: { EXPIRE: 'done' },
  });
  const backoff = { backoff: ({ context }: Counter) => 100 * 2 ** context.count };
  const polling = working({
    after: {
      100: [
        { guard: ({ event }: { event: { now: number } }) => event.now > 60_000, target: 'done' },
        again,
      ],
    },
  });
  const rareChoice: Extras = {
    choices: [
      { event: { type: 'FAIL' }, weight: 9999, after: constant(100) },
      { event: { type: 'OK' }, weight: 1, after: constant(100) },
    ],
  };
  const race = working({ after: { slow: 'done', 1000: again } }, { slow: 0 });

  test.each([
    ['a delayed raise', systemOf(deadline)],
    ['an exponential backoff', systemOf(batchOf(20, 'backoff', backoff))],
    ['a long batch', systemOf(batchOf(3000))],
    ['a process that polls its clock', systemOf(polling, {}, { clock: true })],
    ['a rare choice', systemOf(working({ on: { FAIL: again, OK: 'done' } }), {}, rareChoice)],
    ['a race that is rarely won', systemOf(race, {}, { delays: { slow: exponential(300_000) } })],
  ])('is not stuck: %s', (_, system) => {
    expect(run(system, { seed: 1 })).toMatchObject({
      outcome: 'recovered',
      continuation: { end: 'finished' },
    });
  });

  test('changes nothing that the run has recorded, and its file replays alike', () => {
    const system = systemOf(
      working({
        entry: ask,
        always: { guard: ({ context }: Counter) => context.count === 200, target: 'done' },
        after: { 100: { ...again, actions: count } },
      }),
    );
    const times: number[] = [];
    const listener = { effect: (_: unknown, __: unknown, atUs: number) => times.push(atUs) };
    const continued = run(system, { seed: 1, trace: true, listener });
    const stopped = simulate(system, { seed: 1, trace: true }, false);
    expect([continued.outcome, stopped.outcome]).toEqual(['recovered', 'unknown']);
    for (const field of ['digest', 'stateDigest', 'metrics', 'trace', 'virtualMs'] as const)
      expect(continued[field]).toEqual(stopped[field]);
    expect(Math.max(...times)).toBeLessThanOrEqual(10_000_000);
    expect(replay(system, runFileOf(continued)).ending?.outcome).toBe('recovered');
  });

  test('is unknown if a property fails only afterwards, with the horizon that shows it', () => {
    const system = systemOf(batchOf(200), {
      properties: [
        {
          kind: 'invariant',
          name: 'few',
          holds: ({ all }: { all: Counter[] }) => (all[0] as Counter).context.count < 150,
        },
      ],
    });
    const { verdict, continuation } = run(system, { seed: 1 });
    expect([verdict, continuation?.end]).toEqual(['unknown', 'failure']);
    expect(run(system, { seed: 1, horizonMs: continuation?.untilMs ?? 1 }).verdict).toBe(
      'violated',
    );
  });
});

describe('a client that is never served', () => {
  test('is stuck, and the result says what waits for what', () => {
    expect(run(systemOf(retrying()), { seed: 1 })).toMatchObject({
      verdict: 'violated',
      outcome: 'stuck',
      reason: 'worker waits in working for OK (timer: 200 ms; it keeps sending ASK to server)',
      waits: [{ process: 'worker', events: ['OK'], resends: [{ message: 'ASK', to: 'server' }] }],
    });
  });

  test('is unknown if it counts its attempts, unless the system declares its progress', () => {
    const outcomeOf = (options: object) => {
      const { verdict, continuation } = run(systemOf(retrying([count]), options), { seed: 1 });
      return [verdict, continuation?.end];
    };
    expect(outcomeOf({})).toEqual(['unknown', 'budget']);
    expect(outcomeOf({ progress: () => null })).toEqual(['violated', 'livelock']);
  });

  test('is stuck although a slow timer makes ten rounds longer than the budget', () => {
    const withSlowTimer = working({
      initial: 'asking',
      states: { asking: { entry: ask, after: { 200: { target: 'asking', reenter: true } } } },
      after: { 280000: { ...again, actions: count } },
    });
    const { verdict, continuation } = run(systemOf(withSlowTimer, { progress: () => null }), {
      seed: 1,
    });
    expect([verdict, continuation?.end]).toEqual(['violated', 'livelock']);
    expect(continuation?.steps).toBeGreaterThan(50_000);
  });

  test('is unknown while messages are still being lost', () => {
    const system = systemOf(retrying([count]), { progress: () => null });
    const faults = [{ fault: 'loss', probability: 1 }] as const;
    expect(run(system, { seed: 1, faults })).toMatchObject({
      verdict: 'unknown',
      continuation: { end: 'faults' },
    });
  });
});

describe('temporal properties of a system that never stops', () => {
  const periodic = createMachine({
    id: 'worker',
    initial: 'working',
    states: {
      working: { after: { 300: 'done' } },
      done: { after: { 700: 'working' } },
      never: {},
    },
  });
  const isIn = (state: string) => (view: View) => view.all[0]?.in(state) === true;
  const system = defineSystem({
    name: 'periodic',
    nodes: () => ({ worker: defineProcess({ machine: periodic }) }),
    properties: ({ eventually, eventuallyAlways, infinitelyOften, leadsTo }) =>
      ['working', 'done', 'never'].flatMap((state) => [
        eventually(`eventually ${state}`, isIn(state) as never),
        leadsTo(`leads to ${state}`, isIn('working') as never, isIn(state) as never),
        infinitelyOften(`often ${state}`, isIn(state) as never),
        eventuallyAlways(`finally ${state}`, isIn(state) as never),
        eventuallyAlways(`finally not ${state}`, (view) => !isIn(state)(view as never)),
      ]),
  });
  const verdictsOf = ({
    properties,
  }: {
    properties: readonly { name: string; verdict: string }[];
  }) => properties.map(({ name, verdict }) => [name, verdict]);

  test.each([10_000, 10_500])(
    'get the verdicts of a check, with a horizon of %i ms',
    (horizonMs) => {
      expect(verdictsOf(run(system, { seed: 1, horizonMs }))).toEqual(
        verdictsOf(check(system, { stopAtViolation: false })),
      );
    },
  );
});

describe('a context that is changed in place', () => {
  type Account = { context: { balances: number[] } };
  /** The overdraft of step `at` happens in place, and returns the same list. The next step repairs it. */
  const accountOf = (at: number, steps: number) => {
    const step = assign({
      balances: ({ context: { balances } }: Account) => {
        const [last = 0] = balances;
        if (last !== at) return [Math.abs(last) + 1];
        balances[0] = -last;
        return balances;
      },
    });
    const machine = createMachine({
      id: 'account',
      context: () => ({ balances: [0] }),
      on: { STEP: { actions: step as never } },
    });
    const operations = Array.from({ length: steps }, () => ({ type: 'STEP' }));
    return defineSystem({
      name: 'account',
      nodes: () => ({ account: defineProcess({ machine, operations }) }),
      properties: ({ invariant }) => [
        invariant(
          'never overdrawn',
          ({ all }) => ((all[0] as unknown as Account).context.balances[0] ?? 0) >= 0,
        ),
      ],
    });
  };

  test('violates the invariant early in a run, even if a later step repairs it', () => {
    expect(run(accountOf(40, 50), { seed: 1 }).verdict).toBe('violated');
  });

  test('is rejected at the end of a long run', () => {
    expect(() => run(accountOf(400, 401), { seed: 1 })).toThrow(
      /never overdrawn.*mutates its context/,
    );
  });
});
