/** The grader of lab 2: one run of the real three-phase commit, then the student's rule in termination-system.ts. */
import { type AnySystem, run, runFileOf } from '../index.ts';
import { threePhaseCommit } from '../protocols/index.ts';
import { story } from '../reports/story/story.ts';
import {
  forAll,
  type Lab,
  type LabTest,
  type ModelCheck,
  modelCheck,
  oneOf,
  type Requirement,
  range,
  traceWidth,
} from './lab.ts';
import { type Responses, type TerminationRule, terminationSystem } from './termination-system.ts';

type Rules = {
  splitNetwork(): { readonly side: readonly string[]; readonly atMs: number };
  decide: TerminationRule;
};

const agreement = 'agreement';
const progress = 'the majority decides';
const noFault = { crashes: 0, partitions: 0 };
const oneCrash = { crashes: 1, restarts: 0, partitions: 0 };
const onePartition = { crashes: 0, partitions: 1 };

const satisfies = ({ decide }: Rules, options: ModelCheck): LabTest =>
  modelCheck(terminationSystem(decide), options);

function violatesAgreement({ splitNetwork }: Rules): LabTest {
  return {
    system: threePhaseCommit as AnySystem,
    run() {
      const { side, atMs } = splitNetwork();
      const result = run(threePhaseCommit, {
        seed: 1,
        scenario: 'fault-free',
        faults: [{ fault: 'partition', groups: [side], atMs, forMs: 2000 }],
        trace: true,
      });
      const property = result.properties.find(({ name }) => name === 'AC1 agreement');
      if (property?.verdict === 'violated') return undefined;
      return {
        reason: 'With your partition all sites still agree.',
        trace: story(result, { width: traceWidth, lines: 24 }),
        file: runFileOf(result),
      };
    },
  };
}

/** Every input of `decide` for up to nine sites. The coordinator always counts itself. */
const allInputs: readonly Responses[] = range(2, 9).flatMap((sites) =>
  range(1, sites).flatMap((count) =>
    range(0, count).map((committable) => ({ uncertain: count - committable, committable, sites })),
  ),
);

const countOf = ({ uncertain, committable }: Responses): number => uncertain + committable;
const describeResponses = ({ uncertain, committable }: Responses): string =>
  `${uncertain} uncertain and ${committable} committable`;

/** Tests that the rule commits when it should, since a rule that never commits trivially satisfies agreement. */
const commitTests = (rules: Rules): readonly LabTest[] => [
  satisfies(rules, { scope: noFault, properties: ['abort only after a no vote', progress] }),
  forAll(
    allInputs.filter(({ committable, sites }) => committable === sites),
    (input) =>
      rules.decide(input) !== 'commit' &&
      `All ${input.sites} sites are committable, and your rule does not commit.`,
  ),
];

const majorityDecides = ({ decide }: Rules): LabTest =>
  forAll(
    allInputs.filter((input) => 2 * countOf(input) > input.sites),
    (input) => {
      const decision = decide(input);
      const prefix = `With ${describeResponses(input)} of ${input.sites} sites, your rule`;
      if (decision === 'wait') return `${prefix} waits, although a majority has responded.`;
      if (decision === 'commit' && input.committable === 0 && input.uncertain < input.sites)
        return `${prefix} commits, although a silent site may have voted no.`;
      if (decision === 'abort' && input.uncertain === 0)
        return `${prefix} aborts, although a silent site may have committed.`;
      return false;
    },
  );

/**
 * Tests that two disjoint groups of sites never decide differently. If neither group has a committable site, only
 * groups that exclude the first site (the original coordinator) are considered.
 */
const sidesAgreeTest = ({ decide }: Rules): LabTest =>
  forAll(allInputs, (committing) => {
    if (decide(committing) !== 'commit') return false;
    const aborting = allInputs.find((input) => {
      const firstSite = committing.committable + input.committable === 0 ? 1 : 0;
      const isDisjoint = countOf(committing) + countOf(input) + firstSite <= committing.sites;
      return input.sites === committing.sites && isDisjoint && decide(input) === 'abort';
    });
    return (
      aborting !== undefined &&
      `With ${committing.sites} sites, a side with ${describeResponses(committing)} commits, while a side with ${describeResponses(aborting)} aborts.`
    );
  });

const requirements: readonly Requirement<Rules>[] = [
  {
    title: 'Your partition makes three-phase commit violate agreement.',
    hint: 'When is PRE_COMMIT in flight? Which sites must receive it, and which must not?',
    points: 2,
    tests: (rules) => [violatesAgreement(rules)],
  },
  {
    title: 'If nothing fails and all sites vote yes, all commit.',
    hint: 'What does the rule return if every site is committable?',
    points: 1,
    tests: commitTests,
  },
  {
    title: 'If one site crashes, the others decide and agree.',
    hint: 'Two of three sites respond. What may the third have decided before it crashed?',
    points: 2,
    tests: (rules) => [
      ...commitTests(rules),
      satisfies(rules, { scope: oneCrash, properties: [agreement, progress] }),
    ],
  },
  {
    title: 'Under a partition, a majority decides and no site disagrees.',
    hint: 'Which numbers does each side see, and what does the rule return for them?',
    points: 4,
    tests: (rules) => [
      ...commitTests(rules),
      satisfies(rules, { scope: onePartition, properties: [agreement, progress] }),
      majorityDecides(rules),
    ],
  },
  {
    title: 'The two sides of a partition agree at any cluster size, also if they are equal halves.',
    hint: 'How many responses does each side count, and can the other side count as many?',
    points: 1,
    tests: (rules) => [
      satisfies(rules, { parameters: { sites: 2 }, scope: onePartition, properties: [agreement] }),
      sidesAgreeTest(rules),
    ],
  },
];

const nodes = ['coordinator', 'p1', 'p2', 'p3'];

function isPartition(value: unknown): boolean {
  const { side, atMs } = (value ?? {}) as { readonly side?: unknown; readonly atMs?: unknown };
  const isSide =
    Array.isArray(side) && side.length > 0 && side.every((node) => nodes.includes(node));
  return isSide && new Set(side).size < nodes.length && Number.isFinite(atMs) && Number(atMs) >= 0;
}

export const partition: Lab<Rules> = {
  title: 'Lab 2: three-phase commit under a partition',
  returns: {
    splitNetwork: {
      isValid: isPartition,
      expected: `one to three of ${nodes.join(', ')}, and a time, such as { side: ['p3'], atMs: 5 }`,
    },
    decide: oneOf('commit', 'abort', 'wait'),
  },
  requirements,
};
