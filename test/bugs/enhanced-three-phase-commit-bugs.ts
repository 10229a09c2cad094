/**
 * Planted bugs in E3PC, each a small change of one rule: bugs specific to E3PC, and those bugs of quorum three-phase
 * commit that appear with a single participant. Bugs that need a cascade of failures are checked starting from the
 * middle of a cascade, in test/protocols/quorum-three-phase-commit/cascade.integration.test.ts.
 */
import type { PlantedBug } from './planted-bug.ts';
import { withQuorums, bugs as withSkeensQuorums } from './quorum-three-phase-commit-bugs.ts';

export const bugs: readonly PlantedBug[] = [
  {
    name: 'half-is-enough',
    mutation: 'Half of the participants serve as a majority.',
    source: 'Skeen 1982, where one quorum serves for both',
    variation: {
      patch: Object.fromEntries(
        ['coordinator', 'participant'].map((machine) => [
          machine,
          (config) => withQuorums(config, { commitQuorum: 1, abortQuorum: 1 }),
        ]),
      ),
    },
    breaks: ['AC1 agreement'],
    parameters: { participants: 2, votes: 'yes', elections: 1 },
    scope: { crashes: 0 },
    scenario: 'partition-minimal',
  },
  {
    name: 'waiting-is-committable',
    mutation:
      'The coordinator commits although there is no latest attempt and all sites are waiting.',
    source: 'own: the commit rule without a pre-committed site',
    variation: { provide: { participant: { guards: { commitRuleHolds: () => true } } } },
    breaks: ['AC1 agreement'],
    parameters: { participants: 1, votes: 'yes', elections: 1 },
    scope: { crashes: 1 },
  },
  ...withSkeensQuorums.filter(({ parameters }) => parameters.participants === 1),
];
