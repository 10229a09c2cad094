/** A node that is blocked by its disk: events that arrive meanwhile wait in order, unless they are cancelled. */
import { expect, test } from 'vitest';
import { createMachine, emit } from 'xstate';
import {
  constant,
  defineNode,
  defineProcess,
  defineSystem,
  mark,
  run,
  send,
  write,
} from '../../src/index.ts';
import { machineWithActions } from '../model/one-step.ts';

const alarm = createMachine({
  id: 'alarm',
  initial: 'set',
  states: {
    set: { on: { STOP: 'off' }, after: { 2: { target: 'rung', actions: emit(mark('rung')) } } },
    off: {},
    rung: {},
  },
});
const go = { type: 'GO' } as const;

/** At 1 ms the sleeper forces a record, which takes until 6 ms; at 2 ms the alarm is due. */
function runAlarm(actions: readonly unknown[]) {
  const system = defineSystem({
    name: 'night',
    nodes: () => ({
      n: defineNode({
        processes: {
          alarm: defineProcess({ machine: alarm }),
          sleeper: defineProcess({
            machine: machineWithActions('sleeper', { GO: actions }),
            operations: [go] as never,
          }),
        },
      }),
    }),
  });
  const result = run(system, {
    seed: 1,
    think: constant(1),
    forceLatency: constant(5),
    trace: true,
  });
  return { done: result, alarm: result.end.all[0] };
}

test('a timer that expires while its node is blocked fires when the node resumes', () => {
  const { alarm, done } = runAlarm([emit(write('f', 'forced'))]);
  expect(alarm?.in('rung')).toBe(true);
  const fired = done.trace.find(({ decision }) => decision.type === 'fire');
  expect(fired?.atUs).toBe(6000);
});

test('a timer that is cancelled while it waits does not fire', () => {
  const { alarm, done } = runAlarm([
    emit(write('f', 'forced')),
    emit(send('alarm', { type: 'STOP' })),
  ]);
  expect(alarm?.in('off')).toBe(true);
  expect(done.metrics.marks.rung).toBeUndefined();
  expect(done.metrics.timersFired).toBe(0);
});

test('a crash point after a forced record waits for that record, not for one before it', () => {
  const twoWrites = defineSystem({
    name: 'two-writes',
    nodes: () => ({
      a: defineProcess({
        machine: machineWithActions('a', {
          GO: [
            emit(write('f', 'forced', 'SAVED')),
            emit(write('g', 'forced')),
            emit(send('b', { type: 'X' })),
          ],
        }),
        operations: [go] as never,
      }),
      b: defineProcess({ machine: machineWithActions('b', {}) }),
    }),
  });
  const point = { moment: 'after', nth: 1, message: 'g' } as const;
  const result = run(twoWrites, { seed: 1, faults: [{ fault: 'crash', node: 'a', point }] });
  expect(result.unreached).toEqual([]);
  expect(result.end.isUp('a')).toBe(false);
  expect(result.end.records('a')).toEqual({ durable: ['f', 'g'], tail: [] });
  expect(result.metrics.messages.sent).toBe(0);
});
