/** What happens inside a node: sends between its processes, and the instances of its families. */
import { describe, expect, test } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import {
  type AnySystem,
  type Decision,
  defineFamily,
  defineNode,
  defineProcess,
  defineSystem,
  mark,
  send,
  start,
  stop,
  write,
} from '../../src/model/index.ts';
import {
  type ActionArgs,
  type Actions,
  choices,
  go,
  inFlight,
  machineWithActions,
  runOf,
} from './one-step.ts';

describe('sends within a node', () => {
  const colocatedSystem = (a: Actions, b: Actions = [], c: Actions = []): AnySystem =>
    defineSystem({
      name: 'hosted',
      nodes: () => ({
        n: defineNode({
          processes: {
            a: defineProcess({
              machine: machineWithActions('a', { GO: a, BACK: [emit(mark('back'))] }),
              choices,
            }),
            b: defineProcess({ machine: machineWithActions('b', { X: b, Y: [emit(mark('y'))] }) }),
            c: defineProcess({ machine: machineWithActions('c', { X: c, Z: [emit(mark('z'))] }) }),
          },
        }),
        far: defineProcess({ machine: machineWithActions('far', {}) }),
      }),
    });
  const choose: Decision = { type: 'choose', process: 'n/a', event: go };

  test('run to completion, first in first out, after the effects of the step', () => {
    const { lines } = runOf(
      colocatedSystem(
        [emit(send('b', { type: 'X' })), emit(send('c', { type: 'X' })), emit(mark('sent'))],
        [emit(send('c', { type: 'Z' })), emit(send('n/a', { type: 'BACK' }))],
        [emit(send('b', { type: 'Y' }))],
      ),
      choose,
    );
    expect(lines.filter((line) => !line.startsWith('local'))).toEqual([
      'n/a gets GO',
      'mark sent',
      'n/b gets X',
      'n/c gets X',
      'n/c gets Z',
      'mark z',
      'n/a gets BACK',
      'mark back',
      'n/b gets Y',
      'mark y',
    ]);
  });

  test('are not messages: they are never in flight, and are not crash points', () => {
    const testSystem = colocatedSystem([
      emit(send('b', { type: 'X' })),
      emit(send('far', { type: 'F' })),
    ]);
    const { state } = runOf(testSystem, choose);
    expect(inFlight(state)).toEqual(['F']);
    expect(() => runOf(testSystem, { ...choose, crashAfter: 1 } as Decision)).toThrow(
      'performs 1 sends and writes',
    );
  });

  test('wait while a forced write blocks the node, and follow when it is durable', () => {
    const testSystem = colocatedSystem([
      emit(send('b', { type: 'X' })),
      emit(write('f', 'forced')),
    ]);
    expect(runOf(testSystem, choose).lines).toEqual(['n/a gets GO', 'local n/b X', 'forced f']);
    const after = runOf(testSystem, choose, { type: 'durable', node: 'n' });
    expect(after.lines).toEqual(['durable', 'n/b gets X']);
  });

  test('come before a completion event that arrived while they waited', () => {
    const testSystem = colocatedSystem([
      emit(send('b', { type: 'X' })),
      emit(write('f', 'forced', 'SAVED')),
      emit(write('g', 'forced')),
    ]);
    const durable: Decision = { type: 'durable', node: 'n' };
    expect(runOf(testSystem, choose, durable).lines).toEqual(['durable']);
    expect(runOf(testSystem, choose, durable, durable).lines).toEqual([
      'durable',
      'n/b gets X',
      'n/a gets SAVED',
    ]);
  });

  test('that never end give a one-line error', () => {
    const endless = colocatedSystem(
      [emit(send('b', { type: 'X' }))],
      [emit(send('b', { type: 'X' }))],
    );
    expect(() => runOf(endless, choose)).toThrow(
      'the processes of n send each other more than 10000 events in one step (last: X to n/b)',
    );
  });

  test('carry the address of their sender', () => {
    // A set, because some steps run twice to check that they are deterministic.
    const senders = new Set<string>();
    const recordEvent = assign(({ event }: ActionArgs) => {
      senders.add((event as ActionArgs['event'] & { readonly from: string }).from);
      return {};
    });
    runOf(colocatedSystem([emit(send('b', { type: 'X' }))], [recordEvent]), choose);
    expect([...senders]).toEqual(['n/a']);
  });
});

describe('families', () => {
  const worker = createMachine({
    id: 'worker',
    context: ({ input }: { input: object }) => ({ ...input }),
    initial: 'busy',
    output: ({ context }: { context: object }) => ({ of: context }),
    states: {
      busy: {
        entry: emit(({ context }: ActionArgs) =>
          write(`began ${(context as { key: string }).key}`, 'unforced'),
        ),
        on: { END: 'ended' },
        after: { 5: 'ended' },
      },
      ended: { type: 'final' },
    },
  } as never);
  const finished: unknown[] = [];
  const familySystem = (actions: Actions): AnySystem =>
    defineSystem({
      name: 'families',
      nodes: () => ({
        n: defineNode({
          processes: {
            boss: defineProcess({
              machine: machineWithActions('boss', {
                GO: actions,
                FINISHED: [
                  assign(({ event }: ActionArgs) => {
                    finished.push(event);
                    return {};
                  }),
                  emit(mark('heard')),
                ],
              }),
              choices,
            }),
          },
          families: {
            worker: defineFamily({
              machine: worker,
              choices: [{ event: { type: 'END' } }],
              recover: (records) => ({ key: `recovered from ${records.length}` }) as never,
            }),
          },
        }),
      }),
    });
  const choose: Decision = { type: 'choose', process: 'n/boss', event: go };
  const startWorker = (key: string) => emit(start('worker', key, { key }));

  test('an instance starts with its input, lives at its address and is seen by views', () => {
    const { lines, view } = runOf(familySystem([startWorker('k2'), startWorker('k1')]), choose);
    expect(lines).toContain('start n/worker/k1');
    expect(view.all.map(({ address }) => address)).toEqual([
      'n/boss',
      'n/worker/k1',
      'n/worker/k2',
    ]);
    expect(view.processes['n/worker/k1' as never]).toMatchObject({ context: { key: 'k1' } });
    expect(view.records('n/worker/k1').tail).toEqual(['began k1']);
  });

  test('the output of an instance in its final state goes to the process that started it', () => {
    const end: Decision = { type: 'choose', process: 'n/worker/k1', event: { type: 'END' } };
    const { lines, view } = runOf(familySystem([startWorker('k1')]), choose, end);
    expect(lines).toEqual(['n/worker/k1 gets END', 'cancel', 'n/boss gets FINISHED', 'mark heard']);
    expect(finished.at(-1)).toEqual({
      type: 'FINISHED',
      family: 'worker',
      key: 'k1',
      output: { of: { key: 'k1' } },
      from: 'n/worker/k1',
    });
    expect(view.all).toHaveLength(1);
  });

  test('a stopped instance is removed with its timers, and sends no notification', () => {
    const { lines, view } = runOf(
      familySystem([startWorker('k1'), emit(stop('worker', 'k1'))]),
      choose,
    );
    expect(lines).toContain('stop n/worker/k1');
    expect(lines).not.toContain('n/boss gets FINISHED');
    expect(view.all).toHaveLength(1);
  });

  test('stopping an instance that is not running has no effect', () => {
    expect(() => runOf(familySystem([emit(stop('worker', 'nobody'))]), choose)).not.toThrow();
  });

  test('an instance started again after a crash recovers from its records', () => {
    const { view } = runOf(
      familySystem([startWorker('k1')]),
      choose,
      { type: 'crash', node: 'n' },
      { type: 'restart', node: 'n', tail: 1 },
      choose,
    );
    expect(view.processes['n/worker/k1' as never]).toMatchObject({
      context: { key: 'recovered from 1' },
    });
  });

  test('instances that start each other forever give a one-line error', () => {
    const chained = createMachine({
      context: ({ input }: { readonly input: number }) => ({ count: input }),
      entry: [
        emit(({ context }: ActionArgs) => stop('link', `k${(context as { count: number }).count}`)),
        emit(({ context }: ActionArgs) => {
          const next = (context as { count: number }).count + 1;
          return start('link', `k${next}`, next);
        }),
      ],
    } as never);
    const endless = defineSystem({
      name: 'endless',
      nodes: () => ({
        n: defineNode({
          processes: {
            boss: defineProcess({
              machine: machineWithActions('boss', { GO: [emit(start('link', 'k1', 1))] }),
              choices,
            }),
          },
          families: { link: defineFamily({ machine: chained }) },
        }),
      }),
    });
    expect(() => runOf(endless, choose)).toThrow(
      'the processes of n start more than 10000 instances in one step (last: link k10001, by n/link/k10000)',
    );
  });

  test('an invalid start is reported', () => {
    expect(() => runOf(familySystem([startWorker('k1'), startWorker('k1')]), choose)).toThrow(
      'n/boss starts n/worker/k1, which is already running; stop it first, or use another key',
    );
    expect(() => runOf(familySystem([emit(start('wroker', 'k', {}))]), choose)).toThrow(
      'node n has no such family; did you mean "worker"?',
    );
    expect(() => runOf(familySystem([emit(start('worker', 'a/b', {}))]), choose)).toThrow(
      'with the key "a/b"; a key is a string without "/"',
    );
  });
});
