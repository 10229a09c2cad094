/**
 * The server of an orchestrator that agrees with the others by atomic commitment. One of them acts: it begins one
 * transaction after the other, for all that its journal wants in the log.
 *
 * With two-phase commit that is always the first one, and every orchestrator takes part in everything. With three-phase
 * commit the others count as crashed when they are silent, and whoever is left goes on; who comes back asks to be taken
 * in again, and learns what it has missed. Where silence was no crash, two groups go on, and their logs differ.
 */
import { and } from 'xstate';
import type { CommitProtocol } from './commit-protocols.ts';
import { groupRules } from './group-rules.ts';

export function groupServer(protocol: CommitProtocol) {
  return groupRules(protocol).createMachine({
    id: 'group',
    context: ({ input }) => ({
      ...input,
      members: input.known.latest?.members ?? input.nodes,
      own: 0,
      waiting: [],
      joining: [],
      held: null,
      process: null,
      returned: {},
    }),
    initial: 'starting',
    states: {
      starting: {
        always: [
          { guard: 'isInDoubt', target: 'following', actions: ['replay', 'resume'] },
          { target: 'following', actions: 'replay' },
        ],
      },
      following: {
        initial: 'listening',
        always: [
          { guard: and(['canTakeHeld', 'isHeldNext']), actions: 'takeHeld' },
          { guard: 'canTakeHeld', actions: 'dropHeld' },
          { guard: and(['leadsAtOnce', 'mayLead']), target: 'acting' },
        ],
        on: {
          PREPARE: [
            { guard: 'isCopy', actions: 'prepareAgain' },
            { guard: 'isNext', target: '.listening', actions: 'hold' },
          ],
          DECIDED: { guard: 'isAboutDoubt', actions: 'end' },
          HEARTBEAT: [
            {
              guard: and(['isCurrent', 'takesPart']),
              target: '.listening',
              actions: ['noteEpoch', 'noteHeartbeat'],
            },
            {
              guard: 'isCurrent',
              target: '.listening',
              actions: ['noteEpoch', 'noteHeartbeat', 'join'],
            },
          ],
          ADMIT: { guard: 'isCurrent', target: '.listening', actions: 'learn' },
          REFUSE: { target: 'apart', actions: 'noteApart' },
          RETURNED: { actions: 'noteReturned' },
          QUERY: { actions: 'answerQuery' },
          RESOLUTION: { actions: 'resolve' },
          // The journal of an orchestrator that has been replaced, or its clients.
          PROPOSE: {},
          JOIN: {},
          ACK: {},
        },
        states: {
          listening: {
            always: { guard: 'leadsNever', target: 'obeying' },
            after: {
              silence: [
                { guard: 'mayLead', target: '#group.acting' },
                {
                  guard: 'isBack',
                  target: 'listening',
                  reenter: true,
                  actions: 'sayReturned',
                },
                { target: 'listening', reenter: true },
              ],
            },
          },
          obeying: {},
        },
      },
      acting: {
        type: 'parallel',
        entry: 'lead',
        exit: 'stepDown',
        on: {
          PROPOSE: { actions: 'addWaiting' },
          JOIN: { actions: 'noteJoining' },
          /** Others have gone on without this one, which was only slow: it behaves as if it had crashed. */
          HEARTBEAT: [
            { guard: and(['isOfLater', 'isInDoubt']), target: 'following', actions: 'resume' },
            { guard: 'isOfLater', target: 'following' },
          ],
          PREPARE: [
            { guard: and(['isOfLater', 'isInDoubt']), target: 'following', actions: 'resume' },
            { guard: 'isOfLater', target: 'following' },
          ],
          ACK: {},
          RETURNED: {},
          QUERY: { actions: 'answerQuery' },
          RESOLUTION: {},
          ADMIT: {},
          REFUSE: {},
        },
        states: {
          pulse: {
            initial: 'beating',
            states: {
              beating: {
                entry: 'say',
                after: { heartbeat: { target: 'beating', reenter: true } },
              },
            },
          },
          work: {
            initial: 'idle',
            states: {
              idle: {
                always: [
                  { guard: 'hasJoining', actions: 'letIn' },
                  { guard: 'hasWaiting', target: 'deciding', actions: 'begin' },
                ],
              },
              deciding: {
                on: {
                  DECIDED: [
                    { guard: and(['isAboutDoubt', 'isCommit']), target: 'idle', actions: 'end' },
                    {
                      guard: and(['isAboutDoubt', 'isSomebodySilent']),
                      target: 'idle',
                      actions: ['putBack', 'end'],
                    },
                    { guard: 'isAboutDoubt', target: 'pausing', actions: ['putBack', 'end'] },
                  ],
                },
              },
              pausing: { after: { again: 'idle' } },
            },
          },
        },
      },
      /** Its log is another one. What is in it cannot be undone, so it takes no part any more. */
      apart: {
        on: { '*': {} },
      },
    },
  });
}
