/** Single-decree Paxos as a system: proposers, acceptors and learners, on nodes of their own or sharing them. */

import { constant, uniform } from '../../../model/data/distribution.ts';
import { UserError } from '../../../model/data/errors.ts';
import { integer, oneOf } from '../../../model/data/parameters.ts';
import type { Address } from '../../../model/machine/effects.ts';
import {
  defineNode,
  defineProcess,
  type Node,
  type Process,
} from '../../../model/machine/process.ts';
import { defineSystem } from '../../../model/system/system.ts';
import { variant } from '../../../model/system/variant.ts';
import { withRequests } from '../../lemmas/index.ts';
import { statesOnly } from '../../progress.ts';
import { agreement, integrity, validity } from '../properties.ts';
import { type AcceptorInput, acceptor, recoveredAcceptor } from './acceptor.ts';
import { paxosDisplay, paxosRules } from './display.ts';
import { type LearnerInput, learner } from './learner.ts';
import { paxosLemmas } from './lemmas.ts';
import { nonBlocking, progress, termination } from './liveness.ts';
import { observer, quorumsOf } from './observer.ts';
import {
  ballotOrder,
  decidedIsChosen,
  oneChosen,
  oneValuePerBallot,
  promisesKept,
  proposers,
  safeAt,
  truthful1b,
} from './properties.ts';
import { type ProposerInput, proposer, recoveredProposer } from './proposer.ts';
import { validateQuorums } from './quorums.ts';
import { scenarios } from './scenarios.ts';
import { paxosStages } from './stages.ts';
import { blocked, settled } from './waiting.ts';

const parameters = {
  proposers: integer(2, { min: 1, max: 20, description: 'proposers; the i-th proposes vi' }),
  acceptors: integer(3, { min: 1, max: 50, description: 'acceptors' }),
  learners: integer(1, {
    min: 0,
    max: 50,
    description: 'additional learners, besides the one on each proposer’s node',
  }),
  placement: oneOf(
    ['apart', 'together'],
    'apart: nodes p1.., a1.., l1..; together: nodes s1.. with an acceptor each, the first also with proposers and learners',
  ),
  phase1Quorum: integer(0, {
    min: 0,
    max: 50,
    description: 'the phase 1 quorum size; 0 means a majority',
  }),
  phase2Quorum: integer(0, {
    min: 0,
    max: 50,
    description: 'the phase 2 quorum size; 0 means a majority',
  }),
  mayMiss: {
    kind: 'parameter',
    default: false,
    description: 'allow phase 1 and phase 2 quorums that do not intersect, to show what breaks',
  },
  thrifty: {
    kind: 'parameter',
    default: false,
    description: 'contact only a quorum of acceptors, until one of them does not respond',
  },
  backOff: oneOf(
    ['random', 'fixed', 'none'],
    'the backoff of a rejected proposer: randomized and exponential, 5 ms, or none',
  ),
  ballots: integer(1000, {
    min: 1,
    max: 1_000_000,
    description: 'the highest ballot; a proposer that needs a higher one stops',
  }),
} as const;

/** The parameters that set the number of processes in each role, their placement and the quorum sizes. */
interface Sizes {
  readonly proposers: number;
  readonly acceptors: number;
  readonly learners: number;
  readonly placement: string;
  readonly phase1Quorum: number;
  readonly phase2Quorum: number;
  readonly mayMiss: boolean;
}

/** Throws a UserError for inconsistent sizes. */
function validateSizes(sizes: Sizes): void {
  const { acceptors, placement, mayMiss } = sizes;
  validateQuorums(acceptors, quorumsOf({ ...sizes }), mayMiss);
  for (const name of ['proposers', 'learners'] as const)
    if (placement === 'together' && sizes[name] > acceptors)
      throw new UserError(
        `${name} is ${sizes[name]}; with placement=together each shares a node with one of the ${acceptors} acceptors, so it must be ${acceptors} or less`,
        'invalid-parameter',
      );
}

/** The addresses of the processes, by role. */
interface RoleAddresses {
  readonly proposers: readonly Address[];
  readonly acceptors: readonly Address[];
  readonly learners: readonly Address[];
  readonly ownLearners: readonly Address[];
}

const numberedNames = (count: number, name: (index: number) => string): readonly string[] =>
  Array.from({ length: count }, (_, index) => name(index + 1));

function roleAddressesOf(sizes: Sizes): RoleAddresses {
  const isColocated = sizes.placement === 'together';
  const proposerNode = (index: number): string => (isColocated ? `s${index}` : `p${index}`);
  return {
    proposers: numberedNames(sizes.proposers, (index) => `${proposerNode(index)}/proposer`),
    ownLearners: numberedNames(sizes.proposers, (index) => `${proposerNode(index)}/learner`),
    acceptors: numberedNames(sizes.acceptors, (index) =>
      isColocated ? `s${index}/acceptor` : `a${index}`,
    ),
    learners: numberedNames(sizes.learners, (index) =>
      isColocated ? `s${index}/learner` : `l${index}`,
    ),
  };
}

/** Exponential back-off with jitter: up to 50 ms after the first rejection, then up to 100, and so on up to 1600. */
const randomBackOff = ({ context: { round } }: { readonly context: { readonly round: number } }) =>
  uniform(0, 25 * 2 ** Math.min(round, 6));

const backOffs = { random: randomBackOff, fixed: constant(5), none: constant(0) } as const;

/** Single-decree Paxos with durable promises, NACKs, back-off and flexible quorums. */
export const paxos = defineSystem({
  name: 'paxos',
  description:
    'Single-decree Paxos: durable promises, duelling proposers with backoff, flexible quorums.',
  parameters,
  nodes: (values): Readonly<Record<string, Process | Node>> => {
    validateSizes(values);
    const addresses = roleAddressesOf(values);
    const { phase1: phase1Quorum, phase2: phase2Quorum } = quorumsOf({ ...values });

    const proposerOf = (index: number): Process => {
      // A proposer that shares its node with an acceptor contacts that acceptor first.
      const nearestAcceptor = values.placement === 'together' ? index - 1 : 0;
      const input: ProposerInput = {
        index,
        proposers: values.proposers,
        ballots: values.ballots,
        acceptors: [
          ...addresses.acceptors.slice(nearestAcceptor),
          ...addresses.acceptors.slice(0, nearestAcceptor),
        ],
        phase1Quorum,
        phase2Quorum,
        thrifty: values.thrifty,
        value: `v${index}`,
      };
      return defineProcess({
        machine: proposer,
        input,
        delays: {
          resend: constant(100),
          backOff: backOffs[values.backOff as keyof typeof backOffs],
        },
        operations: [{ type: 'PROPOSE' }],
        recover: (records) => ({ ...input, recovered: recoveredProposer(records) }),
      }) as Process;
    };

    const acceptorInput: AcceptorInput = {
      learners: addresses.learners,
      ownLearners: addresses.ownLearners,
    };
    const acceptorProcess = defineProcess({
      machine: acceptor,
      input: acceptorInput,
      recover: (records) => ({ ...acceptorInput, recovered: recoveredAcceptor(records) }),
    }) as Process;

    const learnerOf = (address: Address): Process => {
      const everyLearner = [...new Set([...addresses.ownLearners, ...addresses.learners])];
      const position = addresses.ownLearners.indexOf(address);
      const input: LearnerInput = {
        phase2Quorum,
        asks: addresses.learners.includes(address)
          ? [...addresses.acceptors, ...everyLearner.filter((other) => other !== address)]
          : [],
        proposer: addresses.proposers[position] ?? null,
      };
      return defineProcess({
        machine: learner,
        input,
        delays: { inquiry: constant(100) },
        recover: () => input,
      }) as Process;
    };

    const nodes: Record<string, Process | Node> = {};
    if (values.placement === 'apart') {
      for (const [position, learnerAddress] of addresses.ownLearners.entries())
        nodes[`p${position + 1}`] = defineNode({
          processes: { proposer: proposerOf(position + 1), learner: learnerOf(learnerAddress) },
        });
      for (const address of addresses.acceptors) nodes[address] = acceptorProcess;
      for (const address of addresses.learners) nodes[address] = learnerOf(address);
      return nodes;
    }
    for (let index = 1; index <= values.acceptors; index++)
      nodes[`s${index}`] = defineNode({
        processes: {
          ...(index <= values.proposers && { proposer: proposerOf(index) }),
          acceptor: acceptorProcess,
          ...(index <= Math.max(values.proposers, values.learners) && {
            learner: learnerOf(`s${index}/learner`),
          }),
        },
      });
    return nodes;
  },
  network: { order: 'unordered', loss: true, duplication: true },
  timing: 'asynchronous',
  scope: { crashes: 1 },
  observe: observer,
  properties: [
    agreement,
    validity,
    integrity,
    oneChosen,
    decidedIsChosen,
    oneValuePerBallot,
    ballotOrder,
    promisesKept,
    safeAt,
    truthful1b,
    nonBlocking,
    termination,
  ],
  lemmas: paxosLemmas,
  observeForLemmas: withRequests,
  settled,
  blocked,
  progress: statesOnly,
  /** The active proposers. */
  primaries: (view) =>
    proposers(view)
      .filter((process) => process.in('preparing') || process.in('accepting'))
      .map(({ node }) => node),
  scenarios,
  fuzz: {
    parameters: { proposers: [1, 3], acceptors: [2, 4], placement: ['together'], thrifty: [true] },
  },
  display: paxosDisplay,
  rules: paxosRules,
  stages: paxosStages,
  benchmark: {
    parameters: (acceptors) => ({ acceptors }),
    sites: ({ acceptors, proposers }) =>
      Array.from({ length: acceptors }, (_, index) => [
        ...(index < proposers ? [`p${index + 1}`] : []),
        `a${index + 1}`,
      ]),
    once: true,
  },
});

/**
 * The variant for model checking. As in Lamport's specifications, the network is a set of messages that only grows,
 * which covers loss, duplication and reordering with the fewest states.
 */
export const paxosOverSet = variant(paxos, 'set', {
  description: 'Paxos over a message set that only grows, for exhaustive checks.',
  network: { order: 'set', idle: 'disabled' },
  parameters: { ballots: 2, learners: 0, placement: 'together' },
});

/**
 * A variant that checks whether a value is eventually chosen. With `crashes=0`, this holds for one proposer but not for
 * two. With the default of one crash it fails, because a crashed proposer need not restart.
 */
export const progressQuestion = variant(paxosOverSet, 'progress', {
  description: 'Checks whether a proposal leads to a chosen value on every fair execution.',
  properties: [agreement, oneChosen, progress],
  parameters: { proposers: 1 },
});
