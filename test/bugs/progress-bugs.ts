/** Planted bugs that cost a protocol its progress, but only after a fault. */
import { not } from 'xstate';
import type { Variation } from '../../src/index.ts';
import { noCatchUp } from './multi-paxos-bugs.ts';
import { type Config, withState } from './planted-bug.ts';
import { lostForward } from './primary-backup-bugs.ts';

/** A server that has not heard of its own promotion ignores candidates, against section 4.1 of the dissertation. */
export const learnerDoesNotVote: Variation = {
  patch: {
    server: (config) => {
      const on = config.on as Record<string, unknown>;
      const ignoring = (type: string) => [type, [{ guard: not('isElectable') }, on[type]].flat()];
      return {
        ...config,
        on: { ...on, ...Object.fromEntries(['RequestVote', 'PreVote'].map(ignoring)) },
      };
    },
  },
};

const withoutTimers = ({ after: _, states, ...state }: Config): Config => ({
  ...state,
  ...(states && {
    states: Object.fromEntries(
      Object.entries(states).map(([name, inner]) => [name, withoutTimers(inner)]),
    ),
  }),
});

export const neverTimesOut = (machine: string): Variation => ({
  patch: { [machine]: withoutTimers },
});

export const proposerDoesNotRetry: Variation = {
  patch: { proposer: (config) => withState(config, 'accepting', withoutTimers) },
};

const neverStandsAgain: Variation = {
  recover: { server: (records, original) => ({ ...(original(records) as object), lastTerm: 0 }) },
};

const nobodyTakesOver: Variation = {
  provide: {
    server: {
      guards: {
        mayTakeBallot: ({ context }: { context: { maxBal: number } }) => context.maxBal === 0,
      },
    },
  },
};

/** For each system with stages: a bug, the number of a stage that finds it, and a property that it breaks. */
export const progressBugs: Readonly<
  Record<string, readonly [bug: Variation, stage: number, breaks: string]>
> = {
  'two-phase-commit/locks': [neverTimesOut('coordinator'), 1, 'AC5 termination'],
  'two-phase-commit/replicated': [neverTimesOut('participant'), 2, 'AC5 termination'],
  'paxos-commit': [neverTimesOut('participant'), 2, 'progress'],
  'paxos-commit/faster': [neverTimesOut('participant'), 2, 'progress'],
  'three-phase-commit/quorum': [neverTimesOut('participant'), 1, 'decision spreads'],
  'three-phase-commit/quorum/connected': [
    neverTimesOut('participant'),
    1,
    'connected quorum decides',
  ],
  'three-phase-commit/enhanced': [neverTimesOut('participant'), 1, 'connected quorum decides'],
  paxos: [proposerDoesNotRetry, 1, 'termination'],
  'multi-paxos': [noCatchUp.variation, 2, 'termination'],
  'multi-paxos/set': [nobodyTakesOver, 1, 'termination'],
  'kv-multi-paxos': [noCatchUp.variation, 1, 'termination'],
  'primary-backup': [lostForward.variation, 1, 'progress'],
  'primary-backup/set': [neverTimesOut('view-server'), 1, 'progress'],
  raft: [neverStandsAgain, 3, 'progress'],
  'kv-raft': [neverStandsAgain, 2, 'progress'],
  'raft-members': [learnerDoesNotVote, 3, 'progress'],
};
