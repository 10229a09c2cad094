/** Planted bugs in two-phase commit with a replicated coordinator: mistakes at the seam between the two protocols. */
import { assign, emit, enqueueActions } from 'xstate';
import { type AnySystem, send, variant } from '../../src/index.ts';
import type { CoordinatorContext } from '../../src/protocols/commit/two-phase-commit/coordinator.ts';
import { replicatedCommit } from '../../src/protocols/index.ts';
import type { PlantedBug } from './planted-bug.ts';

/** A message set covers loss, duplication and reordering with fewer states. */
const withProperties = (name: string, isKept: (property: AnySystem['properties'][0]) => boolean) =>
  variant(replicatedCommit as AnySystem, name, {
    network: { order: 'set', idle: 'disabled' },
    properties: (replicatedCommit as AnySystem).properties.filter(isKept),
  }) as AnySystem;

/** Without `replicated decision`, which is the first symptom of most bugs, a counterexample shows their consequence. */
export const atomicity = withProperties('atomicity', ({ name }) => /^AC[12]/.test(name));
export const termination = withProperties('termination', ({ name }) => name === 'AC5 termination');

const failover = {
  parameters: {
    participants: 1,
    votes: 'yes',
    terms: 2,
    standing: 's1 s2',
    heartbeatMs: 0,
    pipelining: false,
  },
  scope: { crashes: 0 },
};
const oneReplica = {
  parameters: { participants: 1, replicas: 1, terms: 2 },
  scope: { crashes: 1 },
};
const breaks = ['AC1 agreement', 'AC2 finality'];

const coordinatorActions = (actions: object) =>
  ({ provide: { coordinator: { actions } } }) as PlantedBug['variation'];

export const safetyBugs: readonly PlantedBug[] = [
  {
    name: 'notifies-before-commit',
    mutation: 'The leader sends COMMIT as soon as it has proposed it.',
    source: 'own: an entry of the leader alone can be overwritten (Raft 5.3)',
    variation: coordinatorActions({
      proposeCommit: enqueueActions(({ context: { awaiting }, enqueue }) => {
        const command = { record: 'commit', notify: awaiting };
        enqueue.emit(send('server', { type: 'PROPOSE', command }));
        enqueue.emit(send(awaiting, { type: 'COMMIT' }));
      }),
    }),
    breaks,
    ...failover,
  },
  {
    name: 'presumes-abort',
    mutation: 'A replica that knows no decision responds to an inquiry with ABORT.',
    source: 'own: the presumption of a single coordinator, carried over',
    variation: coordinatorActions({
      proposePresumed: emit(({ event }: { event: { type: string; from: string } }) =>
        send(event.type === 'INQUIRE' ? event.from : [], { type: 'ABORT' }),
      ),
    }),
    breaks,
    ...failover,
  },
  {
    name: 'trusts-its-proposal',
    mutation: 'A deposed leader takes the decision of the log for the one that it proposed.',
    source: 'own: a proposal is not a promise that the entry is committed',
    variation: {
      provide: {
        coordinator: {
          guards: {
            isCommit: ({ context, event }: { context: CoordinatorContext; event: never }) =>
              context.yes.length === context.participants.length ||
              (event as { decision: { record: string } }).decision.record === 'commit',
          },
        },
      },
    } as PlantedBug['variation'],
    breaks,
    ...failover,
  },
  {
    name: 'elects-without-the-decision',
    mutation: 'A replica votes for a candidate whose log lacks the decision.',
    source: 'Raft 5.4.1: the election restriction',
    variation: { provide: { server: { guards: { isUpToDate: () => true } } } },
    breaks,
    ...failover,
  },
];

export const livenessBugs: readonly PlantedBug[] = [
  {
    name: 'nobody-resolves',
    mutation: 'A new leader without a decision ignores inquiries.',
    source: 'own: the votes were lost with the old leader',
    variation: coordinatorActions({ proposePresumed: assign({}) }),
    breaks: ['AC5 termination'],
    ...oneReplica,
  },
];
