/** Planted bugs of the order flow: some were reported in other projects, some are our own. */
import { assign, emit } from 'xstate';
import { send } from '../../src/index.ts';
import type { PlantedBug } from './planted-bug.ts';

const noFaults = { crashes: 0, loss: false, duplication: false };
const oneCrash = { crashes: 1 };
const lossy = { crashes: 0 };
const noop = assign({});

interface Saga {
  readonly context: {
    readonly step: number;
    readonly retries: number;
    readonly order: { readonly call: string };
  };
}
interface PendingCall {
  readonly context: { readonly steps: { readonly rows: Readonly<Record<string, object>> } };
  readonly event: { readonly order: { readonly call: string } };
}

const rejected = { coordination: 'saga', refusedBy: 'shipping' } as const;
const accepted = { coordination: 'saga', refusedBy: 'nobody' } as const;

export const bugs: readonly PlantedBug[] = [
  {
    name: 'compensates-forward',
    mutation: 'Compensations run in forward order.',
    source: 'workflow-core #191',
    variation: {
      provide: {
        saga: {
          guards: { isFirstStep: ({ context }: Saga) => context.step === 1 },
          actions: {
            goToPreviousStep: assign({ step: ({ context }: Saga) => (context.step === 2 ? 0 : 1) }),
            goToLastCompensable: assign({ step: 0 }),
          },
        },
      },
    },
    breaks: ['steps in order'],
    parameters: rejected,
    scope: noFaults,
    timing: 'synchronous',
  },
  {
    name: 'retried-is-not-compensated',
    mutation: 'A saga that has retried a step does not compensate.',
    source: 'servicecomb-pack #227',
    variation: {
      provide: {
        saga: {
          guards: { isFirstStep: ({ context }: Saga) => context.step === 0 || context.retries > 0 },
        },
      },
    },
    breaks: ['all or nothing'],
    parameters: { coordination: 'saga', refusedBy: 'payment' },
    scope: noFaults,
  },
  {
    name: 'timeout-is-failure',
    mutation:
      'A timeout counts as a failure: the step with the unknown outcome is not compensated.',
    source: 'own: compensation before the outcome is known',
    variation: {
      provide: {
        saga: {
          actions: {
            goToLastCompensable: assign({
              step: ({ context }: Saga) => Math.max(0, context.step - 1),
            }),
          },
        },
      },
    },
    breaks: ['all or nothing', 'steps in order'],
    parameters: accepted,
    scope: noFaults,
  },
  {
    name: 'compensates-without-record',
    mutation:
      'A saga starts to compensate without a log record, and goes forward again after a crash.',
    source: 'own: found by the checker in an early version of this system',
    variation: { provide: { saga: { actions: { recordCompensating: noop } } } },
    breaks: ['all or nothing', 'steps in order'],
    parameters: accepted,
    scope: oneCrash,
  },
  {
    name: 'new-key-for-each-retry',
    mutation: 'Every retry has a new idempotency key.',
    source: 'akash console PR 3449, square-mcp #31',
    variation: {
      provide: {
        saga: {
          actions: {
            execute: emit(({ context: { step, order, retries } }: Saga) =>
              send(
                ['stock', 'payment', 'shipping'][step] as string,
                {
                  type: 'EXECUTE',
                  order: {
                    ...order,
                    call: retries === 0 ? order.call : `${order.call}.${retries}`,
                  },
                } as never,
              ),
            ),
          },
        },
      },
    },
    breaks: ['no orphan work'],
    parameters: { ...accepted, units: 2 },
    scope: noFaults,
  },
  {
    name: 'no-idempotency',
    mutation: 'A service does the step again for a duplicate request.',
    source: 'own: duplicate delivery without idempotency',
    variation: { provide: { service: { guards: { isKnown: () => false } } } },
    breaks: ['each step once'],
    parameters: { ...accepted, units: 2 },
    scope: lossy,
  },
  {
    name: 'no-fencing',
    mutation: 'A service accepts a request that arrives after the compensation.',
    source: 'own: no fencing of late effects',
    variation: {
      provide: {
        service: {
          guards: {
            isKnown: ({ context, event }: PendingCall) => {
              const step = context.steps.rows[event.order.call] as { status: string } | undefined;
              return step !== undefined && step.status !== 'void';
            },
          },
        },
      },
    },
    breaks: ['all or nothing', 'steps in order'],
    parameters: accepted,
    scope: noFaults,
  },
  {
    name: 'publishes-without-outbox',
    mutation: 'An event is sent once and not repeated: there is no outbox.',
    source: 'own: publish without outbox',
    variation: { provide: { service: { guards: { hasPendingEvents: () => false } } } },
    breaks: ['every order ends'],
    parameters: { coordination: 'choreography', refusedBy: 'nobody' },
    scope: lossy,
  },
  {
    name: 'commit-point-not-forced',
    mutation:
      'The coordinator asks shipping without a forced record that all others have voted yes.',
    source: 'own: decision before the log record',
    variation: { provide: { coordinator: { actions: { recordAllHeld: noop } } } },
    breaks: ['all or nothing', 'steps in order'],
    parameters: { coordination: '2pc', refusedBy: 'nobody' },
    scope: oneCrash,
  },
];
