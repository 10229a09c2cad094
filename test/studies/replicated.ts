/** A client of concurrent calls, which sends each write to a primary and a backup. Both fsync it, and the primary answers. Reads are local. */
import { createMachine, emit, enqueueActions } from 'xstate';
import { type AnySystem, defineProcess, defineSystem, mark, send, write } from '../../src/index.ts';

export interface Replicated {
  /** The backup fsyncs once more, this long after each write. */
  readonly expiryMs?: number;
  /** What the primary does once its log is full. */
  readonly whenFull?: 'silent' | 'failed' | 'slow';
  /** The primary rejects every such request without a write. */
  readonly rejectsEvery?: number;
  /** The first writes create a file, which takes a second fsync at the primary. */
  readonly newFiles?: number;
}

type Message = { type: string; from?: string; call: string; isLocal?: boolean };

const logSize = 2400;

export function replicated({
  expiryMs,
  whenFull,
  rejectsEvery = Infinity,
  newFiles = 0,
}: Replicated): AnySystem {
  const client = createMachine({
    types: {} as { events: Message },
    on: {
      PUT: {
        actions: emit(({ event: { call, isLocal } }) =>
          send(isLocal ? 's2' : ['s2', 's3'], { type: 'STORE', call }),
        ),
      },
      GET: { actions: emit(({ event }) => mark('returned', { call: event.call })) },
      DONE: { actions: emit(({ event }) => mark('returned', { call: event.call })) },
      FULL: { actions: emit(({ event }) => mark('failed', { call: event.call })) },
    },
  });
  const primary = createMachine({
    types: {} as { events: Message; context: { length: number } },
    context: { length: 0 },
    on: {
      STORE: {
        actions: enqueueActions(({ enqueue, context: { length }, event: { from = '', call } }) => {
          if (whenFull && whenFull !== 'slow' && length === logSize) {
            if (whenFull === 'failed') enqueue.emit(send(from, { type: 'FULL', call }));
            return;
          }
          enqueue.assign({ length: length + 1 });
          if ((length + 1) % rejectsEvery === 0) {
            enqueue.emit(send(from, { type: 'FULL', call }));
            return;
          }
          enqueue.emit(write('x', 'forced'));
          if (whenFull === 'slow' && length >= logSize) enqueue.emit(write('spill', 'forced'));
          if (length < newFiles) enqueue.emit(write('directory', 'forced'));
          enqueue.emit(send(from, { type: 'DONE', call }));
        }),
      },
    },
  });
  const backup = createMachine({
    types: {} as { events: Message },
    on: {
      STORE: {
        actions: enqueueActions(({ enqueue, event }) => {
          enqueue.emit(write('x', 'forced'));
          if (expiryMs)
            enqueue.raise({ ...event, type: 'EXPIRE' }, { delay: expiryMs, id: event.call });
        }),
      },
      EXPIRE: { actions: emit(write('y', 'forced')) },
    },
  });
  return defineSystem({
    name: 'replicated',
    nodes: () => ({
      s1: defineProcess({ machine: createMachine({}) }),
      s2: defineProcess({ machine: primary }),
      s3: defineProcess({ machine: backup }),
      c: defineProcess({
        machine: client,
        operations: [
          { type: 'PUT', call: 'first' },
          { type: 'GET', call: 'second' },
        ],
      }),
    }),
    benchmark: {
      sites: () => [['s1'], ['s2'], ['s3']],
      operation: (nth) => ({ type: 'PUT', call: `call${nth}` }),
    },
  });
}
