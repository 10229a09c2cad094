/**
 * Client sessions (Ongaro's dissertation 6.3): the state machine caches each client's last result, so a retried command
 * is executed only once. The session table is part of the replicated state, and expiry depends only on the log.
 */
import type { PlainData } from '../../../model/data/plain-data.ts';
import type { StateMachine } from './state-machine.ts';

/** The commands that clients append to the log: one registration, then commands with serial numbers. */
export type SessionCommand =
  | {
      readonly type: 'register';
      /**
       * The client and its request number, for protocols that identify requests by their command. A retry is then
       * recognised, and does not fill the log and the session table.
       */
      readonly client?: string;
      readonly serial?: number;
    }
  | {
      readonly type: 'command';
      readonly session: number;
      readonly serial: number;
      readonly command: PlainData;
    };

/** A session, identified by the log index of its registration, with its last result. */
type Session = {
  readonly id: number;
  readonly serial: number;
  readonly result: PlainData;
  /** The client and request that registered the session, if the `register` command names them. */
  readonly by?: string;
};
type Sessions = { readonly sessions: readonly Session[]; readonly state: PlainData };

/** A state machine that caches its results. */
export interface SessionStateMachine extends StateMachine {
  /** The cached result of a command that was already executed; undefined if the command must be appended to the log. */
  readonly answered: (state: PlainData, command: PlainData) => PlainData | undefined;
}

/** Wraps a state machine with client sessions. At most `maxSessions` are kept; the least recently used one is evicted. */
export function withSessions(machine: StateMachine, maxSessions = 1000): SessionStateMachine {
  return {
    initial: { sessions: [], state: machine.initial },
    apply(combined, request, origin) {
      const { sessions, state } = combined as Sessions;
      const command = request as SessionCommand;
      if (command.type === 'register') {
        const registered = findRegistered(sessions, command);
        if (registered !== undefined)
          return { state: combined, result: { session: registered.id } };
        const registrant = registrationKey(command);
        const newSession = {
          id: origin.index,
          serial: 0,
          result: null,
          ...(registrant !== undefined && { by: registrant }),
        };
        return {
          state: evictOldest([...sessions, newSession], state),
          result: { session: origin.index },
        };
      }
      const { session: id, serial } = command;
      const clientSession = sessions.find((session) => session.id === id);
      // The session has expired. The result is an error, never a second execution.
      if (clientSession === undefined) return { state: combined, result: { unknownSession: true } };
      if (serial <= clientSession.serial) return { state: combined, result: clientSession.result };
      const { state: next, result } = machine.apply(state, command.command, origin);
      const others = sessions.filter((session) => session !== clientSession);
      return {
        state: evictOldest([...others, { ...clientSession, serial, result }], next),
        result,
      };
    },
    read: (combined, query) => machine.read((combined as Sessions).state, query),
    /**
     * Looks up the cached result. An unknown session has none, since this replica may not have applied its registration
     * yet.
     */
    answered(combined, request) {
      const command = request as SessionCommand;
      const { sessions } = combined as Sessions;
      if (command.type === 'register') {
        const registered = findRegistered(sessions, command);
        return registered && { session: registered.id };
      }
      const clientSession = sessions.find(({ id }) => id === command.session);
      return clientSession?.serial === command.serial ? clientSession.result : undefined;
    },
  };

  function evictOldest(sessions: readonly Session[], state: PlainData): PlainData {
    return { sessions: sessions.slice(-maxSessions), state };
  }
}

type Registration = Extract<SessionCommand, { type: 'register' }>;

const registrationKey = ({ client, serial }: Registration): string | undefined =>
  client === undefined ? undefined : `${client} ${serial}`;

function findRegistered(sessions: readonly Session[], command: Registration): Session | undefined {
  const registrant = registrationKey(command);
  return registrant === undefined
    ? undefined
    : sessions.find((session) => session.by === registrant);
}

/** The command of a client without a session, for protocols that identify requests by their command. */
export type SessionlessCommand = {
  readonly type: 'unkept';
  readonly client: string;
  readonly serial: number;
  readonly command: PlainData;
};

/** The state machine without sessions: a command that is appended twice is executed twice. */
export function withoutSessions(machine: StateMachine): SessionStateMachine {
  return {
    ...machine,
    apply: (state, request, origin) =>
      machine.apply(state, (request as unknown as SessionlessCommand).command, origin),
    answered: () => undefined,
  };
}

/** The state machine's command inside a log entry; undefined for a no-op or a registration. */
export function unwrapCommand(entry: PlainData): PlainData | undefined {
  const wrapper = entry as
    | SessionCommand
    | SessionlessCommand
    | { readonly type?: undefined }
    | null;
  if (wrapper === null || wrapper.type === 'register') return undefined;
  return wrapper.type === undefined ? entry : wrapper.command;
}
