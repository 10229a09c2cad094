/**
 * Single-decree Paxos over a message set (tlaplus/Examples, Paxos.tla; Lamport, The Part-Time Parliament, 1998, and
 * Paxos Made Simple, 2001).
 *
 * This is a transition system although it has messages: its leader is stateless, and phase 2a reads the 1b messages of
 * a whole quorum at once, while they stay in the set. A leader written as a machine would have to receive and store the
 * promises one by one. That would add states, and the published counts are for the model without them. See
 * paxos-actors.ts for Paxos as machines.
 */

import { integer, type ParameterValues } from '../../model/data/parameters.ts';
import { markReadOnly } from '../../model/data/user-functions.ts';
import { defineTransitionSystem, type Successor } from '../../model/system/transition-system.ts';

/** Stands for no ballot or no value. Real ballots and values count from 0. */
const noValue = -1;

/** What an acceptor last voted for: ballot and value. */
type Vote = readonly [ballot: number, value: number];

interface State {
  /** The variables maxBal, maxVBal and maxVal of each acceptor. */
  readonly acceptors: readonly (readonly [maxBal: number, maxVBal: number, maxVal: number])[];
  /** By ballot: whether 1a was sent. */
  readonly prepares: readonly boolean[];
  /** Indexed by ballot and acceptor: the vote reported in the acceptor's 1b, or null if it has sent no 1b. */
  readonly promises: readonly (readonly (Vote | null)[])[];
  /**
   * Indexed by ballot: the value proposed in its 2a, or `noValue`. The guard of phase 2a allows at most one per ballot.
   */
  readonly proposals: readonly number[];
  /** Indexed by ballot and acceptor: whether the acceptor has sent a 2b in that ballot. */
  readonly votes: readonly (readonly boolean[])[];
}

const parameters = {
  acceptors: integer(3, { min: 1, max: 5 }),
  values: integer(2, { min: 1, max: 4 }),
  ballots: integer(2, { min: 1, max: 4 }),
  witnesses: {
    kind: 'parameter',
    default: true,
    description:
      'count as TLC does, with a successor for each witness and for stuttering steps; otherwise stuttering is ' +
      'disabled, and each ballot and value has one successor',
  },
} as const;

type Values = ParameterValues<typeof parameters>;

function range(count: number): readonly number[] {
  return Array.from({ length: count }, (_, i) => i);
}

/** The smallest majorities of the acceptors. */
function quorums(acceptors: number): readonly (readonly number[])[] {
  const size = Math.floor(acceptors / 2) + 1;
  return range(2 ** acceptors)
    .map((set) => range(acceptors).filter((a) => (set >> a) % 2 === 1))
    .filter((members) => members.length === size);
}

/**
 * The number of witnesses for proposing `value` in phase 2a, as TLC counts them. A quorum that reports no vote is one
 * witness for any value. Otherwise each of its reports of the highest vote is a witness for that vote's value.
 */
function countWitnesses(
  promises: readonly (Vote | null)[],
  value: number,
  majorities: readonly (readonly number[])[],
): number {
  let witnessCount = 0;
  for (const members of majorities) {
    const reports = members.map((a) => promises[a] ?? null);
    const voted = reports.filter((report) => report !== null);
    if (voted.length < members.length) continue;
    const highest = Math.max(...voted.map(([ballot]) => ballot));
    witnessCount +=
      highest === noValue
        ? 1
        : voted.filter(([ballot, reported]) => ballot === highest && reported === value).length;
  }
  return witnessCount;
}

function* leaderSteps(state: State, { acceptors, values, witnesses }: Values) {
  const majorities = quorums(acceptors);
  for (const [b, prepared] of state.prepares.entries()) {
    if (witnesses || !prepared)
      yield { label: `1a(${b})`, state: { ...state, prepares: state.prepares.with(b, true) } };
    if (state.proposals[b] !== noValue) continue;
    for (const v of range(values)) {
      const witnessCount = countWitnesses(state.promises[b] ?? [], v, majorities);
      for (
        let witness = 0;
        witness < (witnesses ? witnessCount : Math.min(witnessCount, 1));
        witness++
      )
        yield {
          label: `2a(${b}, ${v})`,
          state: { ...state, proposals: state.proposals.with(b, v) },
        };
    }
  }
}

function* acceptorSteps(state: State, { witnesses }: Values): Generator<Successor<State>> {
  const { acceptors, prepares, promises, proposals, votes } = state;
  for (const [a, [maxBal, maxVBal, maxVal]] of acceptors.entries())
    for (const [b, prepared] of prepares.entries()) {
      if (prepared && b > maxBal)
        yield {
          label: `1b(${a}, ${b})`,
          state: {
            ...state,
            acceptors: acceptors.with(a, [b, maxVBal, maxVal]),
            promises: promises.with(b, (promises[b] ?? []).with(a, [maxVBal, maxVal])),
          },
        };
      const v = proposals[b] ?? noValue;
      const ballotVotes = votes[b] ?? [];
      if (v !== noValue && b >= maxBal && (witnesses || ballotVotes[a] !== true))
        yield {
          label: `2b(${a}, ${b}, ${v})`,
          state: {
            ...state,
            acceptors: acceptors.with(a, [b, b, v]),
            votes: votes.with(b, ballotVotes.with(a, true)),
          },
        };
    }
}

/** The values that some quorum has voted for at one ballot. */
function chosenValues({ acceptors, proposals, votes }: State): ReadonlySet<number> {
  const size = Math.floor(acceptors.length / 2) + 1;
  return new Set(
    proposals.filter((_, b) => (votes[b] ?? []).filter((voted) => voted).length >= size),
  );
}

export const paxosMessages = defineTransitionSystem({
  name: 'calibration/paxos-messages',
  description: 'Single-decree Paxos over a message set, with counts published for TLC.',
  parameters,
  initial: ({ acceptors, ballots }): readonly State[] => [
    {
      acceptors: range(acceptors).map(() => [noValue, noValue, noValue]),
      prepares: range(ballots).map(() => false),
      promises: range(ballots).map(() => range(acceptors).map(() => null)),
      proposals: range(ballots).map(() => noValue),
      votes: range(ballots).map(() => range(acceptors).map(() => false)),
    },
  ],
  *next(state, values) {
    yield* leaderSteps(state, values);
    yield* acceptorSteps(state, values);
  },
  properties: ({ invariant, transition }) => [
    invariant('one value is chosen', (state) => chosenValues(state).size <= 1, {
      description: 'At most one value gets the votes of a quorum in any ballot.',
    }),
    transition(
      'one value per ballot',
      markReadOnly((before, after) =>
        before.proposals.every((v, b) => v === noValue || v === (after.proposals[b] ?? noValue)),
      ),
      { description: 'Two 2a messages of one ballot carry the same value.' },
    ),
    invariant(
      'acceptors remember their votes',
      ({ acceptors, proposals, votes }) =>
        acceptors.every(
          ([maxBal, maxVBal, maxVal], a) =>
            maxBal >= maxVBal &&
            (maxVBal === noValue
              ? maxVal === noValue
              : votes[maxVBal]?.[a] === true && proposals[maxVBal] === maxVal),
        ),
      { description: 'maxVBal and maxVal are the vote of a 2b that was sent, or none.' },
    ),
    invariant(
      'promises tell the truth',
      ({ promises, proposals, votes }) =>
        promises.every((reports) =>
          reports.every(
            (report, a) =>
              report === null ||
              (report[0] === noValue
                ? report[1] === noValue
                : votes[report[0]]?.[a] === true && proposals[report[0]] === report[1]),
          ),
        ),
      { description: 'The vote that a 1b reports matches a 2b of its acceptor, or is empty.' },
    ),
  ],
});
