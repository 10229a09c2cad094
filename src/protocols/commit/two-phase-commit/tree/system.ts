/** Tree two-phase commit as a system: the coordinator is the root, the participants fill the levels below. */

import { constant } from '../../../../model/data/distribution.ts';
import { integer } from '../../../../model/data/parameters.ts';
import { defineProcess, replicate } from '../../../../model/machine/process.ts';
import { defineSystem } from '../../../../model/system/system.ts';
import { withRequests } from '../../../lemmas/index.ts';
import { commitBenchmark } from '../../benchmark.ts';
import { commitDisplay } from '../../display.ts';
import { commitLemmas } from '../../lemmas.ts';
import {
  agreement,
  commitValidity,
  durabilityOf,
  finality,
  nonTriviality,
  observer,
} from '../../properties.ts';
import { participantNames, voteChoices, votingParameters } from '../../votes.ts';
import type { SiteRecord } from './messages.ts';
import { blocked, settled, termination } from './properties.ts';
import { scenarios } from './scenarios.ts';
import { type SiteInput, site } from './site.ts';

/** Builds a complete tree in which each site has `fanOut` children, filled level by level. Site 0 is the root. */
function treeOf(sites: number, fanOut: number) {
  const parentOf = (index: number): number => Math.floor((index - 1) / fanOut);
  const childrenOf = (position: number): readonly number[] =>
    Array.from({ length: fanOut }, (_, index) => fanOut * position + index + 1).filter(
      (child) => child < sites,
    );
  const depthOf = (index: number): number => (index === 0 ? 0 : 1 + depthOf(parentOf(index)));
  const heightOf = (index: number): number =>
    Math.max(0, ...childrenOf(index).map((child) => 1 + heightOf(child)));
  return { parentOf, childrenOf, depthOf, heightOf };
}

/** Recovers the state from the log. A decision with an `end` record has been acknowledged by all children. */
function recoverSite(records: readonly SiteRecord[]): NonNullable<SiteInput['recovered']> {
  const hasEnded = records.some(({ record }) => record === 'end');
  for (const entry of records)
    if (entry.record === 'commit' || entry.record === 'abort')
      return { found: entry.record, notify: hasEnded ? [] : entry.notify };
  const isPrepared = records.some(({ record }) => record === 'prepared');
  return { found: isPrepared ? 'prepared' : 'none', notify: [] };
}

/**
 * Tree two-phase commit, presumed nothing, with recovery and retransmission. A site in doubt queries its parent or,
 * optionally, all sites.
 */
export const treeCommit = defineSystem({
  name: 'two-phase-commit/tree',
  description:
    'Tree two-phase commit: each site collects the votes of its children, and then votes for its subtree.',
  parameters: {
    participants: integer(3, {
      min: 1,
      max: 50,
      description: 'participants, named p1, p2, ... level by level; the coordinator is the root',
    }),
    fanOut: integer(2, {
      min: 1,
      max: 50,
      description: 'the maximum number of children per site; 1 gives a chain',
    }),
    votes: votingParameters.votes,
    cooperative: {
      kind: 'parameter',
      default: false,
      description: 'in-doubt sites query all other sites, not only their parent',
    },
  },
  nodes: ({ participants, fanOut, votes, cooperative }) => {
    const names = participantNames(participants);
    const sites = ['coordinator', ...names];
    const { parentOf, childrenOf, depthOf, heightOf } = treeOf(sites.length, fanOut);
    const height = heightOf(0);
    const namesAt = (indexes: readonly number[]) => indexes.map((index) => sites[index] as string);
    const siteAt = (position: number) => {
      const parent = position === 0 ? [] : namesAt([parentOf(position)]);
      const others = sites.filter((_, index) => index !== position);
      const input: SiteInput = {
        parent,
        children: namesAt(childrenOf(position)),
        asks: cooperative ? others : parent,
      };
      return defineProcess({
        machine: site,
        input,
        // Timeouts depend on the depth: requests reach lower sites later, and votes reach higher sites later.
        delays: {
          patience: constant(150 + 50 * depthOf(position)),
          voteTimeout: constant(100 * Math.max(1, heightOf(position))),
          doubt: constant(90 + 60 * height),
          resend: constant(100),
        },
        suspects: {
          patience: parent,
          voteTimeout: ({ context }) =>
            context.children.filter((child) => ![...context.yes, ...context.no].includes(child)),
        },
        choices: voteChoices({ participants, votes }, position),
        ...(position === 0 ? { operations: [{ type: 'BEGIN' as const }] } : {}),
        recover: (records: readonly SiteRecord[]) => ({
          ...input,
          recovered: recoverSite(records),
        }),
      });
    };
    return {
      coordinator: siteAt(0),
      ...replicate('p', participants, (_, index) => siteAt(index)),
    };
  },
  network: { order: 'unordered', loss: true, duplication: true },
  timing: 'asynchronous',
  scope: { crashes: 1 },
  observe: observer,
  properties: [
    agreement,
    finality,
    commitValidity,
    nonTriviality,
    durabilityOf('nothing'),
    termination,
  ],
  lemmas: commitLemmas,
  observeForLemmas: withRequests,
  settled,
  blocked,
  primaries: () => ['coordinator'],
  spans: { inDoubt: { from: 'uncertain', to: 'certain' } },
  scenarios,
  fuzz: {
    parameters: {
      participants: [2, 4],
      fanOut: [1],
      votes: ['any', 'one-no'],
      cooperative: [true],
    },
  },
  display: commitDisplay,
  benchmark: commitBenchmark,
});
