/**
 * Planted bugs in Multi-Paxos, each a small change of one rule. They are checked over a message set (multi-paxos/set):
 * two servers, one command and two ballots, so that each server may lead once.
 */
import { assign } from 'xstate';
import type { ServerContext } from '../../src/protocols/logs/multi-paxos/server-state.ts';
import { adoptProposals, withVotes } from '../../src/protocols/logs/multi-paxos/slots.ts';
import { type PlantedBug, withState } from './planted-bug.ts';

interface Step {
  readonly context: ServerContext;
}

/** A replacement action. It is untyped, since the machine that receives it defines the types. */
const assignAction = (change: (step: Step) => object): never => assign(change as never) as never;
/** An action that does nothing, to disable a rule. */
const noop = assign({}) as never;

const noFaults = { crashes: 0 };
const oneCrash = { crashes: 1 };
const twoServers = { servers: 2 };

export const bugs: readonly PlantedBug[] = [
  {
    name: 'no-ops-over-votes',
    mutation: 'A new leader fills every open slot with a no-op, voted in or not.',
    source: 'own: the values of 1b ignored, slot by slot (Paxos Made Simple, P2c)',
    variation: {
      provide: {
        server: {
          actions: {
            adoptVotes: assignAction(({ context }) => {
              const entries = adoptProposals(context.reports, context.log.length + 1).map(
                ({ slot }) => ({
                  slot,
                  command: null,
                }),
              );
              const counts = Object.fromEntries(entries.map(({ slot }) => [slot, [context.self]]));
              return { votes: withVotes(context.votes, context.maxBal, entries), counts };
            }),
          },
        },
      },
    },
    breaks: ['one command chosen per slot', 'log agreement'],
    parameters: twoServers,
    scope: noFaults,
  },
  {
    name: 'server-amnesia',
    mutation: 'A server forgets its promise and its votes when it crashes.',
    source: 'efficient/epaxos #28, over a log',
    variation: { recover: { server: (_, original) => original([]) } },
    breaks: ['promises are kept', 'one command chosen per slot'],
    parameters: twoServers,
    scope: oneCrash,
  },
  {
    name: 'replies-before-force',
    mutation: 'A server sends its votes before they are durable.',
    source: 'own: two effects in the wrong order',
    variation: {
      patch: {
        server: (config) =>
          withState(config, 'serving', (state) => ({
            ...state,
            on: {
              ...state.on,
              '2a': [
                {
                  guard: 'mayVote',
                  target: '.following',
                  actions: ['vote', 'noteAnnounced', 'forgetLeadership', 'send2b', 'forceVotes'],
                },
              ],
            },
          })),
      },
    },
    breaks: ['applied is chosen'],
    parameters: twoServers,
    scope: oneCrash,
  },
  {
    name: 'votes-below-promise',
    mutation: 'A server votes for whatever 2a it gets, whatever it has promised.',
    source: 'own: P1a left out',
    variation: { provide: { server: { guards: { mayVote: () => true } } } },
    breaks: ['promises are kept', 'one command chosen per slot'],
    parameters: twoServers,
    scope: noFaults,
  },
  {
    name: 'leader-trusts-itself',
    mutation: 'The leader applies a command that has only its own vote.',
    source: 'own: the quorum of phase 2 left out',
    variation: {
      provide: {
        server: {
          guards: {
            hasPhase2Quorum: ({ context }: Step) =>
              (context.counts[context.log.length + 1]?.length ?? 0) >= 1,
          },
        },
      },
    },
    breaks: ['applied is chosen', 'log agreement'],
    parameters: twoServers,
    scope: noFaults,
  },
];

/** With two clients, the correct protocol has too many states for a complete search. */
export const halfQuorums: PlantedBug = {
  name: 'half-quorums',
  mutation: 'With an even number n of servers, both phases use quorums of n / 2.',
  source: 'Flexible Paxos, non-intersecting quorums, over a log',
  variation: { parameters: { phase1Quorum: 1, phase2Quorum: 1, mayMiss: true } },
  breaks: ['one command chosen per slot', 'log agreement'],
  parameters: { servers: 2, clients: 2 },
  scope: noFaults,
};

/**
 * Found only by simulation. With two servers, the next leader re-proposes the slots that the other server has missed,
 * so the bug has no effect. With three servers and a crash, there are too many states to check the always-possible
 * property.
 */
export const noCatchUp: PlantedBug = {
  name: 'laggards-do-not-ask',
  mutation: 'A server never asks for the slots that it has missed.',
  source: 'own: catch-up left out',
  variation: { provide: { server: { actions: { askForMissing: noop } } } },
  breaks: ['stuck'],
  parameters: { servers: 3 },
  scope: oneCrash,
};
