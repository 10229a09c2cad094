/** Immediate choices are part of the step that enables them, so no other step can interleave. */
import { describe, expect, test } from 'vitest';
import { emit, setup } from 'xstate';
import {
  apply,
  check,
  type Decision,
  defineProcess,
  defineSystem,
  type Effect,
  enabledDecisions,
  fullScope,
  initialState,
  instantiate,
  mark,
  type Received,
  type RunFile,
  replay,
  run,
  runFileOf,
  send,
} from '../../src/index.ts';

/** Sends one request and waits for the response. */
const clientMachine = setup({ types: { emitted: {} as Effect } }).createMachine({
  id: 'asking',
  initial: 'waiting',
  states: {
    waiting: {
      entry: emit(send('service', { type: 'ASK' })),
      on: { DONE: 'served', FAILED: 'refused' },
    },
    served: {},
    refused: {},
  },
});

/** A service that fails at random. With `again`, it keeps making choices forever. */
const serviceMachine = setup({
  types: {
    context: {} as { readonly again: boolean },
    input: {} as { readonly again: boolean },
    events: {} as
      | Received<{ readonly type: 'ASK' }>
      | { readonly type: 'SUCCEED' }
      | { readonly type: 'FAIL' },
    emitted: {} as Effect,
  },
  guards: { chooses: ({ context }) => context.again },
}).createMachine({
  id: 'serving',
  context: ({ input }) => input,
  initial: 'idle',
  states: {
    idle: { on: { ASK: 'choosing' } },
    choosing: {
      on: {
        SUCCEED: [
          { guard: 'chooses', target: 'choosing', reenter: true },
          {
            target: 'idle',
            actions: [emit(mark('chosen')), emit(send('asker', { type: 'DONE' }))],
          },
        ],
        FAIL: { target: 'idle', actions: emit(send('asker', { type: 'FAILED' })) },
      },
    },
  },
});

const service = defineSystem({
  name: 'service',
  parameters: { again: false },
  nodes: ({ again }) => ({
    asker: defineProcess({ machine: clientMachine }),
    service: defineProcess({
      machine: serviceMachine,
      input: { again },
      choices: [
        { event: { type: 'SUCCEED' }, weight: 3, immediate: true },
        { event: { type: 'FAIL' }, immediate: true },
      ],
    }),
  }),
  properties: ({ invariant, reachable }) => [
    invariant('nobody sees it choosing', ({ processes }) => !processes.service.in('choosing')),
    invariant('it never fails', ({ processes }) => !processes.asker.in('refused')),
    reachable('it succeeds', ({ processes }) => processes.asker.in('served')),
  ],
});

const deliverRequest: Decision = {
  type: 'deliver',
  from: 'asker',
  to: 'service',
  message: { type: 'ASK' },
};

describe('an immediate choice', () => {
  const instance = instantiate(service);
  const scope = fullScope({ crashes: 1 }, {}, instance.network);
  const { state } = apply(instance, initialState(instance).state, deliverRequest);

  test('is the only enabled decision while it is pending, even excluding faults', () => {
    const enabled = enabledDecisions(instance, state, { scope, timing: 'asynchronous' });
    expect(enabled.map(({ type }) => type)).toEqual(['choose', 'choose']);
    expect(() => apply(instance, state, { type: 'crash', node: 'asker' })).toThrow(
      '"crash asker" is not possible here: service has to take an immediate choice first (SUCCEED)',
    );
  });

  test('is atomic with the step that enabled it: the checker skips the intermediate state', () => {
    const result = check(service, { stopAtViolation: false });
    // The states: request sent, either response sent, and each response delivered.
    expect([result.distinct, result.generated, result.depth]).toEqual([5, 5, 3]);
    expect(result.properties.map(({ name, verdict }) => [name, verdict])).toEqual([
      ['nobody sees it choosing', 'holds'],
      ['it never fails', 'violated'],
      ['it succeeds', 'holds'],
    ]);
    const file = result.properties[1]?.counterexample as RunFile;
    expect(file.decisions.map(({ decision }) => decision.type)).toEqual([
      'deliver',
      'choose',
      'deliver',
    ]);
    expect(replay(service, file)).toMatchObject({ same: true, violated: ['it never fails'] });
  });

  test('may be cut short by a crash between its effects', () => {
    const { distinct } = check(service, { scope: { crashes: 1, restarts: 0 } });
    expect(distinct).toBeGreaterThan(5);
  });

  test('is drawn by weight in a run, at the time of the step', () => {
    const outcomes = new Set<string>();
    for (let seed = 1; seed <= 20; seed++) {
      const result = run(service, { seed, trace: true });
      const [delivered, chosen] = result.trace;
      expect([delivered?.decision.type, chosen?.decision.type]).toEqual(['deliver', 'choose']);
      expect(chosen?.atUs).toBe(delivered?.atUs);
      const replayed = replay(service, runFileOf(result));
      expect(replayed.same).toBe(true);
      outcomes.add(replayed.violated.join());
    }
    expect([...outcomes].sort()).toEqual(['', 'it never fails']);
  });

  test('is not preceded by a planned crash: the node crashes before its effects instead', () => {
    const point = { moment: 'before', nth: 2, any: 'decision' } as const;
    const faults = [{ fault: 'crash', node: 'service', point }] as const;
    const { trace, metrics } = run(service, { seed: 1, faults, trace: true });
    expect(trace.at(-1)?.decision).toMatchObject({ type: 'choose', crashAfter: 0 });
    expect([metrics.crashes, metrics.messages.sent]).toEqual([1, 1]);
  });

  test('that leads to itself gives a one-line error, by a check and by a run', () => {
    const message =
      'service takes more than 100 immediate choices in a row (last: SUCCEED); an immediate choice must lead to a state without one';
    const again = { parameters: { again: true } };
    expect(() => check(service, again)).toThrow(message);
    // A run eventually samples a failure, which ends the sequence of choices.
    expect(() => run(service, { seed: 1, ...again })).not.toThrow();
  });

  test('that is enabled in the initial state, or has a delay, is rejected', () => {
    const eager = defineProcess({
      machine: serviceMachine,
      input: { again: false },
      choices: [{ event: { type: 'FAIL' }, immediate: true, after: { kind: 'constant', ms: 1 } }],
    });
    expect(() => instantiate(defineSystem({ name: 'x', nodes: () => ({ eager }) }))).toThrow(
      'eager: the choice FAIL is immediate and has a delay (after); leave one of them out',
    );
    const open = defineProcess({
      machine: setup({}).createMachine({
        id: 'open',
        on: { GO: {} },
        initial: 'a',
        states: { a: { on: { GO: 'b' } }, b: {} },
      }),
      choices: [{ event: { type: 'GO' }, immediate: true }],
    });
    const started = instantiate(defineSystem({ name: 'x', nodes: () => ({ open }) }));
    expect(() => initialState(started)).toThrow(
      'open has an immediate choice (GO) in its initial state; let it wait for an event first, or declare several initial states with `starts`',
    );
  });
});
