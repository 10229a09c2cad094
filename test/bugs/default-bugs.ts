/**
 * Planted bugs that the default checks detect: for each property of a system, at least one bug that violates it within
 * the system's declared parameters and scope. Only systems whose defaults are small enough to miss a bug are listed.
 * For the other systems, the defaults already include the configurations in which their planted bugs are found.
 */
import { assign, emit } from 'xstate';
import { type AnySystem, mark, type Variation } from '../../src/index.ts';
import {
  linearCommit,
  multiPaxosOverSet,
  paxosOverSet,
  raftMembersOverSet,
  raftOverSet,
} from '../../src/protocols/index.ts';
import { serverSetup as acceptor } from '../../src/protocols/logs/multi-paxos/server-state.ts';
import { withVotes } from '../../src/protocols/logs/multi-paxos/slots.ts';
import { entryAt } from '../../src/protocols/logs/raft/core/log.ts';
import { serverSetup } from '../../src/protocols/logs/raft/core/state.ts';
import { bugs as linearBugs } from './linear-commit-bugs.ts';
import { bugs as multiPaxosBugs } from './multi-paxos-bugs.ts';
import { bugs as paxosBugs } from './paxos-bugs.ts';
import { type PlantedBug, withState } from './planted-bug.ts';
import { bugs as raftBugs } from './raft-bugs.ts';
import { bugs as membershipBugs } from './raft-membership-bugs.ts';

/** An injected bug: its description, its change, and all properties that the search finds violated. */
export type InjectedBug = readonly [what: string, variation: Variation, breaks: readonly string[]];

export interface DefaultCheck {
  readonly system: AnySystem;
  /** The configuration in which these mutants are checked. */
  readonly parameters?: { readonly servers: number };
  readonly mutants: readonly InjectedBug[];
  /** The state budget, which suffices to find each bug. */
  readonly maxStates: number;
  /** Whether checking the correct protocol takes more than a few seconds. */
  readonly isLarge?: true;
}

/** A planted bug, checked in the system's default configuration. */
function planted(
  bugs: readonly PlantedBug[],
  name: string,
  breaks: readonly string[],
): InjectedBug {
  const bug = bugs.find((bug) => bug.name === name);
  if (bug === undefined) throw new Error(`there is no planted bug ${name}`);
  return [bug.mutation, bug.variation, breaks];
}

const actions = (machine: string, replacements: object): Variation => ({
  provide: { [machine]: { actions: replacements } },
});
const noop = assign({});

/** Makes Raft's servers report a wrong index for an applied entry, or not report it. */
const withAppliedIndex = (
  indexOf: (index: number, isCommand: boolean) => number | undefined,
): Variation =>
  actions('server', {
    markApplied: serverSetup.emit(({ context: { applied: lastApplied, log, term } }) => {
      const entry = entryAt(log, lastApplied + 1);
      const command = entry?.type === 'command' ? entry.command : null;
      const index = indexOf(lastApplied + 1, command !== null);
      if (index === undefined) return mark('skipped');
      return mark('applied', { index, term: entry?.term ?? 0, command, during: term });
    }),
  });

const raftMutants: readonly InjectedBug[] = [
  planted(raftBugs, 'half-is-a-majority', ['election safety', 'leader completeness', 'durability']),
  planted(raftBugs, 'strictly-newer-log', ['progress']),
  [
    'followers store different commands than they were sent',
    actions('server', {
      appendEntries: serverSetup.assign(({ context: { self, log }, event }) => {
        if (event.type !== 'AppendEntries') return {};
        const entries = event.entries.map((entry) =>
          entry.type === 'command' ? { ...entry, command: self } : entry,
        );
        return { log: [...log.slice(0, event.previous.index), ...entries] };
      }),
    }),
    ['log matching', 'state machine safety', 'log agreement', 'log validity'],
  ],
  [
    'a leader overwrites its last entry with a command',
    actions('server', {
      appendCommand: serverSetup.assign(({ context: { log, term }, event }) =>
        event.type === 'PROPOSE'
          ? {
              log: [
                ...log.slice(0, -1),
                { term, type: 'command' as const, command: event.command, client: null, serial: 0 },
              ],
            }
          : {},
      ),
    }),
    ['leader append-only'],
  ],
  [
    'no-ops are not applied',
    withAppliedIndex((index, isCommand) => (isCommand ? index : undefined)),
    ['log prefix'],
  ],
  ['every entry is applied at the first index', withAppliedIndex(() => 1), ['log integrity']],
];

const membershipMutants: readonly InjectedBug[] = [
  planted(raftBugs, 'half-is-a-majority', ['election safety', 'leader completeness']),
  planted(raftBugs, 'no-up-to-date-check', ['state machine safety', 'durability']),
  planted(membershipBugs, 'newcomer-gets-nothing', [
    'progress',
    'orders end',
    'leadership transfer',
  ]),
  [
    'a leader overwrites its last entry with a configuration',
    actions('server', {
      appendConfiguration: serverSetup.assign(({ context: { log, term, change } }) =>
        change === null
          ? {}
          : {
              log: [
                ...log.slice(0, -1),
                {
                  term,
                  type: 'configuration' as const,
                  voters: [change.voters],
                  client: null,
                  serial: 0,
                },
              ],
            },
      ),
    }),
    ['leader append-only', 'log matching'],
  ],
];

const halfQuorums = paxosBugs.find(({ name }) => name === 'half-quorums') as PlantedBug;

const paxosMutants: readonly InjectedBug[] = [
  planted(paxosBugs, 'half-quorums', ['agreement', 'one value chosen', 'every 2a is safe']),
  planted(paxosBugs, 'acceptor-amnesia', ['promises are kept', '1b reports truthfully']),
  planted(paxosBugs, 'same-ballots', ['one value per ballot', 'decided is chosen']),
  [
    'acceptors do not raise their promise when they vote',
    actions('acceptor', {
      vote: assign((({ event }: { event: { ballot: number; value: string } }) => ({
        vote: { ballot: event.ballot, value: event.value },
      })) as never),
    }),
    ['maxBal >= maxVBal'],
  ],
  [
    'proposers do not mark their proposals',
    actions('proposer', { markProposed: noop }),
    ['validity'],
  ],
  [
    'one acceptor is a quorum, and a learner decides again at a later vote',
    {
      ...halfQuorums.variation,
      patch: {
        learner: (config) =>
          withState(config, 'learnt', (state) => ({
            ...state,
            on: { ...state.on, '2b': { actions: 'markBallot' } },
          })),
      },
      provide: {
        learner: {
          actions: {
            markBallot: emit((({ event }: { event: { ballot: number } }) =>
              mark('decided', { value: `ballot ${event.ballot}` })) as never),
          },
        },
      },
    },
    ['integrity'],
  ],
  [
    'acceptors reject every ballot',
    {
      provide: {
        acceptor: { guards: { mayPromise: () => false, hasPromised: () => false } },
      },
    },
    ['non-blocking', 'termination'],
  ],
];

const multiPaxosMutants: readonly InjectedBug[] = [
  planted(multiPaxosBugs, 'no-ops-over-votes', [
    'log agreement',
    'log integrity',
    'one command chosen per slot',
    'applied is chosen',
  ]),
  planted(multiPaxosBugs, 'server-amnesia', ['promises are kept']),
  [
    'followers vote for no-ops instead of the commands that they were sent',
    actions('server', {
      vote: acceptor.assign(({ context, event }) => {
        if (event.type !== '2a') return {};
        const entries = event.entries.map(({ slot }) => ({ slot, command: null }));
        return { maxBal: event.ballot, votes: withVotes(context.votes, event.ballot, entries) };
      }),
    }),
    ['one command per slot and ballot'],
  ],
  [
    'clients do not mark their proposals',
    actions('client', { markProposed: noop }),
    ['log validity'],
  ],
  [
    'servers apply the first slot at the second index',
    actions('server', {
      markApplied: acceptor.emit(({ context: { log } }) =>
        mark('applied', { index: log.length + 1, command: log.at(-1) }),
      ),
    }),
    ['log prefix'],
  ],
  [
    'servers answer nobody',
    actions('server', { replyToClient: noop, replyAgain: noop }),
    ['termination'],
  ],
];

const linearCommitMutants: readonly InjectedBug[] = [
  planted(linearBugs, 'decides-in-the-middle', ['AC1 agreement', 'AC3 commit validity']),
  planted(linearBugs, 'unilateral-abort', ['AC2 finality', 'durability']),
  planted(linearBugs, 'nobody-asks', ['AC5 termination']),
];

export const defaultChecks: readonly DefaultCheck[] = [
  {
    system: raftOverSet as AnySystem,
    parameters: { servers: 2 },
    mutants: raftMutants,
    maxStates: 40_000,
  },
  {
    system: raftMembersOverSet as AnySystem,
    parameters: { servers: 2 },
    mutants: membershipMutants,
    maxStates: 6_000,
  },
  { system: paxosOverSet as AnySystem, mutants: paxosMutants, maxStates: 12_000, isLarge: true },
  {
    system: multiPaxosOverSet as AnySystem,
    parameters: { servers: 2 },
    mutants: multiPaxosMutants,
    maxStates: 200_000,
  },
  { system: linearCommit as AnySystem, mutants: linearCommitMutants, maxStates: 25_000 },
];
