/**
 * The statechart of a Multi-Paxos server (Lamport 1998; Paxos Made Simple 2001, section 3). It is the acceptor and
 * learner of every slot, and the leader while its ballot is the highest. Its guards and actions are in accepting.ts,
 * learning.ts, leading.ts, group-commit.ts and serving.ts.
 */
import { and, not } from 'xstate';
import { acceptingActions, acceptingGuards } from './accepting.ts';
import { groupCommitActions, groupCommitGuards, proposeBatch } from './group-commit.ts';
import { leadingActions, leadingGuards } from './leading.ts';
import { learningActions, learningGuards } from './learning.ts';
import { serverSetup } from './server-state.ts';
import { servingActions, servingGuards } from './serving.ts';

export const server = serverSetup
  .extend({
    guards: {
      ...acceptingGuards,
      ...learningGuards,
      ...servingGuards,
      ...leadingGuards,
      ...groupCommitGuards,
    },
    actions: {
      ...acceptingActions,
      ...learningActions,
      ...servingActions,
      ...leadingActions,
      ...groupCommitActions,
    },
  })
  .createMachine({
    id: 'server',
    context: ({ input: { recovered, initial = null, ...input } }) => ({
      ...input,
      maxBal: recovered?.maxBal ?? 0,
      votes: recovered?.votes ?? [],
      log: [],
      state: initial,
      announced: { ballot: 0, chosen: 0 },
      told: { first: 0, commands: [] },
      reports: {},
      counts: {},
      clients: {},
    }),
    initial: 'starting',
    states: {
      /** Emits the `voted` mark again after a restart, in case the crash came between the forced write and the mark. */
      starting: {
        always: [
          { guard: 'hasVotes', target: 'serving', actions: 'markVoted' },
          { target: 'serving' },
        ],
      },
      serving: {
        initial: 'following',
        always: [
          { guard: 'nextIsTold', actions: ['applyTold', 'markApplied', 'execute'] },
          { guard: 'hasTold', actions: 'forgetTold' },
          { guard: 'nextIsAnnounced', actions: ['applyVoted', 'markApplied', 'execute'] },
        ],
        on: {
          '1a': [
            {
              guard: 'mayPromise',
              target: '.following',
              actions: ['promise', 'forgetLeadership', 'forcePromise', 'send1b'],
            },
            { guard: 'hasPromised', actions: 'send1b' },
            { actions: 'refuse' },
          ],
          '2a': [
            /** A duplicate or retransmission gets the same response. */
            {
              guard: and(['isOfThisBallot', 'hasVotedSo']),
              target: '.following',
              actions: ['noteAnnounced', 'forgetLeadership', 'send2b', 'askForMissing'],
            },
            {
              guard: 'mayVote',
              target: '.following',
              actions: [
                'vote',
                'noteAnnounced',
                'forgetLeadership',
                'forceVotes',
                'markVoted',
                'send2b',
                'askForMissing',
              ] as const,
            },
            { actions: 'refuse' },
          ],
          HEARTBEAT: [
            {
              guard: 'isCurrent',
              target: '.following',
              actions: ['noteAnnounced', 'forgetLeadership', 'askForMissing'],
            },
            { actions: 'refuse' },
          ],
          CATCH_UP: { guard: 'hasMore', actions: 'tellChosen' },
          CHOSEN: { actions: 'noteTold' },
          /** A deposed leader's votes count like any others. */
          SAVED: { actions: 'markVoted' },
          REQUEST: [
            { guard: 'isApplied', actions: 'replyAgain' },
            { guard: 'knowsLeader', actions: 'redirect' },
          ],
        },
        states: {
          following: { after: { suspicion: 'choosingBallot' } },
          choosingBallot: {
            always: [
              {
                guard: 'mayTakeBallot',
                target: 'preparing',
                actions: ['takeBallot', 'forcePromise'],
              },
              { target: 'exhausted' },
            ],
          },
          /** Phase 1, once for all slots from the first that is not known to be chosen. */
          preparing: {
            initial: 'asking',
            always: [
              {
                guard: and(['hasPhase1Quorum', 'nothingReported']),
                target: 'leading',
                actions: 'forgetReports',
              },
              {
                guard: 'hasPhase1Quorum',
                target: 'leading',
                actions: ['adoptVotes', 'forgetReports', 'send2aOpen', 'forceOpen', 'markVoted'],
              },
            ],
            on: {
              '1b': { guard: 'isOfThisBallot', actions: 'collectPromise' },
              NACK: { guard: 'isRefused', target: 'following', actions: 'forgetReports' },
            },
            states: {
              asking: {
                entry: 'send1a',
                after: { resend: { target: 'asking', reenter: true } },
              },
            },
          },
          leading: {
            type: 'parallel',
            always: {
              guard: 'hasPhase2Quorum',
              actions: ['applyVoted', 'markApplied', 'replyToClient', 'execute', 'forgetApplied'],
            },
            on: {
              REQUEST: [
                { guard: 'isApplied', actions: 'replyAgain' },
                { guard: 'isOpen', actions: 'noteClient' },
                { guard: 'isWriting', actions: 'waitForDisk' },
                { guard: 'usesGroupCommit', actions: ['waitForDisk', ...proposeBatch] },
                { actions: ['append', 'send2aLast', 'forceLast', 'markVoted'] },
              ],
              SAVED: [
                { guard: 'hasWaiting', actions: ['markVoted', 'countOwn', ...proposeBatch] },
                { actions: ['markVoted', 'countOwn'] },
              ],
              '2b': { guard: 'isOfThisBallot', actions: 'countVotes' },
              NACK: { guard: 'isRefused', target: 'following', actions: 'forgetLeadership' },
            },
            states: {
              heartbeats: {
                initial: 'beating',
                states: {
                  beating: {
                    entry: 'heartbeat',
                    after: { heartbeat: { target: 'beating', reenter: true } },
                  },
                },
              },
              resends: {
                initial: 'idle',
                states: {
                  idle: { always: { guard: 'hasOpen', target: 'waiting' } },
                  waiting: {
                    always: { guard: not('hasOpen'), target: 'idle' },
                    after: { resend: { target: 'waiting', reenter: true, actions: 'send2aOpen' } },
                  },
                },
              },
            },
          },
          /** The server has no ballots left, and continues only as an acceptor and learner. */
          exhausted: {},
        },
      },
    },
  });
