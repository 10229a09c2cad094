/** A stored run stays valid as long as the system behaves the same, whatever the structure of its data. */
import {
  defineProcess,
  defineSystem,
  type Effect,
  replay,
  run,
  runFileOf,
  send,
  write,
} from 'counterpoint';
import { describe, expect, test } from 'vitest';
import { assign, emit, setup } from 'xstate';

/**
 * A caller sends two requests. The callee counts them in its context, in the representation given by `initialCount` and
 * `increment`.
 */
function countingSystem<T>(initialCount: T, increment: (count: T) => T, record = 'called') {
  const types = { events: {} as { readonly type: string }, emitted: {} as Effect };
  const caller = setup({ types }).createMachine({
    initial: 'first',
    states: {
      first: { entry: emit(send('callee', { type: 'CALL' })), on: { DONE: 'second' } },
      second: { entry: emit(send('callee', { type: 'CALL' })), on: { DONE: 'served' } },
      served: {},
    },
  });
  const callee = setup({ types: { ...types, context: {} as { count: T } } }).createMachine({
    context: { count: initialCount },
    on: {
      CALL: {
        actions: [
          assign({ count: ({ context }) => increment(context.count) }),
          emit(write(record, 'unforced')),
          emit(send('caller', { type: 'DONE' })),
        ],
      },
    },
  });
  return defineSystem({
    name: 'counting',
    nodes: () => ({
      caller: defineProcess({ machine: caller }),
      callee: defineProcess({ machine: callee }),
    }),
    scenarios: {
      slow: {
        description: 'The callee is slow.',
        faults: [{ fault: 'slow', node: 'callee', factor: 2 }],
      },
    },
    properties: [],
  });
}

const asNumber = countingSystem(0, (count) => count + 1);
const asList = countingSystem<readonly string[]>([], (count) => [...count, 'call']);

describe('a run that was recorded before a context changed its structure', () => {
  const faults = [{ fault: 'delay', by: { kind: 'constant', ms: 3 } }] as const;
  const file = runFileOf(run(asNumber, { seed: 1, faults, trace: 'decisions' }));

  test('is still the same run', () => {
    expect(file.footer.state).not.toBe(run(asList, { seed: 1, faults }).stateDigest);
    expect(replay(asList, file).same).toBe(true);
  });

  test('differs if it has one decision less', () => {
    expect(replay(asList, { ...file, decisions: file.decisions.slice(0, -1) }).same).toBe(false);
  });

  test('differs if the system writes something else', () => {
    const withOtherRecord = countingSystem(0, (count) => count + 1, 'asked');
    expect(replay(withOtherRecord, file).same).toBe(false);
  });
});
