/**
 * Planted bugs that several commit protocols share, each for a named machine: what is changed, and what breaks. Each
 * protocol's bug list adds its own description, and the smallest check configuration that shows the bug.
 */
import { emit } from 'xstate';
import { write } from '../../src/index.ts';
import { type PlantedBug, withState } from './planted-bug.ts';

type SharedBug = Pick<PlantedBug, 'variation' | 'breaks'>;

export const noFaults = { crashes: 0, loss: false, duplication: false };
export const oneCrash = { crashes: 1, loss: false, duplication: false };

/** An in-doubt participant decides unilaterally when the decision is late. */
export const decidesAlone = (machine: string): SharedBug => ({
  variation: { provide: { [machine]: { guards: { mayDecideAlone: () => true } } } },
  breaks: ['AC1 agreement', 'AC2 finality', 'durability'],
});

/** The yes vote is sent before its log record is durable. */
export const votesBeforeForce = (machine: string, inDoubt: string): SharedBug => ({
  variation: {
    patch: {
      [machine]: (config) =>
        withState(config, 'voting', (state) => ({
          ...state,
          on: {
            ...state.on,
            CAN_COMMIT: {
              target: inDoubt,
              actions: ['voteYes', 'markVotedYes', 'forcePrepared', 'markUncertain'],
            },
          },
        })),
    },
  },
  breaks: ['AC1 agreement', 'durability'],
});

/** An in-doubt participant whose coordinator is silent aborts, instead of starting an election. */
export const abortsInsteadOfElecting: SharedBug = {
  variation: {
    patch: {
      participant: (config) =>
        withState(config, 'inDoubt.following', (state) => ({
          ...state,
          after: {
            suspicion: {
              target: '#participant.aborted',
              actions: ['markCertain', 'forceAbort', 'markAbort'],
            },
          },
        })),
    },
  },
  breaks: ['AC1 agreement'],
};

/** The commit record is written but not forced, so a crash may lose it. */
export const doesNotForceCommit = (machine: string, record: object): SharedBug => ({
  variation: {
    provide: { [machine]: { actions: { forceCommit: emit(write(record as never, 'unforced')) } } },
  },
  breaks: ['AC1 agreement', 'AC2 finality', 'durability'],
});

/** Recovery treats an in-doubt participant as one that has not voted. */
export const forgetsTheVote = (machine: string): SharedBug => ({
  variation: {
    recover: {
      [machine]: (records, original) => {
        const last = records.at(-1) as { readonly record: string } | undefined;
        return original(last?.record === 'prepared' ? [] : records);
      },
    },
  },
  breaks: ['AC1 agreement', 'AC3 commit validity', 'durability'],
});

/** An in-doubt participant responds to an inquiry with a guess. */
export const repliesAbortInDoubt = (machine: string): SharedBug => ({
  variation: {
    patch: {
      [machine]: (config) =>
        withState(config, 'prepared', (state) => ({
          ...state,
          on: { ...state.on, INQUIRE: { actions: 'tellAbort' } },
        })),
    },
  },
  breaks: ['AC1 agreement', 'AC3 commit validity'],
});

/** A late request reopens an aborted transaction. */
export const reopens = (
  machine: string,
  request: string,
  transition: string | object,
): SharedBug => ({
  variation: {
    patch: {
      [machine]: (config) =>
        withState(config, 'aborted', (state) => ({
          ...state,
          on: { ...state.on, [request]: transition as string },
        })),
    },
  },
  breaks: ['AC1 agreement', 'AC2 finality', 'durability'],
});

/** The coordinator proceeds once a majority has voted yes. */
export const majoritySuffices: SharedBug = {
  variation: {
    provide: {
      coordinator: {
        guards: {
          allVotedYes: ({ context }: { context: { yes: unknown[]; participants: unknown[] } }) =>
            2 * context.yes.length > context.participants.length,
        },
      },
    },
  },
  breaks: ['AC1 agreement', 'AC3 commit validity'],
};

/** The coordinator treats missing votes as yes votes after a timeout. */
export const treatsTimeoutAsYes = (
  target: string,
  actions: string | readonly string[],
): SharedBug => ({
  variation: {
    patch: {
      coordinator: (config) =>
        withState(config, 'collecting', (state) => ({
          ...state,
          after: { voteTimeout: { target, actions: actions as string } },
        })),
    },
  },
  breaks: ['AC3 commit validity', 'AC1 agreement'],
});
