/**
 * The client of Raft and Multi-Paxos. It runs one operation at a time, follows redirects, and retries at the next server
 * after a timeout. With a session (Ongaro's dissertation 6.3) a retried command is executed exactly once; without one,
 * at least once.
 */
import { and, assign, emit, enqueueActions } from 'xstate';
import type { PlainData } from '../../../model/data/plain-data.ts';
import { type Address, type Message, mark, send, write } from '../../../model/machine/effects.ts';
import { serialBefore } from '../incarnations.ts';

export interface SessionInput {
  readonly servers: readonly Address[];
  /** Whether it registers a session and numbers its commands, so that the state machine can deduplicate them. */
  readonly sessions: boolean;
  /** Its incarnation number, which each restart increments. Default 1. */
  readonly life?: number;
}

export interface SessionContext extends SessionInput {
  /** The serial number of the pending or the last request. Responses to other requests are stale. */
  readonly serial: number;
  /**
   * The session id, which is the log index of the client's registration. Null before registration, or if sessions are
   * disabled.
   */
  readonly session: number | null;
  /** The pending operation, or null. */
  readonly asked: unknown;
}

/**
 * A protocol's names for the parts of its client. User-defined variants, predicates and stored runs refer to these
 * names.
 */
interface ClientNames {
  /** The context field with the server that the client sends requests to. */
  readonly serverField: string;
  /**
   * The type of the message that carries a `result`, and the guard that checks that it belongs to the pending request.
   */
  readonly response: string;
  readonly isResponse: string;
  /**
   * The type of the message that names a `leader`, the guard that decides whether to follow it, and the action that
   * follows it.
   */
  readonly redirect: string;
  readonly isRedirect: unknown;
  readonly followRedirect: string;
  /** The delay until a retry, and the action that moves on to the next server. */
  readonly timeout: string;
  readonly tryNextServer: string;
}

/** The names with their literal types, which a generic function would otherwise widen to `string`. */
type Literals<TNames extends ClientNames> = { readonly [K in keyof ClientNames]: TNames[K] };

/** How a protocol turns operations into messages. */
interface ClientRequests<TContext extends SessionContext, TEvent> {
  /** The operation that an event starts. */
  readonly operationOf: (event: TEvent) => TContext['asked'];
  /** The message for the pending operation. */
  readonly requestOf: (context: TContext) => Message;
}

/**
 * The context, guards, actions and transitions of a protocol's client. Each protocol defines its own states: Raft
 * registers a session in a separate state, and only before a command; Multi-Paxos registers in `asking`, before any
 * operation.
 */
export function sessionClient<
  const TNames extends ClientNames,
  TContext extends SessionContext,
  TEvent,
>(names: TNames, requests: ClientRequests<TContext, TEvent>) {
  const {
    serverField,
    response,
    isResponse,
    redirect,
    isRedirect,
    followRedirect,
    timeout,
    tryNextServer,
  }: Literals<TNames> = names;
  return {
    context: <TInput extends SessionInput>({ input }: { readonly input: TInput }) => ({
      ...input,
      ...named(serverField, input.servers[0] as Address),
      serial: serialBefore(input.life ?? 1),
      session: null,
      asked: null,
    }),
    guards: sessionGuards,
    actions: { ...sessionActions, ...requestActions<TNames, TContext, TEvent>(names, requests) },

    /** The state `self`, which sends a request on entry, and is re-entered after each redirect or timeout. */
    retrying: <const TSelf extends string, const TEntry extends string, const TResponse>(
      self: TSelf,
      { entry, onResponse }: { readonly entry: TEntry; readonly onResponse: TResponse },
    ) => ({
      entry,
      on: {
        ...named(response, onResponse),
        ...named(redirect, {
          guard: isRedirect,
          target: self,
          reenter: true,
          actions: followRedirect,
        }),
      },
      // The leader is down, or no leader is known yet.
      after: named(timeout, {
        target: self,
        reenter: true,
        actions: ['markRetried', tryNextServer],
      }),
    }),

    /** The transitions on the response that ends an operation. */
    onResult: [
      {
        guard: and([isResponse as string, 'isOfUnknownSession']) as never,
        target: 'idle',
        actions: ['markUnknown', 'forgetSession', 'followResponse', 'close'],
      },
      { guard: isResponse, target: 'idle', actions: ['markReturned', 'followResponse', 'close'] },
    ] as const,
  };
}

/** `{ [name]: value }`, with the name in its type, so that XState checks it against the machine's `setup`. */
const named = <TName extends string, const TValue>(name: TName, value: TValue) =>
  ({ [name]: value }) as Record<TName, TValue>;

interface SessionArgs {
  readonly context: SessionContext;
  readonly event: { readonly type: string; readonly result?: PlainData };
}

const resultOf = ({ event }: SessionArgs): PlainData => event.result ?? null;

/** A field of the result, if the result is an object. */
function fieldOf(args: SessionArgs, name: string): PlainData | undefined {
  const result = resultOf(args);
  return typeof result === 'object' && result !== null && !Array.isArray(result)
    ? (result as Readonly<Record<string, PlainData>>)[name]
    : undefined;
}

const sessionGuards = {
  needsSession: ({ context }: SessionArgs) => context.sessions && context.session === null,
  /** The session has expired, so it is unknown whether the command was executed. */
  isOfUnknownSession: (args: SessionArgs) => fieldOf(args, 'unknownSession') === true,
};

// The shared actions need casts, because XState ties an action's type to one machine's context and events.
const sessionActions = {
  /** Persisted before anything is sent, so that no later incarnation reuses the number. */
  recordLife: enqueueActions(({ context, enqueue }) => {
    const { life = 1 } = context as SessionContext;
    if (life > 1) enqueue.emit(write(life, 'forced'));
  }) as never,
  keepSession: assign((args) => ({
    session: fieldOf(args as unknown as SessionArgs, 'session'),
    serial: (args.context as SessionContext).serial + 1,
  })) as never,
  forgetSession: assign({ session: null }) as never,
  markRetried: emit(mark('retried')) as never,
  markReturned: emit((args) =>
    mark('returned', { result: resultOf(args as unknown as SessionArgs) }),
  ) as never,
  markUnknown: emit(mark('returned', { unknown: true })) as never,
  close: assign({ asked: null }) as never,
};

/** The actions that start an operation, send its request and choose the server. */
function requestActions<TNames extends ClientNames, TContext extends SessionContext, TEvent>(
  { serverField, followRedirect, tryNextServer }: Literals<TNames>,
  { operationOf, requestOf }: ClientRequests<TContext, TEvent>,
) {
  const open = assign(({ context, event }) => ({
    serial: context.serial + 1,
    asked: operationOf(event as TEvent),
  }));
  const request = emit(({ context }) => send(context[serverField], requestOf(context as TContext)));
  const toLeader = assign(({ context, event }) => ({
    [serverField]: (event as { readonly leader?: Address | null }).leader ?? context[serverField],
  }));
  // A new leader can respond to a request that was sent to the old one, and a slow server after a retry.
  const followResponse = assign(({ event }) => ({ [serverField]: event.from }));
  const toNext = assign(({ context: { servers, [serverField]: server } }) => ({
    [serverField]: servers[(servers.indexOf(server) + 1) % servers.length],
  }));
  return {
    open: open as never,
    request: request as never,
    followResponse: followResponse as never,
    ...named(followRedirect, toLeader as never),
    ...named(tryNextServer, toNext as never),
  };
}
