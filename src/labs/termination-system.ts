/**
 * A small model of three-phase commit. All sites but the first have voted yes. The first one coordinates and votes
 * last. If it also votes yes, it sends PRE_COMMIT, waits for the responses, and decides. A site that times out follows
 * the next site in the list, and the new coordinator requests the states of the others. All coordinators decide by the
 * same termination rule, which the student writes.
 *
 * Not modelled, since the lab does not need them: logs and restarts.
 */
import { assign, emit, setup } from 'xstate';
import {
  type Address,
  defineProcess,
  defineSystem,
  type Effect,
  integer,
  mark,
  type Received,
  replicate,
  send,
} from '../index.ts';

/** What a coordinator knows when it decides: the states of the sites that have responded, its own among them. */
export interface Responses {
  /** The number of sites that have not received PRE_COMMIT. */
  readonly uncertain: number;
  /** The number of sites that have received PRE_COMMIT, and so know that all sites voted yes. */
  readonly committable: number;
  /** The total number of sites, including those that have not responded. */
  readonly sites: number;
}

export type Decision = 'commit' | 'abort' | 'wait';

export type TerminationRule = (responses: Responses) => Decision;

type State = 'uncertain' | 'committable';

type Message =
  /** Broadcast by the first coordinator once every site has voted yes. */
  | { readonly type: 'PRE_COMMIT' }
  /**
   * A new coordinator's request for the states of all sites. A site that responds no longer follows earlier
   * coordinators.
   */
  | { readonly type: 'STATE_REQUEST' }
  /** A site's state, in response to PRE_COMMIT or STATE_REQUEST. */
  | { readonly type: 'STATE'; readonly state: State }
  /** A request for the decision, from a site that is blocked. */
  | { readonly type: 'INQUIRE' }
  | { readonly type: 'COMMIT' }
  | { readonly type: 'ABORT' };

/** VOTE_YES and VOTE_NO are the first site's nondeterministic vote. */
type Event = Received<Message> | { readonly type: 'VOTE_YES' } | { readonly type: 'VOTE_NO' };

interface Context {
  readonly self: Address;
  readonly sites: readonly Address[];
  /** The coordinator that this site follows, as an index into the list. */
  readonly leader: number;
  readonly state: State;
  /** The states that the sites have reported to this site while it is the coordinator. */
  readonly responses: Readonly<Record<Address, State>>;
}

const otherSites = ({ self, sites }: Context): readonly Address[] =>
  sites.filter((site) => site !== self);
const silentSites = ({ sites, responses }: Context): readonly Address[] =>
  sites.filter((site) => responses[site] === undefined);
const senderOf = (event: Event): Address => ('from' in event ? event.from : '');
const indexOfSender = ({ sites }: Context, event: Event): number => sites.indexOf(senderOf(event));

/** The sites as a system, with the rule by which a coordinator decides. */
export function terminationSystem(decide: TerminationRule) {
  const decision = ({ context }: { readonly context: Context }): Decision => {
    const states = Object.values(context.responses);
    const committable = states.filter((state) => state === 'committable').length;
    const uncertain = states.length - committable;
    return decide({ uncertain, committable, sites: context.sites.length });
  };
  const site = setup({
    types: {
      context: {} as Context,
      input: {} as Pick<Context, 'self' | 'sites'>,
      events: {} as Event,
      emitted: {} as Effect<Message>,
    },
    guards: {
      leads: ({ context }) => context.sites[context.leader] === context.self,
      isFromLeader: ({ context, event }) => indexOfSender(context, event) === context.leader,
      isFromLaterLeader: ({ context, event }) => indexOfSender(context, event) >= context.leader,
      allResponded: ({ context }) => silentSites(context).length === 0,
      decidesCommit: (args) => decision(args) === 'commit',
      decidesAbort: (args) => decision(args) === 'abort',
    },
    actions: {
      becomeCommittable: assign({ state: 'committable' }),
      turnToNext: assign({
        leader: ({ context }) => (context.leader + 1) % context.sites.length,
      }),
      follow: assign({ leader: ({ context, event }) => indexOfSender(context, event) }),
      countSelf: assign({ responses: ({ context }) => ({ [context.self]: context.state }) }),
      count: assign({
        responses: ({ context, event }) =>
          event.type === 'STATE'
            ? { ...context.responses, [event.from]: event.state }
            : context.responses,
      }),
      sendPreCommit: emit(({ context }) => send(otherSites(context), { type: 'PRE_COMMIT' })),
      requestStates: emit(({ context }) => send(otherSites(context), { type: 'STATE_REQUEST' })),
      sendState: emit(({ context, event }) =>
        send(senderOf(event), { type: 'STATE', state: context.state }),
      ),
      inquire: emit(({ context }) => send(otherSites(context), { type: 'INQUIRE' })),
      sendCommit: emit(({ context }) => send(otherSites(context), { type: 'COMMIT' })),
      sendAbort: emit(({ context }) => send(otherSites(context), { type: 'ABORT' })),
      replyCommit: emit(({ event }) => send(senderOf(event), { type: 'COMMIT' })),
      replyAbort: emit(({ event }) => send(senderOf(event), { type: 'ABORT' })),
      markCommit: emit(mark('decided', { decision: 'commit' })),
      markAbort: emit(mark('decided', { decision: 'abort' })),
      markNo: emit(mark('votedNo')),
    },
    delays: { silence: 300, responses: 200, retry: 100 },
  }).createMachine({
    id: 'site',
    context: ({ input }) => ({ ...input, leader: 0, state: 'uncertain', responses: {} }),
    initial: 'starting',
    on: {
      COMMIT: { target: '.committed', actions: 'markCommit' },
      ABORT: { target: '.aborted', actions: 'markAbort' },
    },
    states: {
      starting: {
        always: [{ guard: 'leads', target: 'voting' }, { target: 'following' }],
      },
      voting: {
        on: {
          VOTE_YES: {
            target: 'collecting',
            actions: ['becomeCommittable', 'countSelf', 'sendPreCommit'],
          },
          VOTE_NO: { target: 'aborted', actions: ['markNo', 'markAbort', 'sendAbort'] },
        },
      },
      following: {
        on: {
          PRE_COMMIT: {
            guard: 'isFromLeader',
            actions: ['becomeCommittable', 'sendState'],
          },
          STATE_REQUEST: { guard: 'isFromLaterLeader', actions: ['follow', 'sendState'] },
        },
        after: { silence: { target: 'electing', actions: 'turnToNext' } },
      },
      electing: {
        always: [
          { guard: 'leads', target: 'collecting', actions: ['countSelf', 'requestStates'] },
          { target: 'following' },
        ],
      },
      collecting: {
        on: { STATE: { actions: 'count' } },
        always: { guard: 'allResponded', target: 'deciding' },
        after: { responses: 'deciding' },
      },
      deciding: {
        always: [
          { guard: 'decidesCommit', target: 'committed', actions: ['markCommit', 'sendCommit'] },
          { guard: 'decidesAbort', target: 'aborted', actions: ['markAbort', 'sendAbort'] },
          { target: 'waiting' },
        ],
      },
      /** The termination rule allows no decision, so the site repeats its inquiry until it receives one. */
      waiting: {
        entry: 'inquire',
        after: { retry: { target: 'waiting', reenter: true } },
      },
      committed: {
        on: {
          COMMIT: {},
          ABORT: {},
          STATE_REQUEST: { actions: 'replyCommit' },
          INQUIRE: { actions: 'replyCommit' },
        },
      },
      aborted: {
        on: {
          COMMIT: {},
          ABORT: {},
          STATE_REQUEST: { actions: 'replyAbort' },
          INQUIRE: { actions: 'replyAbort' },
        },
      },
    },
  });
  return defineSystem({
    name: 'lab-2',
    parameters: { sites: integer(3, { min: 2, max: 5, description: 'sites, named s1, s2, ...' }) },
    nodes: ({ sites }) => {
      const names = Array.from({ length: sites }, (_, index) => `s${index + 1}`);
      return replicate('s', sites, (self) =>
        defineProcess({
          machine: site,
          input: { self, sites: names },
          suspects: {
            silence: ({ context }) => [context.sites[context.leader] as Address],
            responses: ({ context }) => silentSites(context),
          },
          choices: [{ event: { type: 'VOTE_YES' } }, { event: { type: 'VOTE_NO' } }],
        }),
      );
    },
    network: { order: 'unordered' },
    timing: 'synchronous',
    observe: {
      initial: { commit: false, abort: false, no: false },
      on: (observed, { name, data }) =>
        name === 'decided'
          ? { ...observed, [(data as { readonly decision: Decision }).decision]: true }
          : { ...observed, no: true },
    },
    properties: ({ invariant, alwaysPossible }) => [
      invariant('agreement', ({ observed }) => !(observed.commit && observed.abort)),
      invariant('abort only after a no vote', ({ observed }) => !observed.abort || observed.no, {
        description: 'If nothing fails and all have voted yes, nobody aborts.',
        claimedUnder: { timing: 'synchronous', faults: 'none' },
      }),
      alwaysPossible(
        'the majority decides',
        ({ all, isConnected }) =>
          all.every((process) => {
            const group = all.filter(
              ({ up, node }) => up && (node === process.node || isConnected(process.node, node)),
            );
            const mustDecide = process.up && 2 * group.length > all.length;
            return !mustDecide || process.in('committed') || process.in('aborted');
          }),
        {
          description: 'A connected majority decides, even if no fault heals.',
          without: ({ type }) => ['crash', 'restart', 'cut', 'mend'].includes(type),
        },
      ),
    ],
  });
}
