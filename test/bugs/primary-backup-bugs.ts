/**
 * Planted bugs in primary-backup replication, each a small change of one rule. They are checked over a message set
 * (primary-backup/set), with two servers. The view server considers a server dead if it has not pinged since the
 * previous failure check.
 */
import { assign, emit } from 'xstate';
import { type PlannedOperation, type Property, send } from '../../src/index.ts';
import {
  acknowledgedKept,
  nextView,
  onePrimary,
  type ServerContext,
  type ViewServerContext,
} from '../../src/protocols/index.ts';
import { storeLinearizable } from '../../src/protocols/logs/key-value-store/properties.ts';
import { type Config, type PlantedBug, withState } from './planted-bug.ts';

export interface ReplicationBug extends PlantedBug {
  /** The only property that is checked, since other properties would report the bug before its consequence appears. */
  readonly asked: Property;
  /** Whether finding it, or checking the correct protocol in the same configuration, takes seconds. */
  readonly isSlow?: boolean;
  /** The clients' operations, if not their default ones. */
  readonly operations?: readonly PlannedOperation[];
}

interface Step {
  readonly context: ServerContext;
}

/** A replacement action. It is untyped, since the machine that receives it defines the types. */
const assignAction = (change: (step: { context: ViewServerContext }) => object): never =>
  assign(change as never) as never;

const durabilityCheck = { asked: acknowledgedKept as Property, breaks: [acknowledgedKept.name] };
const linearizabilityCheck = {
  asked: storeLinearizable as Property,
  breaks: [storeLinearizable.name],
};

const twoServers = { servers: 2, clients: 1, operations: 1, patience: 1 };
/** s1 and s2 are primary and backup, and one of them is declared dead. */
const pairWithFailure = { ...twoServers, paired: true, views: 2 };
/** Three views from the initial state: s1 alone, s1 with a backup, and the backup as primary. */
const threeViews = { ...twoServers, views: 3 };
const noFaults = { crashes: 0 };

const append: PlannedOperation = {
  process: 'c1',
  operation: { type: 'APPEND', key: 'k1', value: 'x' },
};
const getBy = (process: string): PlannedOperation => ({
  process,
  operation: { type: 'GET', key: 'k1' },
});

/** Patches one state below the server's `running.role` state. */
const inRole =
  (path: string, change: Parameters<typeof withState>[2]) =>
  (config: Config): Config =>
    withState(config, path === '' ? 'running.role' : `running.role.${path}`, change);

/** A server that is not the primary responds to a request from its own state. */
const respondsLocally = [
  { guard: 'isAnswered', actions: 'answerAgain' },
  { guard: 'isForgotten' },
  { actions: ['await', 'answerFirst', 'executeFirst'] },
];

const storeOnlyTransfer = {
  provide: {
    server: {
      actions: {
        transfer: emit(({ context: { view, replica } }: Step) =>
          send(view.backup?.server ?? [], {
            type: 'TRANSFER',
            view: view.number,
            replica: { ...replica, executed: {} },
          }),
        ) as never,
      },
    },
  },
};

export const bugs: readonly ReplicationBug[] = [
  {
    name: 'answers-before-backup',
    mutation: 'The primary responds as soon as it has forwarded a request.',
    source: 'MIT 6.824 lab 2: the primary must wait for the backup',
    variation: {
      patch: {
        server: inRole('primary.serving.forwarding', (state) => ({
          ...state,
          always: {
            target: 'free',
            actions: ['markFirst', 'markAnswer', 'answerFirst', 'executeFirst'],
          },
        })),
      },
    },
    ...durabilityCheck,
    parameters: pairWithFailure,
    scope: noFaults,
  },
  {
    name: 'reads-alone',
    isSlow: true,
    mutation: 'The primary serves reads without contacting its backup.',
    source: 'MIT 6.824 lab 2: reads are forwarded too, since a deposed primary does not know it',
    variation: {
      provide: {
        server: {
          guards: {
            mayExecuteAlone: ({ context: { view, waiting } }: Step) =>
              view.backup === null || waiting[0]?.operation.f === 'get',
          },
        },
      },
    },
    ...linearizabilityCheck,
    parameters: { ...pairWithFailure, clients: 2, operations: 3 },
    scope: noFaults,
    operations: [append, getBy('c2')],
  },
  {
    name: 'backup-answers-clients',
    isSlow: true,
    mutation: 'A server that is not the primary responds to clients from its own state.',
    source: 'MIT 6.824 lab 2: a server that is not the primary rejects requests',
    variation: {
      patch: {
        server: inRole('', (state) => ({
          ...state,
          on: { ...state.on, REQUEST: respondsLocally },
        })),
      },
    },
    ...linearizabilityCheck,
    parameters: { ...pairWithFailure, clients: 2, operations: 3 },
    scope: noFaults,
    operations: [append, getBy('c2')],
  },
  {
    name: 'forwarded-of-any-view',
    isSlow: true,
    mutation: 'A server acknowledges a request that was forwarded in an earlier view.',
    source: 'MIT 6.824 lab 2: the new primary must reject what the old one forwards',
    variation: {
      patch: {
        server: inRole('', (state) => ({
          ...state,
          on: { ...state.on, FORWARD: { actions: ['executeForwarded', 'acknowledgeForwarded'] } },
        })),
      },
    },
    ...linearizabilityCheck,
    parameters: { ...pairWithFailure, clients: 2, operations: 3 },
    scope: noFaults,
    operations: [append, getBy('c2')],
  },
  {
    name: 'view-before-acknowledgement',
    mutation: 'The view server changes views before the primary has acknowledged the current one.',
    source: 'MIT 6.824 lab 2: the acknowledgement rule',
    variation: { provide: { 'view-server': { guards: { isAcknowledged: () => true } } } },
    ...durabilityCheck,
    parameters: threeViews,
    scope: noFaults,
  },
  {
    name: 'begins-before-transfer',
    mutation: 'The primary begins a view before its backup has the state.',
    source: 'DSLabs lab 2: a primary pings with the view only when it has started',
    variation: { provide: { server: { guards: { hasBackup: () => false } } } },
    ...durabilityCheck,
    parameters: threeViews,
    scope: noFaults,
  },
  {
    name: 'idle-server-promoted',
    mutation: 'When the primary is dead and has no backup, an idle server becomes primary.',
    source: 'DSLabs lab 2: a server without the state is not made primary',
    variation: {
      provide: {
        'view-server': {
          guards: {
            isAnotherViewDue: ({ context }: { context: ViewServerContext }) =>
              viewWithAnyPrimary(context) !== undefined,
          },
          actions: {
            beginNextView: assignAction(({ context }) => ({
              view: viewWithAnyPrimary(context) ?? context.view,
              acknowledged: false,
            })),
          },
        },
      },
    },
    ...durabilityCheck,
    parameters: { ...twoServers, views: 2 },
    scope: noFaults,
  },
  {
    name: 'transfer-without-table',
    isSlow: true,
    mutation: 'The backup gets the store without the deduplication table.',
    source: 'DSLabs lab 2: the state that is transferred is that of the at-most-once application',
    variation: storeOnlyTransfer,
    ...linearizabilityCheck,
    parameters: { ...threeViews, operations: 3 },
    scope: noFaults,
    operations: [append, getBy('c1')],
  },
  {
    name: 'answers-left-behind',
    mutation: 'The same, as it shows when the backup takes over.',
    source: 'DSLabs lab 2: the state that is transferred is that of the at-most-once application',
    variation: storeOnlyTransfer,
    ...durabilityCheck,
    parameters: threeViews,
    scope: noFaults,
  },
  {
    name: 'state-installed-again',
    isSlow: true,
    mutation: 'A backup installs any state transfer, even if it has executed more since.',
    source: 'own: a state transfer that arrives twice',
    variation: {
      patch: {
        server: inRole('backup.ready', (state) => ({
          ...state,
          on: {
            ...state.on,
            TRANSFER: { guard: 'isOfMyView', actions: ['install', 'acknowledgeTransfer'] },
          },
        })),
      },
    },
    ...durabilityCheck,
    parameters: threeViews,
    scope: noFaults,
  },
  {
    name: 'executes-again',
    isSlow: true,
    mutation: 'A retried request is executed again.',
    source: 'DSLabs lab 1: at most once',
    variation: {
      provide: {
        server: {
          guards: { isAnswered: () => false, isForgotten: () => false, isExecuted: () => false },
        },
      },
    },
    ...linearizabilityCheck,
    parameters: { ...pairWithFailure, operations: 3 },
    scope: noFaults,
    operations: [append, getBy('c1')],
  },
  {
    name: 'former-life',
    mutation: 'A restarted server accepts a view that names its previous incarnation.',
    source: 'own: MIT 6.824 lab 2 recognises a restarted server by its ping, not by the view',
    variation: {
      provide: {
        server: {
          guards: {
            makesMePrimary: ({
              context: { self },
              event,
            }: Step & { event: { view: { primary: { server: string } | null } } }) =>
              event.view.primary?.server === self,
          },
        },
      },
    },
    asked: onePrimary as Property,
    breaks: [onePrimary.name],
    parameters: { ...pairWithFailure, operations: 0 },
    scope: { crashes: 1, restarts: 1 },
  },
];

/** Like `nextView`, but if the primary is dead and has no backup, any idle server becomes the primary. */
function viewWithAnyPrimary({
  view,
  servers,
}: ViewServerContext): ViewServerContext['view'] | undefined {
  const next = nextView(view, servers);
  const alive = Object.entries(servers).filter(([, { checksLeft }]) => checksLeft > 0);
  const isPrimaryDead = alive.every(([server]) => server !== view.primary?.server);
  const [idle] = alive;
  if (next !== undefined || view.backup !== null || !isPrimaryDead || idle === undefined)
    return next;
  const [server, { life }] = idle;
  return { number: view.number + 1, primary: { server, life }, backup: null };
}

/** Found only by simulation, since a set network never loses a message permanently. */
export const lostForward = {
  name: 'forwards-once',
  mutation: 'The primary forwards a request once, and waits.',
  variation: {
    patch: {
      server: inRole('primary.serving.forwarding', ({ after: _, ...state }) => state),
    },
  },
};
