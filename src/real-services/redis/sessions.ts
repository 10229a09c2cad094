/**
 * Runs the commands of programs on the real server, one at a time. After each, every session is idle or blocked, and has
 * been sent all that the server has for it.
 */
import type { NodeId } from '../../model/machine/effects.ts';
import { nameOf, subscriptionCommands, unsupportedIn } from './commands.ts';
import { Connection } from './connection.ts';
import type { Keyspace } from './keyspace.ts';
import { validateCommand } from './options.ts';
import { type Command, isError, itemsOf, type Reply, status, textOf } from './resp.ts';
import { type Script, Scripts } from './scripts.ts';
import { type Blocked, Session } from './session.ts';
import { unsupportedPrefix } from './shim.ts';
import { stampCommand } from './shim-streams.ts';
import {
  inPatternOrder,
  type Surroundings,
  type Translation,
  throughShim,
  translate,
} from './translation.ts';

/** What a command has led to. */
export interface Outcome {
  readonly session: Session;
  readonly command: Command;
  /** None while it blocks. With subscriptions there can be several, and messages among them. */
  readonly replies: readonly Reply[];
  readonly script?: Script | undefined;
  /** For EXEC: the commands of the transaction. */
  readonly parts?: readonly Outcome[];
  readonly unsupported?: string | undefined;
}

const queued = status('QUEUED');

export class Sessions {
  /** By socket, oldest first. */
  readonly open = new Map<string, Session>();
  readonly #keyspace: Keyspace;
  readonly #scripts: Scripts;
  readonly #idle: Connection[] = [];
  readonly #verdicts = new Map<string, Reply>();
  #counts = { sessions: 0, commands: 0 };

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
    this.#scripts = new Scripts(keyspace.control, keyspace.uncontrolledOptions);
  }

  async accept(socket: string, client: NodeId): Promise<void> {
    const backend = this.#idle.pop() ?? (await Connection.open(this.#keyspace.server));
    this.open.set(socket, new Session(socket, client, ++this.#counts.sessions, backend));
  }

  /** Keeps its connection for another session. */
  async release(session: Session): Promise<void> {
    this.open.delete(session.socket);
    if (session.blocked) await this.timeOut(session);
    await session.backend.exchange([['RESET']]);
    this.#idle.push(session.backend);
  }

  /** A restart loses the connections and the loaded scripts. */
  async crash(): Promise<void> {
    for (const session of this.open.values()) await this.release(session);
    this.#scripts.flush();
    this.#counts = { sessions: 0, commands: 0 };
  }

  async execute(session: Session, command: Command, now: number): Promise<Outcome> {
    const name = nameOf(command);
    const { transaction, backend } = session;
    const unsupported =
      unsupportedIn(command) ??
      (await this.#unsupportedOption(session, command)) ??
      (transaction && subscriptionCommands.includes(name)
        ? `${name.toUpperCase()} in a Redis transaction`
        : undefined);
    if (unsupported !== undefined) return { session, command, replies: [], unsupported };
    const done = (...replies: Reply[]): Outcome => ({ session, command, replies });
    // In RESP2, the server rejects most commands of a subscriber, and should name the right one.
    const isMuted = session.protocol === 2 && session.isSubscribed && !name.endsWith('subscribe');
    if (name === 'quit') return done(status('OK'));
    if (transaction && name !== 'reset') {
      if (/^(exec|discard)$/.test(name) && command.length === 1)
        return this.#endTransaction(session, command, now);
      transaction.push(command);
      return done(await this.#verdictOn(command));
    }
    if (name === 'multi' && command.length === 1 && !isMuted) {
      session.transaction = [];
      return done(status('OK'));
    }
    const translation = isMuted ? { command } : await this.#translate(session, command, now);
    const replies = backend.exchange([translation.command]);
    const { timeoutMs } = translation;
    if (timeoutMs !== undefined && (await this.#blocks(session, replies))) {
      session.blocked = { command, replies, ms: timeoutMs, dueAt: now + timeoutMs };
      const unsupported = 'a blocking Redis command on a connection with subscriptions';
      return { ...done(), ...(session.isSubscribed && { unsupported }) };
    }
    return outcomeOf(session, command, translation, await replies);
  }

  /** The blocked commands that the server has served in the meantime. */
  async served(): Promise<Outcome[]> {
    const waiting = [...this.open.values()].filter(({ blocked }) => blocked);
    const stillBlocked = waiting.length > 0 ? await this.#blockedAmong(waiting) : [];
    const outcomes: Outcome[] = [];
    for (const session of waiting)
      if (!stillBlocked.includes(session)) outcomes.push(await unblocked(session));
    return outcomes;
  }

  /** Gives the entries that XREADGROUP has delivered the virtual time of their delivery. */
  async stampDeliveries(
    { session, command, replies, parts = [] }: Outcome,
    now: number,
  ): Promise<void> {
    for (const part of parts) await this.stampDeliveries(part, now);
    if (nameOf(command) !== 'xreadgroup' || itemsOf(replies[0]).length === 0) return;
    const stamp = await throughShim(
      [stampCommand, ...command.slice(1)],
      await this.#around(session, now),
    );
    await this.#keyspace.control.exchange([['SELECT', session.database], stamp.command]);
  }

  async timeOut(session: Session): Promise<Outcome> {
    await this.#keyspace.control.call('CLIENT', 'UNBLOCK', session.backend.id, 'TIMEOUT');
    return unblocked(session);
  }

  /** What has been published to a subscriber. */
  async messagesFor(session: Session): Promise<Reply[]> {
    if (!session.isSubscribed || session.blocked) return [];
    return inPatternOrder(await session.backend.exchange([]));
  }

  /** The server decides, from the same commands, whether the transaction runs. */
  async #endTransaction(session: Session, command: Command, now: number): Promise<Outcome> {
    const commands = nameOf(command) === 'exec' ? (session.transaction ?? []) : [];
    session.transaction = undefined;
    const translations: Translation[] = [];
    for (const each of commands) translations.push(await this.#translate(session, each, now));
    const batch = [['MULTI'], ...translations.map((each) => each.command), command];
    const received = await session.backend.exchange(batch);
    const replies = received.filter(({ type }) => type !== '>');
    const messages = inPatternOrder(received.filter(({ type }) => type === '>'));
    const result = replies.at(-1) as Reply;
    // A nested MULTI or WATCH fails alone, and has no place in the result.
    const indexes = [...commands.keys()].filter((index) => !isError(replies[index + 1] as Reply));
    const parts = itemsOf(result).map((reply, place) => {
      const index = indexes[place] as number;
      return outcomeOf(session, commands[index] as Command, translations[index] as Translation, [
        reply,
      ]);
    });
    const reply =
      parts.length > 0 ? { ...result, value: parts.flatMap((part) => part.replies) } : result;
    const unsupported = parts.find((part) => part.unsupported)?.unsupported;
    return { session, command, replies: [reply, ...messages], parts, unsupported };
  }

  async #translate(session: Session, command: Command, now: number): Promise<Translation> {
    if (isError(await this.#verdictOn(command))) return { command };
    return translate(command, await this.#around(session, now));
  }

  async #around(
    session: Session,
    now: number,
    count = ++this.#counts.commands,
  ): Promise<Surroundings> {
    const hasSubscriber = [...this.open.values()].some(({ isSubscribed }) => isSubscribed);
    const eventFlags = hasSubscriber ? await this.#keyspace.eventFlags() : '';
    return { session, sessions: this.open, scripts: this.#scripts, eventFlags, now, count };
  }

  /** The shim decides, as it does for the commands of scripts. */
  async #unsupportedOption(session: Session, command: Command): Promise<string | undefined> {
    const name = nameOf(command);
    const options = this.#keyspace.uncontrolledOptions.get(name);
    const isSuspect =
      options?.length === 0 || command.some((word) => options?.includes(word.toLowerCase()));
    if (!isSuspect) return undefined;
    const around = await this.#around(session, 0, 0);
    const validation = await throughShim([validateCommand, name, ...command], around);
    const [reply] = await this.#keyspace.control.exchange([validation.command]);
    return rejection.exec(textOf(reply))?.[1];
  }

  /** What the server replies to the command after MULTI: QUEUED, or an error, as for a wrong number of arguments. */
  async #verdictOn(command: Command): Promise<Reply> {
    const key = `${nameOf(command)} ${command.length}`;
    if (this.#verdicts.has(key) || key.startsWith('reset '))
      return this.#verdicts.get(key) ?? queued;
    const replies = await this.#keyspace.control.exchange([['MULTI'], command, ['DISCARD']]);
    const verdict = replies[1] as Reply;
    // Other errors quote the command as it was spelled.
    if (!isError(verdict)) this.#verdicts.set(key, verdict);
    return verdict;
  }

  /** Waits until the command has ended or is blocked. */
  async #blocks(session: Session, replies: Promise<unknown>): Promise<boolean> {
    let hasEnded = false;
    const end = (): void => {
      hasEnded = true;
    };
    replies.then(end, end);
    while (!hasEnded) if ((await this.#blockedAmong([session])).length > 0) return true;
    return false;
  }

  async #blockedAmong(sessions: readonly Session[]): Promise<Session[]> {
    const ids = sessions.map(({ backend }) => backend.id);
    const list = textOf(await this.#keyspace.control.call('CLIENT', 'LIST', 'ID', ...ids));
    const blocked = [...list.matchAll(/^id=(\d+) .* flags=\w*b/gm)].map(([, id]) => id);
    return sessions.filter(({ backend }) => blocked.includes(backend.id));
  }
}

async function unblocked(session: Session): Promise<Outcome> {
  const { command, replies } = session.blocked as Blocked;
  session.blocked = undefined;
  return { session, command, replies: await replies };
}

const rejection = new RegExp(`${unsupportedPrefix}([^;]*);`);

function outcomeOf(
  session: Session,
  command: Command,
  { adapt, script }: Translation,
  received: readonly Reply[],
): Outcome {
  const replies = inPatternOrder(received).map((reply) =>
    adapt === undefined || reply.type === '>' ? reply : adapt(reply),
  );
  for (const reply of replies) session.note(command, reply);
  const unsupported = rejection.exec(textOf(received.find(isError)))?.[1];
  return { session, command, replies, script, unsupported };
}
