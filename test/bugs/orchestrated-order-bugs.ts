/** Planted bugs of two-phase commit by orchestrators, each a small change of one rule. */
import { enqueueActions } from 'xstate';
import { send, write } from '../../src/index.ts';
import type { PlantedBug } from './planted-bug.ts';

interface Response {
  readonly output: { readonly by: string; readonly heard: { readonly key: string } } | null;
}

/** A step's key begins with the key of its workflow. */
const flowOf = (step: string): string => step.slice(0, step.lastIndexOf(':'));

const parameters = { spans: '2pc' } as const;

export const bugs: readonly PlantedBug[] = [
  {
    name: 'decides-before-the-log',
    mutation: 'The workflow receives a vote, and decides, before the vote is durable.',
    source: 'own: a decision that is sent before it is durable',
    variation: {
      provide: {
        'orchestrator-desk': {
          actions: {
            logAnswer: enqueueActions(({ event, enqueue }) => {
              const { output } = event as unknown as Response;
              if (output === null) return;
              const { by, heard } = output;
              const record = { record: 'heard', flow: flowOf(heard.key), heard };
              enqueue.emit(write(record, 'unforced'));
              enqueue.emit(send(by, heard as never));
            }),
          },
        },
      },
    },
    breaks: ['all or nothing', 'steps in order', 'each step once'],
    parameters,
    scope: { crashes: 2, restarts: 2 },
  },
  {
    name: 'forgets-its-vote',
    mutation: 'A service that has prepared does not read its vote back after a crash.',
    source: 'own: a vote that is not durable',
    variation: {
      recover: {
        service: (records, original) =>
          original(records.filter((record) => (record as { record: string }).record !== 'held')),
      },
    },
    // The reserved unit is released although its order is undecided.
    breaks: ['stock and money conserved'],
    parameters,
    scope: { crashes: 1 },
  },
];
