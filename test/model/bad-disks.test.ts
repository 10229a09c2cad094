/** Lost forced writes and failed writes: which effects of a step still happen, and what a restart recovers. */
import { describe, expect, test } from 'vitest';
import { emit } from 'xstate';
import {
  type AnySystem,
  type Decision,
  defineProcess,
  defineSystem,
  mark,
  replaceRecords,
  send,
  stateKey,
  write,
} from '../../src/model/index.ts';
import { type Actions, choices, go, inFlight, machineWithActions, runOf } from './one-step.ts';

/** A process that runs the actions on GO, marks the outcome of its writes, and writes again on AGAIN. */
function diskSystem(actions: Actions): AnySystem {
  const on = {
    GO: actions,
    AGAIN: [emit(write('again', 'forced'))],
    SAVED: [emit(mark('saved'))],
    FAILED: [emit(mark('failed')), emit(send('b', { type: 'SORRY' }))],
  };
  const chooseAgain = { event: { type: 'AGAIN' } };
  return defineSystem({
    name: 'disk',
    nodes: () => ({
      a: defineProcess({
        machine: machineWithActions('a', on),
        choices: [...choices, chooseAgain],
      }),
      b: defineProcess({ machine: machineWithActions('b', {}) }),
    }),
  });
}

const choose: Decision = { type: 'choose', process: 'a', event: go };
const chooseAgain: Decision = { type: 'choose', process: 'a', event: { type: 'AGAIN' } };
const durable: Decision = { type: 'durable', node: 'a' };
const lost: Decision = { type: 'loseForce', node: 'a' };
const failed: Decision = { type: 'failWrite', node: 'a' };
const crash: Decision = { type: 'crash', node: 'a' };
const restart = (tail: number): Decision => ({ type: 'restart', node: 'a', tail });

test('a property cannot change a list of records in place, however long it is', () => {
  for (const length of [2, 33, 100]) {
    const writes = Array.from({ length }, (_, i) => emit(write(`${i}`, 'unforced')));
    const { view } = runOf(diskSystem(writes), choose);
    const records = view.records('a').tail as unknown[];
    expect(records).toHaveLength(length);
    expect(() => records.sort()).toThrow(TypeError);
  }
});

describe('a lost forced write', () => {
  const forcedWriteSystem = diskSystem([
    emit(write('f', 'forced')),
    emit(send('b', { type: 'X' })),
  ]);

  test('looks like a completed write to the machine', () => {
    const { lines, state, view } = runOf(forcedWriteSystem, choose, lost);
    expect(lines).toEqual(['durable', 'send b X']);
    expect(inFlight(state)).toEqual(['X']);
    // The view reports which records would really survive a crash.
    expect(view.records('a')).toEqual({ durable: [], tail: ['f'] });
    expect(view.faults).toMatchObject({ lostForces: 1, crashes: 0 });
  });

  test('may or may not survive a crash', () => {
    for (const tail of [0, 1]) {
      const { view } = runOf(forcedWriteSystem, choose, lost, crash, restart(tail));
      expect(view.records('a').durable).toEqual(['f'].slice(0, tail));
    }
    expect(() => runOf(forcedWriteSystem, choose, durable, crash, restart(1))).toThrow(
      'has 0 unforced entries',
    );
  });

  test('still sends its completion event', () => {
    const completionEventSystem = diskSystem([emit(write('f', 'forced', 'SAVED'))]);
    expect(runOf(completionEventSystem, choose, lost).lines).toEqual([
      'durable',
      'a gets SAVED',
      'mark saved',
    ]);
  });

  test('is repaired by a later successful forced write', () => {
    const durableRun = runOf(forcedWriteSystem, choose, durable, chooseAgain, durable);
    const lostForceRun = runOf(forcedWriteSystem, choose, lost, chooseAgain, durable);
    const { faults } = durableRun.state;
    expect(lostForceRun.view.records('a')).toEqual({ durable: ['f', 'again'], tail: [] });
    expect(stateKey(lostForceRun.instance, { ...lostForceRun.state, faults })).toBe(
      stateKey(durableRun.instance, durableRun.state),
    );
  });

  test('of a compaction may leave the old records after a crash', () => {
    const compacting = diskSystem([
      emit(write('old', 'forced')),
      emit(replaceRecords(['new'])),
      emit(send('b', { type: 'X' })),
    ]);
    const untilCrash = [choose, durable, lost, crash] as const;
    expect(runOf(compacting, ...untilCrash, restart(0)).view.records('a').durable).toEqual(['old']);
    expect(runOf(compacting, ...untilCrash, restart(1)).view.records('a').durable).toEqual(['new']);
  });
});

describe('a failed write without a failure event', () => {
  const blockingSystem = diskSystem([
    emit(write('f', 'forced')),
    emit(mark('after')),
    emit(send('b', { type: 'X' })),
  ]);

  test('stops the node before any later effect', () => {
    const { lines, state, view } = runOf(blockingSystem, choose, failed);
    expect(lines).toEqual(['failed, stops']);
    expect(view.isUp('a')).toBe(false);
    expect(inFlight(state)).toEqual([]);
    expect(view.faults).toMatchObject({ failedWrites: 1, crashes: 0 });
  });

  test('may have reached the disk all the same', () => {
    for (const tail of [0, 1])
      expect(
        runOf(blockingSystem, choose, failed, restart(tail)).view.records('a').durable,
      ).toEqual(['f'].slice(0, tail));
  });

  test('stops also a node that only waits for a completion event', () => {
    const completionEventSystem = diskSystem([emit(write('f', 'forced', 'SAVED'))]);
    expect(runOf(completionEventSystem, choose, failed).view.isUp('a')).toBe(false);
  });

  test('has no crash points between effects', () => {
    expect(() => runOf(blockingSystem, choose, { ...failed, crashAfter: 0 } as Decision)).toThrow(
      'a performs 0 sends and writes in this step, so it cannot crash after 0 of them',
    );
  });
});

describe('a failed write with a failure event', () => {
  const failureEventSystem = diskSystem([
    emit(write('lingers', 'unforced')),
    emit(write('f', 'forced', 'SAVED', 'FAILED')),
    emit(write('g', 'forced', 'SAVED', 'FAILED')),
  ]);

  test('notifies its process, omits the record, and leaves other processes unchanged', () => {
    const { lines, view, state } = runOf(failureEventSystem, choose, failed);
    expect(lines).toEqual(['failed', 'a gets FAILED', 'mark failed', 'send b SORRY']);
    expect(inFlight(state)).toEqual(['SORRY']);
    expect(view.records('a')).toEqual({ durable: [], tail: ['lingers', 'g'] });
    expect(runOf(failureEventSystem, choose, failed, durable).view.records('a')).toEqual({
      durable: ['lingers', 'g'],
      tail: [],
    });
    expect(runOf(failureEventSystem, choose, durable, failed).view.records('a')).toEqual({
      durable: ['lingers', 'f'],
      tail: [],
    });
  });

  test('is not found by a restart', () => {
    const { view } = runOf(failureEventSystem, choose, failed, failed, crash, restart(1));
    expect(view.records('a').durable).toEqual(['lingers']);
  });

  test('may be interrupted by a crash like any step', () => {
    const { view, state, lines } = runOf(failureEventSystem, choose, {
      ...failed,
      crashAfter: 0,
    } as Decision);
    expect(lines).toEqual(['failed', 'a gets FAILED', 'mark failed']);
    expect(view.isUp('a')).toBe(false);
    expect(inFlight(state)).toEqual([]);
    expect(view.faults).toMatchObject({ failedWrites: 1, crashes: 1 });
  });

  test('waits like a completion while another forced write blocks the node', () => {
    const queuedWriteSystem = diskSystem([
      emit(write('f', 'forced', 'SAVED', 'FAILED')),
      emit(write('g', 'forced')),
      emit(send('b', { type: 'X' })),
    ]);
    expect(runOf(queuedWriteSystem, choose, failed).lines).toEqual(['failed']);
    expect(runOf(queuedWriteSystem, choose, failed, durable).lines).toEqual([
      'durable',
      'send b X',
      'a gets FAILED',
      'mark failed',
      'send b SORRY',
    ]);
    // A write that blocks the node has no failure event.
    expect(runOf(queuedWriteSystem, choose, durable, failed).lines).toEqual(['failed, stops']);
  });

  test('keeps the records that a compaction would have replaced', () => {
    const compacting = diskSystem([
      emit(write('old', 'forced')),
      emit(replaceRecords(['new'], 'SAVED', 'FAILED')),
    ]);
    const { view } = runOf(compacting, choose, durable, failed);
    expect(view.records('a')).toEqual({ durable: ['old'], tail: [] });
  });

  test('needs a completion event too, since a blocked node cannot receive an event', () => {
    const failureOnlySystem = diskSystem([emit(write('f', 'forced', undefined, 'FAILED'))]);
    expect(() => runOf(failureOnlySystem, choose)).toThrow(
      'a write of a has the failure event "FAILED" but no completion event',
    );
  });
});
