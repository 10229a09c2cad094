/** A run reports a definite outcome only if its final state justifies it, and `unknown` otherwise. */
import {
  type AnySystem,
  constant,
  defineProcess,
  defineSystem,
  type Effect,
  mark,
  needsAllNodes,
  type Received,
  replay,
  run,
  runFileOf,
  send,
  swarm,
  variant,
} from 'counterpoint';
import { kvRaft, twoPhaseCommit } from 'counterpoint/protocols';
import { describe, expect, test } from 'vitest';
import { assign, emit, setup } from 'xstate';
import { measureRun } from '../../src/simulator/run.ts';

type Message = { readonly type: 'PAY' } | { readonly type: 'PAID' };

/** Retries until it gets a response. With `patient`, it sends the request only once. */
const client = setup({
  types: {
    context: {} as { readonly patient: boolean },
    input: {} as { readonly patient: boolean },
    events: {} as Received<Message>,
    emitted: {} as Effect<Message>,
  },
  guards: { isPatient: ({ context }) => context.patient },
  delays: { again: 100 },
}).createMachine({
  id: 'client',
  context: ({ input }) => input,
  initial: 'asking',
  states: {
    asking: {
      entry: emit(send('bank', { type: 'PAY' })),
      on: { PAID: 'paid' },
      after: {
        again: { guard: ({ context }) => !context.patient, target: 'asking', reenter: true },
      },
    },
    paid: { entry: emit(mark('paid')) },
  },
});

const bank = setup({
  types: { events: {} as Received<Message>, emitted: {} as Effect<Message> },
  actions: { answer: emit(({ event }) => send(event.from, { type: 'PAID' })) },
}).createMachine({ id: 'bank', on: { PAY: { actions: 'answer' } } });

const shop = defineSystem({
  name: 'shop',
  parameters: { patient: false },
  nodes: ({ patient }) => ({
    client: defineProcess({ machine: client, input: { patient } }),
    bank: defineProcess({ machine: bank }),
  }),
  network: { loss: true },
});
const unresponsive = variant(shop, 'mute', {
  provide: { bank: { actions: { answer: assign({}) } } },
});
const initialLoss = [{ fault: 'loss', probability: 1, forMs: 20 }] as const;

test('a waiting process is not reported as stuck if a violation ended the run', () => {
  const buggy = defineSystem({
    ...shop,
    name: 'hasty',
    settled: ({ processes }) => processes.client.in('paid'),
    properties: ({ invariant }) => [
      invariant('nobody pays', ({ processes }) => !processes.client.in('paid')),
      invariant('nobody is asked', ({ inFlight }) => inFlight.length === 0),
    ],
  });
  expect(run(buggy, { seed: 1 })).toMatchObject({ verdict: 'violated', outcome: 'unknown' });
});

describe('a system that does not say when it is blocked', () => {
  const withSettled = defineSystem({
    ...shop,
    name: 'asking',
    settled: ({ processes }) => processes.client.in('paid'),
  });
  const crash = { fault: 'crash', node: 'bank', atMs: 1 } as const;
  const cut = { fault: 'partition', groups: [['bank']], atMs: 1 } as const;

  const missingBlocked =
    'and the system has no `blocked` that says whether it may wait then (needsAllNodes: it may)';
  test.each([
    [
      'a node stays down',
      [crash],
      { outcome: 'unknown', reason: `bank is down, ${missingBlocked}` },
    ],
    [
      'a cut stays',
      [cut],
      {
        outcome: 'unknown',
        reason: `the links between client and bank are cut, ${missingBlocked}`,
      },
    ],
    ['the node comes back', [{ ...crash, forMs: 500 }], { outcome: 'recovered' }],
    ['the cut ends', [{ ...cut, forMs: 500 }], { outcome: 'recovered' }],
  ] as const)('waits: %s', (_, faults, ending) => {
    const result = run(withSettled, { seed: 1, faults, trace: true });
    expect(result).toMatchObject(ending);
    expect(replay(withSettled, runFileOf(result)).ending).toMatchObject(ending);
  });

  test('is stuck when it waits though all nodes are up and connected', () => {
    const silent = variant(withSettled, 'silent', {
      provide: { bank: { actions: { answer: assign({}) } } },
    });
    expect(run(silent, { seed: 1 }).outcome).toBe('stuck');
    const waiting = defineSystem({ ...withSettled, name: 'waiting', blocked: needsAllNodes });
    expect(run(waiting, { seed: 1, faults: [crash] })).toMatchObject({
      outcome: 'blocked',
      reason: 'bank is down',
    });
    const neverBlocked = defineSystem({ ...withSettled, name: 'always', blocked: () => undefined });
    expect(run(neverBlocked, { seed: 1, faults: [crash] }).outcome).toBe('stuck');
  });

  test('is healed completely by a swarm profile, and must then recover', () => {
    const healFaults = Array.from({ length: 40 }, (_, seed) =>
      swarm(withSettled, seed).faults.at(-1),
    );
    expect(healFaults.filter((fault) => fault?.fault !== 'heal' || 'nodes' in fault)).toEqual([]);
  });
});

describe('a system without `settled`', () => {
  test('has recovered when nothing more can happen and nothing went wrong', () => {
    expect(measureRun(shop, { seed: 1 })).toMatchObject({ verdict: 'holds', outcome: 'recovered' });
  });

  test.each([
    [
      'a client still asks at the horizon',
      unresponsive,
      {},
      /^the run ended at its horizon of 10000 ms/,
    ],
    [
      'a client waits for a message that was lost',
      shop,
      { faults: initialLoss },
      /^nothing more can happen/,
    ],
    [
      'a node is down',
      shop,
      { faults: [{ fault: 'crash', node: 'bank', atMs: 1 }] },
      /^nothing more/,
    ],
    ['a node is paused', shop, { faults: [{ fault: 'pause', node: 'bank' }] }, /^a node is paused/],
  ] as const)('is not said to have recovered where %s', (_, system, options, reason) => {
    const result = measureRun(system as AnySystem, {
      seed: 1,
      parameters: { patient: system === shop },
      trace: true,
      ...options,
    });
    expect([result.verdict, result.outcome, result.reason]).toEqual([
      'holds',
      'unknown',
      expect.stringMatching(reason),
    ]);
    const { ending } = replay(system as AnySystem, runFileOf(result));
    expect(ending).toEqual({ outcome: result.outcome, reason: result.reason });
  });

  test('has recovered from a loss when its goal is reached', () => {
    const withGoal = variant(shop, 'aimed', {
      properties: ({ alwaysPossible }) => [
        alwaysPossible('paid', ({ processes }) => processes.client?.in('paid') === true),
      ],
    });
    expect(run(withGoal, { seed: 1, faults: initialLoss }).outcome).toBe('recovered');
    const withoutRetries = run(withGoal, {
      seed: 1,
      faults: initialLoss,
      parameters: { patient: true },
    });
    expect(withoutRetries).toMatchObject({
      verdict: 'violated',
      reason: 'client waits in asking for PAID',
    });
  });
});

describe('a horizon', () => {
  const lateCrash = [{ fault: 'crash', node: 'p1', atMs: 20_000 }] as const;

  test('that is not given is extended past the last fault and the last operation', () => {
    expect(run(twoPhaseCommit, { seed: 1, faults: lateCrash }).metrics.crashes).toBe(1);
    const briefPartition = { fault: 'partition', groups: [['p1']], forMs: 1 } as const;
    const faults = [{ ...briefPartition, repeat: { everyMs: 1000, times: 25 } }];
    const { trace } = run(twoPhaseCommit, { seed: 1, faults, trace: true });
    expect(trace.filter(({ decision }) => decision.type === 'cut')).toHaveLength(25);
    const get = { process: 'c1', operation: { type: 'GET', key: 'k1' } } as const;
    for (const when of [{ atMs: 15_000 }, { afterMs: 15_000 }]) {
      const result = run(kvRaft as AnySystem, { seed: 1, operations: [{ ...get, ...when }] });
      expect([result.metrics.operations.returned, result.outcome]).toEqual([1, 'recovered']);
    }
  });

  test('that comes before a fault leaves the outcome unknown, and says which fault', () => {
    const result = run(twoPhaseCommit, { seed: 1, faults: lateCrash, horizonMs: 5000 });
    expect([result.verdict, result.outcome, result.reason]).toEqual([
      'holds',
      'unknown',
      'the run ended at its horizon of 5000 ms, before the fault "crash" of p1 at 20000 ms',
    ]);
  });

  test('that comes before an operation was started leaves the outcome unknown', () => {
    const result = run(kvRaft as AnySystem, { seed: 1, horizonMs: 100 });
    expect(result.reason).toMatch(/before the operation \w+ of c1 was started$/);
  });

  test('changes nothing for a client that is paused until the end', () => {
    const faults = [{ fault: 'pause', node: 'c1', atMs: 0 }] as const;
    const { outcome, reason } = run(kvRaft as AnySystem, { seed: 1, faults });
    expect([outcome, reason]).toEqual(['blocked', expect.stringMatching(/^a node is paused/)]);
  });

  test('soon after a fault says when the work is finished', () => {
    const faults = [{ fault: 'loss', probability: 1, atMs: 0, forMs: 950 }] as const;
    const runUntil = (horizonMs: number) =>
      run(kvRaft as AnySystem, { seed: 1, think: constant(0), faults, horizonMs });
    const { outcome, reason, continuation } = runUntil(1000);
    expect([outcome, reason]).toEqual([
      'recovered',
      expect.stringContaining(`${continuation?.untilMs} ms`),
    ]);
    expect(runUntil(5000)).toMatchObject({ outcome: 'recovered', reason: undefined });
  });
});
