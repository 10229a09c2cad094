/** Clients that each send equal jobs to one server, so that only enough copies show the whole backlog. */
import { createMachine, emit } from 'xstate';
import { defineProcess, defineSystem, type Property, replicate, send } from '../../src/index.ts';

const server = createMachine({ on: { M: {} } });
const client = createMachine({ on: { GO: { actions: emit(send('server', { type: 'M' })) } } });

export const burst = (clients: number, jobs: number, properties: readonly Property[]) =>
  defineSystem({
    name: 'burst',
    nodes: () => ({
      server: defineProcess({ machine: server }),
      ...replicate('c', clients, () =>
        defineProcess({ machine: client, operations: Array(jobs).fill({ type: 'GO' }) }),
      ),
    }),
    properties,
  });
