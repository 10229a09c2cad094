/** The nodes of quorum three-phase commit and of E3PC: a coordinator, and participants with weights. */
import { constant } from '../../../model/data/distribution.ts';
import { integer, oneOf } from '../../../model/data/parameters.ts';
import { type Delay, defineProcess, replicate } from '../../../model/machine/process.ts';
import { missingVoters, participantNames, voteChoices, votingParameters } from '../votes.ts';
import { coordinator, type RecoveredState } from './coordinator.ts';
import type { CoordinatorRecord, ParticipantRecord } from './messages.ts';
import type { participant } from './participant.ts';
import type { InDoubtState, ParticipantInput, Recovered } from './participant-rules.ts';
import { firstEpoch, leaderOf, type Quorums, roundOf, type Sites } from './quorums.ts';

/** The parameters of both protocols. */
export const parameters = {
  ...votingParameters,
  weights: {
    kind: 'parameter',
    default: '' as string,
    description:
      'the weights of the participants, such as 2,1,1; empty: 1 each; the coordinator has none',
  },
  elections: integer(10_000, {
    min: 0,
    max: 1_000_000,
    description: 'the number of epochs after the first; p1, p2, ... lead them in turn',
  }),
  timeouts: oneOf(
    ['growing', 'fixed'],
    'the election timeouts: growing (doubled after every site has had a turn) or fixed',
  ),
} as const;

/** Recovers a participant's state from its disk. */
function recoverParticipant(records: readonly ParticipantRecord[]): Recovered {
  const last = records.at(-1);
  if (last?.record === 'commit' || last?.record === 'abort') return { found: last.record };
  if (!records.some(({ record }) => record === 'prepared')) return { found: 'nothing' };
  let doubt: InDoubtState = { standing: 'waiting', attempt: 0, epoch: firstEpoch };
  for (const entry of records) {
    if (entry.record === 'elected') doubt = { ...doubt, epoch: entry.epoch };
    if (entry.record === 'pre-commit')
      doubt = { standing: 'pre-committed', attempt: entry.epoch, epoch: entry.epoch };
    if (entry.record === 'pre-abort')
      doubt = { standing: 'pre-aborted', attempt: entry.epoch, epoch: entry.epoch };
  }
  return { found: 'doubt', ...doubt };
}

const recoverCoordinator = (records: readonly CoordinatorRecord[]): RecoveredState =>
  records.at(-1)?.record ?? 'nothing';

/**
 * The election timeout of the participant with that index. It grows with the index, so that candidates do not collide,
 * and doubles after each round of elections. Otherwise a coordinator with a slow disk or link would be replaced
 * repeatedly before it could decide. Under partial synchrony the timeouts eventually exceed the unknown bound on delays
 * (Dwork, Lynch and Stockmeyer 1988; Chandra and Toueg 1996).
 */
function electionTimeoutOf(
  sites: Sites,
  index: number,
  timeouts: string,
): Delay<typeof participant> {
  const initialMs = 200 + 100 * index;
  if (timeouts === 'fixed') return constant(initialMs);
  return ({ context: { epoch } }) =>
    constant(initialMs * 2 ** Math.min(roundOf(sites, epoch), maxDoublings));
}

/** Caps the exponential back-off at a factor of 1024, which gives minutes. Without a cap it would overflow. */
const maxDoublings = 10;

/** The nodes, with the participant machine of either protocol. */
export function nodesOf(
  {
    participants,
    votes,
    elections,
    timeouts,
  }: {
    readonly participants: number;
    readonly votes: string;
    readonly elections: number;
    readonly timeouts: string;
  },
  quorums: Quorums,
  machine: typeof participant,
) {
  const sites: Sites = {
    coordinator: 'coordinator',
    participants: participantNames(participants),
  };
  return {
    coordinator: defineProcess({
      machine: coordinator,
      input: { ...sites, ...quorums },
      suspects: {
        voteTimeout: ({ context }) => missingVoters(context),
      },
      delays: { voteTimeout: constant(100), resend: constant(50) },
      operations: [{ type: 'BEGIN' }],
      recover: (records) => ({ ...sites, ...quorums, recovered: recoverCoordinator(records) }),
    }),
    ...replicate('p', participants, (id, index) => {
      const input: ParticipantInput = { ...sites, ...quorums, self: id, elections };
      return defineProcess({
        machine,
        input,
        delays: {
          patience: constant(200),
          suspicion: electionTimeoutOf(sites, index, timeouts),
          answerTimeout: constant(200),
          retry: constant(100),
          resend: constant(50),
        },
        suspects: {
          patience: ['coordinator'],
          suspicion: ({ context }) => [leaderOf(context, context.epoch)],
          answerTimeout: ({ context }) =>
            context.participants.filter((address) => context.reports[address] === undefined),
        },
        choices: voteChoices({ participants, votes }, index),
        recover: (records) => ({ ...input, recovered: recoverParticipant(records) }),
      });
    }),
  };
}
