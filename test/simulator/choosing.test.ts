/** Timed choices: alternatives are drawn once, choices enabled later race, and disabled ones are cancelled. */
import { expect, test } from 'vitest';
import { createMachine, emit } from 'xstate';
import { constant, defineProcess, defineSystem, mark, run, send } from '../../src/index.ts';

/** A process with a slow choice to give up, and a fast choice to respond once it has a request. */
function raceSystem(requestAfterMs: number, giveUpMs: number) {
  const server = createMachine({
    id: 'server',
    initial: 'waiting',
    states: {
      waiting: { on: { GIVE_UP: 'gone', ASK: 'asked' } },
      asked: {
        on: { GIVE_UP: 'gone', ANSWER: { target: 'answered', actions: emit(mark('answered')) } },
      },
      answered: {},
      gone: { entry: emit(mark('gone')) },
    },
  });
  const requester = createMachine({
    id: 'asker',
    initial: 'quiet',
    states: {
      quiet: { after: { [requestAfterMs]: 'asking' } },
      asking: { entry: emit(send('server', { type: 'ASK' })) },
    },
  } as never);
  return defineSystem({
    name: 'patient',
    nodes: () => ({
      server: defineProcess({
        machine: server,
        choices: [
          { event: { type: 'GIVE_UP' }, after: constant(giveUpMs) },
          { event: { type: 'ANSWER' }, after: constant(5) },
        ],
      }),
      asker: defineProcess({ machine: requester }),
    }),
  });
}

const runOptions = { seed: 1, latency: constant(10) };

test('a choice that becomes enabled while another is scheduled races with it', () => {
  const { metrics, virtualMs } = run(raceSystem(20, 1000), runOptions);
  expect(metrics.marks).toEqual({ answered: 1 });
  expect(virtualMs).toBe(35);
});

test('the choice that was scheduled first keeps its time', () => {
  const { metrics } = run(raceSystem(20, 33), runOptions);
  expect(metrics.marks).toEqual({ gone: 1 });
});

test('a choice that the race has disabled is cancelled', () => {
  expect(run(raceSystem(20, 1000), runOptions).metrics.events).toBe(3);
});

test('the alternatives of a disabled choice are sampled again', () => {
  // SLOW and QUICK are enabled together. At 50 ms, SLOW is disabled and QUICK stays enabled.
  const machine = createMachine({
    id: 'machine',
    initial: 'both',
    states: {
      both: { on: { SLOW: 'slow', QUICK: 'quick' }, after: { 50: 'one' } },
      one: { on: { QUICK: 'quick' } },
      slow: {},
      quick: { entry: emit(mark('quick')) },
    },
  });
  const system = defineSystem({
    name: 'reset',
    nodes: () => ({
      node: defineProcess({
        machine,
        choices: [
          { event: { type: 'SLOW' }, after: constant(100) },
          { event: { type: 'QUICK' }, after: constant(100), weight: 1e-9 },
        ],
      }),
    }),
  });
  const { metrics, virtualMs } = run(system, { seed: 1 });
  expect(metrics.marks).toEqual({ quick: 1 });
  // QUICK's delay starts when SLOW is disabled at 50 ms, not when SLOW was first sampled.
  expect(virtualMs).toBe(150);
});

test('an alternative that is disabled and enabled again gets a new time', () => {
  const machine = createMachine({
    id: 'machine',
    initial: 'both',
    states: {
      both: { on: { SLOW: 'slow', QUICK: 'quick' }, after: { 20: 'one' } },
      one: { on: { SLOW: 'slow' }, after: { 20: 'again' } },
      again: { on: { SLOW: 'slow', QUICK: 'quick' } },
      slow: {},
      quick: { entry: emit(mark('quick')) },
    },
  });
  const system = defineSystem({
    name: 'again',
    nodes: () => ({
      node: defineProcess({
        machine,
        choices: [
          { event: { type: 'SLOW' }, after: constant(1000) },
          { event: { type: 'QUICK' }, after: constant(100), weight: 1e-9 },
        ],
      }),
    }),
  });
  const { metrics, virtualMs } = run(system, { seed: 1 });
  expect(metrics.marks).toEqual({ quick: 1 });
  expect(virtualMs).toBe(140);
});
