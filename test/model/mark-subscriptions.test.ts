/**
 * Marks that processes of a node subscribe to: `hears` of a process, and the rule (E-mark) of docs/semantics.md,
 * section 4.
 */
import { describe, expect, test } from 'vitest';
import { createMachine, emit } from 'xstate';
import {
  type AnySystem,
  defineFamily,
  defineNode,
  defineProcess,
  defineSystem,
  mark,
} from '../../src/model/index.ts';
import { type Actions, choices, go, machineWithActions, runOf } from './one-step.ts';

const subscriber = (name: string) =>
  machineWithActions(name, {
    MARKED: [emit(({ event }: { readonly event: object }) => mark(`${name} heard`, event))],
  });

/**
 * A process `a` that runs the actions. Its node also has a subscribed and an unsubscribed process; another node has a
 * subscriber to all marks.
 */
const system = (actions: Actions, hears: 'all' | readonly string[]): AnySystem =>
  defineSystem({
    name: 'ears',
    nodes: () => ({
      n: defineNode({
        processes: {
          a: defineProcess({ machine: machineWithActions('a', { GO: actions }), choices }),
          ears: defineProcess({ machine: subscriber('ears'), hears }),
          deaf: defineProcess({ machine: subscriber('deaf') }),
        },
      }),
      far: defineProcess({ machine: subscriber('far'), hears: 'all' }),
    }),
  });
const lines = (actions: Actions, hears: 'all' | readonly string[]) =>
  runOf(system(actions, hears), { type: 'choose', process: 'n/a', event: go }).lines;

describe('a mark', () => {
  test('is delivered to the subscribed processes of its node, after the effects of the step', () => {
    expect(lines([emit(mark('x', { of: 1 })), emit(mark('y'))], ['x'])).toEqual([
      'n/a gets GO',
      'mark x',
      'mark y',
      'n/ears gets MARKED',
      'mark ears heard',
    ]);
  });

  test('is not delivered to the process that emits it', () => {
    // If a process received its own marks, the subscriber's mark `ears heard` would trigger itself forever.
    expect(
      lines([emit(mark('x'))], 'all').filter((line) => line === 'mark ears heard'),
    ).toHaveLength(1);
  });
});

describe('an invalid subscription is rejected', () => {
  const machine = subscriber('ears');
  test.each([
    [() => defineProcess({ machine, hears: 'x' as never }), /hears is "x"; it must be 'all'/],
    [
      () => defineProcess({ machine: createMachine({ id: 'm' }), hears: 'all' }),
      /subscribes to marks, but no state handles the event MARKED/,
    ],
    [
      () => defineFamily({ machine, hears: 'all' } as never),
      /only a declared process can subscribe to marks/,
    ],
  ])('%#', (define, reason) => {
    expect(define).toThrow(reason);
  });
});
