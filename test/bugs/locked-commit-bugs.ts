/** Planted bugs of transactions under locks, each a small change of one rule. */
import { assign, emit, enqueueActions } from 'xstate';
import { mark, write } from '../../src/index.ts';
import { type PlantedBug, withState } from './planted-bug.ts';

const noFaults = { crashes: 0, loss: false };
const oneCrash = { crashes: 1, loss: false };
/** Two clients that conflict on one row of each participant. */
const twoClients = { clients: 2, participants: 2, transactions: 1 };
const oneClient = { ...twoClients, clients: 1 };

interface Tables {
  readonly context: {
    readonly open: Readonly<Record<string, { readonly locks: Readonly<Record<string, string>> }>>;
    readonly queue: readonly { readonly row: string; readonly transaction: string }[];
  };
}

/** Releases the locks of all open transactions, but keeps their writes. */
const freeLocks = assign({
  open: ({ context: { open } }: Tables) =>
    Object.fromEntries(
      Object.entries(open).map(([name, transaction]) => [name, { ...transaction, locks: {} }]),
    ),
});

const grantActions = ['grantWaiting', 'tellGranted'];

export const bugs: readonly PlantedBug[] = [
  {
    name: 'lock-released-with-the-vote',
    mutation: 'A participant frees its locks when it votes yes, before it knows the decision.',
    source: 'own: two-phase locking that is not strict',
    variation: {
      patch: {
        participant: (config) => ({
          ...config,
          on: {
            ...config.on,
            PREPARE: [
              {
                guard: 'hasEveryStep',
                actions: [
                  'forcePrepared',
                  'notePrepared',
                  'markUncertain',
                  'voteYes',
                  'freeLocks',
                  ...grantActions,
                ],
              },
              { actions: ['release', 'markAborted', 'voteNo', ...grantActions] },
            ],
          },
        }),
      },
      provide: { participant: { actions: { freeLocks } } },
    },
    breaks: ['strictness', 'money'],
    parameters: twoClients,
    scope: noFaults,
    timing: 'synchronous',
  },
  {
    name: 'lock-released-after-each-step',
    mutation:
      'A participant releases a lock as soon as its step is done, which is not two-phase locking.',
    source: 'own: locking that is not two-phase; Eswaran and others 1976',
    variation: {
      patch: {
        participant: (config) => ({
          ...config,
          on: {
            ...config.on,
            EXECUTE: { actions: ['queueUp', ...grantActions, 'freeLocks', ...grantActions] },
            PREPARE: {
              actions: ['forcePrepared', 'notePrepared', 'markUncertain', 'voteYes'],
            },
          },
        }),
      },
      provide: { participant: { actions: { freeLocks } } },
    },
    breaks: ['serializability', 'strictness', 'money'],
    parameters: { ...twoClients, order: 'opposite' },
    scope: noFaults,
    timing: 'synchronous',
  },
  {
    name: 'lock-time-out-in-doubt',
    mutation: 'A transaction that times out on a lock gets it, although its holder is in doubt.',
    source: 'own: a timeout mistaken for a decision',
    variation: {
      provide: {
        participant: {
          actions: {
            refuseOldest: enqueueActions(({ context, enqueue }) => {
              const { open, queue } = (context as unknown as Tables['context']) ?? {};
              const row = queue[0]?.row ?? '';
              for (const [transaction, { locks }] of Object.entries(open)) {
                if (locks[row] === undefined) continue;
                enqueue.assign(({ context: current }: { context: unknown }) => {
                  const { [transaction]: _, ...others } = (current as Tables['context']).open;
                  return { open: others };
                });
                enqueue.emit(mark('ended', { transaction, decision: 'abort' }) as never);
              }
            }) as never,
          },
        },
      },
    },
    breaks: ['AC1 agreement', 'money'],
    parameters: twoClients,
    scope: oneCrash,
    timing: 'synchronous',
  },
  {
    name: 'votes-for-what-it-lost',
    mutation: 'A participant votes yes though a crash has made it forget its part.',
    source: 'own: a vote that does not check that all steps were executed',
    variation: { provide: { participant: { guards: { hasEveryStep: () => true } } } },
    breaks: ['AC1 agreement', 'money'],
    parameters: oneClient,
    scope: oneCrash,
  },
  {
    name: 'recovery-forgets-the-locks',
    mutation: 'A participant that restarts in doubt recovers its vote but not its locks.',
    source: 'own: recovery that unlocks the rows while still in doubt',
    variation: {
      recover: {
        participant: (records, original) => {
          const { recovered } = original(records) as {
            readonly recovered: { readonly rows: object; readonly open: Tables['context']['open'] };
          };
          const open = Object.fromEntries(
            Object.entries(recovered.open).map(([name, transaction]) => [
              name,
              { ...transaction, locks: {} },
            ]),
          );
          return { recovered: { ...recovered, open } };
        },
      },
    },
    breaks: ['strictness', 'money'],
    parameters: twoClients,
    scope: oneCrash,
    timing: 'synchronous',
  },
  {
    name: 'forsaken-in-doubt',
    mutation: 'A participant gives up a transaction in doubt when its coordinator is silent.',
    source: 'Bernstein, Hadzilacos and Goodman 7.4, under locks',
    variation: {
      provide: {
        participant: {
          actions: {
            inquire: enqueueActions(({ context, enqueue }) => {
              for (const transaction of Object.keys((context as unknown as Tables['context']).open))
                enqueue.emit(mark('ended', { transaction, decision: 'abort' }) as never);
              enqueue.assign({ open: {} } as never);
            }) as never,
          },
        },
      },
    },
    breaks: ['AC1 agreement', 'money'],
    parameters: oneClient,
    scope: oneCrash,
  },
  {
    name: 'unforced-commit',
    mutation: 'The coordinator writes its commit record without forcing it.',
    source: 'own: a commit point that is not durable',
    variation: {
      provide: {
        coordinator: {
          actions: {
            forceCommit: emit(({ context }: { context: { transaction: string } }) =>
              write({ record: 'commit', transaction: context.transaction, notify: [] }, 'unforced'),
            ),
          },
        },
      },
    },
    breaks: ['AC1 agreement', 'money'],
    parameters: oneClient,
    scope: oneCrash,
  },
  {
    name: 'early-forget',
    mutation: 'The coordinator forgets a commit before all acknowledgements have arrived.',
    source: 'Mohan, Lindsay and Obermarck (R*), under locks',
    variation: { provide: { coordinator: { guards: { allAcknowledged: () => true } } } },
    breaks: ['AC1 agreement', 'money'],
    parameters: oneClient,
    scope: noFaults,
  },
  {
    name: 'deadlock-for-ever',
    mutation: 'No transaction ever times out on a lock, neither the holder nor the waiter.',
    source: 'own: deadlock without a timeout',
    variation: {
      patch: {
        participant: (config) =>
          withState(config, 'locks.waiting', ({ after: _, ...state }) => state),
        coordinator: (config) => withState(config, 'executing', ({ after: _, ...state }) => state),
      },
      provide: { participant: { actions: { abortForsaken: assign({}) } } },
    },
    breaks: ['AC5 termination'],
    parameters: { ...twoClients, order: 'opposite' },
    scope: noFaults,
    timing: 'synchronous',
  },
];
