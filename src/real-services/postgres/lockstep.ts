/**
 * The engine of a PostgreSQL node. Each simulated connection is a session of the real server. At most one backend runs
 * at a time, and between two steps each is idle or paused in a lock wait. So the inputs determine the outputs.
 */
import type { Engine, Input, NodeEvent, Output, PendingTimer } from '../node/protocol.ts';
import { BatchRunner } from './batch-runner.ts';
import { type Connection, SqlError } from './connection.ts';
import type { Database } from './database.ts';
import { isBuiltIn, usesDatabase } from './database-names.ts';
import { Evaluator } from './evaluator.ts';
import type { Batch, ClientRequest, Login } from './frontend.ts';
import { Inspector } from './inspector.ts';
import { LockWaits } from './lock-waits.ts';
import { type ConditionQuery, TableLocked } from './queries.ts';
import { signalCodes } from './replacements.ts';
import { normalise } from './responses.ts';
import { Session } from './session.ts';
import { sessionStateOf } from './session-state.ts';
import { StepOutput } from './step-output.ts';
import { timeoutMs } from './timeouts.ts';
import { countOf, encode, errorMessage, errorOf, int32, type WireMessage } from './wire.ts';

export interface DatabaseSettings {
  readonly queries: readonly ConditionQuery[];
}

/** Functions whose results differ between executions, and that cannot be replaced. */
const uncontrolled =
  /\b(txid_\w+|pg_current_(xact_id|snapshot|wal_\w+)|xm(in|ax)|gen_salt|uuid_generate_v1\w*|pg_stat_\w+|pg_locks|oid)\b/i;

const ready: WireMessage = { type: 'Z', body: 'I' };
const fatal = (code: string, cause: string): WireMessage =>
  errorMessage(code, `terminating connection due to ${cause}`, 'FATAL');

export class Lockstep implements Engine<DatabaseSettings> {
  readonly #database: Database;
  readonly #waits: LockWaits;
  readonly #runner: BatchRunner;
  readonly #sessions = new Map<string, Session>();
  readonly #suspects = new Set<string>();
  readonly #evaluator: Evaluator;
  /** The inputs of the completed steps of this run. */
  #inputs: Input<DatabaseSettings>[] = [];
  #output = new StepOutput(0);
  /** Only while a run is repeated for its trace. */
  #inspector: Inspector | undefined;
  #sessionCount = 0;
  /** The names of the databases that the set-up has used, and those with this run's. */
  #keptNames: readonly string[] = [];
  #names = new Set<string>();
  /** Whether this run has gone on from a checkpoint, with other backends. */
  #isResumed = false;

  constructor(database: Database) {
    this.#database = database;
    this.#evaluator = new Evaluator(database);
    this.#waits = new LockWaits(database);
    this.#runner = new BatchRunner(database, this.#waits, {
      output: () => this.#output,
      inspector: () => this.#inspector,
      isContended: (session) =>
        [...this.#sessions.values()].some((other) => other !== session && other.isInTransaction),
      sessionsOf: (pids) =>
        [...this.#sessions.values()]
          .filter(({ backend }) => backend !== undefined && pids.includes(backend.pid))
          .map(({ number }) => number),
      afterTransaction: (respond) => this.#afterTransaction(respond),
      respond: (session, response) => this.#respond(session, response),
    });
  }

  async reset(): Promise<void> {
    await this.#crash();
    await this.#database.reset();
    this.#suspects.clear();
    this.#names = new Set(this.#keptNames);
    this.#evaluator.prune(false);
    [this.#inputs, this.#isResumed] = [[], false];
  }

  async keep(): Promise<void> {
    await this.#crash();
    await this.#database.keep();
    this.#keptNames = [...this.#names];
    this.#evaluator.prune(true);
  }

  get isAtRest(): boolean {
    return [...this.#sessions.values()].every(({ isAtRest }) => isAtRest);
  }

  /** Saves a run at rest, if that is possible. Returns the function that comes back to this point, in place of `reset`. */
  async checkpoint(): Promise<(() => Promise<void>) | undefined> {
    if (!(await this.#database.canCheckpoint())) return undefined;
    const states = new Map<Session, string>();
    for (const session of this.#sessions.values()) {
      const state = await sessionStateOf(session.backend as Connection);
      if (state === undefined) return undefined;
      states.set(session, state);
    }
    const [inputs, sessionCount, names] = [this.#inputs, this.#sessionCount, [...this.#names]];
    const resumeEvaluator = this.#evaluator.checkpoint();
    await this.#crash();
    const point = await this.#database.checkpoint();
    const resume = async (): Promise<void> => {
      await this.#crash();
      await this.#database.reset(point);
      this.#evaluator.prune(false);
      resumeEvaluator();
      this.#isResumed = true;
      this.#names = new Set(names);
      [this.#inputs, this.#sessionCount] = [[...inputs], sessionCount];
      for (const [saved, state] of states) {
        const session = saved.copy();
        session.backend = await this.#database.acquire(session.login as Login);
        await session.backend.query(state);
        this.#sessions.set(session.socket, session);
      }
      this.#shareSessions();
      await this.#database.hasCommitted();
    };
    await resume();
    return resume;
  }

  suspects(): readonly string[] {
    return [...this.#suspects];
  }

  /**
   * A condition that meets a locked table makes the run begin again, as `evaluator.ts` explains. So does SQL that may
   * need what a session has lost at a checkpoint.
   */
  async step(input: Input<DatabaseSettings>): Promise<Output> {
    const isFaithful = () => !this.#isResumed || this.#database.canMoveSessions;
    try {
      this.#evaluator.beginStep(input, this.#inputs.length === 0);
      const output = await this.#step(input);
      if (isFaithful()) {
        this.#inputs.push(input);
        return output;
      }
      await this.#crash();
    } catch (error) {
      if (!(error instanceof TableLocked)) throw error;
      await this.#crash();
      if (isFaithful()) await this.#evaluator.evaluateUnlocked(input.now);
    }
    await this.#database.reset();
    this.#isResumed = false;
    this.#names = new Set(this.#keptNames);
    for (const earlier of this.#inputs.splice(0)) await this.step(earlier);
    return this.step(input);
  }

  async #step({ now, events, isDetailed }: Input<DatabaseSettings>): Promise<Output> {
    this.#output = new StepOutput(now);
    if (!isDetailed || events[0]?.type === 'start')
      this.#inspector = isDetailed && new Inspector(this.#database);
    if (events[0]?.type !== 'start') await this.#evaluator.passTime(this.#output);
    for (const event of events) await this.#handle(event);
    // The last step has freed every waiter that it could, and bytes that only arrive release no lock.
    await this.#settle(events.some(({ type }) => type !== 'data' && type !== 'incoming'));
    const timers = [
      ...this.#waits.timers,
      ...[...this.#sessions.values()].flatMap(idleTimersOf),
      ...this.#evaluator.timers,
    ];
    const wakeAt = timers.length === 0 ? null : Math.min(...timers.map(({ dueAt }) => dueAt));
    const { actions, writes, changes, sqlWrites, reads, lockWaits, details } = this.#output;
    const databases = [...this.#output.databases];
    for (const name of databases) this.#names.add(name);
    return {
      actions,
      wakeAt,
      timers,
      writes: [...writes],
      ...(changes.length > 0 && { changes }),
      ...(sqlWrites.length > 0 && { sqlWrites }),
      reads,
      ...(lockWaits.length > 0 && { lockWaits }),
      ...(databases.length > 0 && { databases }),
      ...(isDetailed && { details }),
    };
  }

  async #handle(event: NodeEvent<DatabaseSettings>): Promise<void> {
    if (event.type === 'start') return this.#start(event.settings);
    if (event.type === 'wake') return this.#expire();
    if (event.type === 'incoming') {
      const { socket, peer } = event;
      this.#sessions.set(socket, new Session(socket, peer, ++this.#sessionCount));
      return void this.#output.actions.push({ type: 'accept', socket });
    }
    const session = 'socket' in event ? this.#sessions.get(event.socket) : undefined;
    if (session === undefined) return;
    if (event.type === 'worked') {
      const { commit } = session;
      await commit?.finish();
      if (session.commit === commit) session.commit = undefined;
      return;
    }
    // As on a real server, a session ends only after the statements that it has already received.
    if (event.type !== 'data') return void session.queue.push({ type: 'terminate' });
    session.queue.push(...session.frontend.read(event.data));
  }

  async #start({ queries }: DatabaseSettings): Promise<void> {
    await this.#crash();
    this.#sessionCount = 0;
    for (const name of this.#keptNames) this.#output.databases.add(name);
    await this.#database.hasCommitted();
    await this.#evaluator.start(queries, this.#output);
    if (this.#inspector) this.#output.details.push(await this.#inspector.atStart(this.#output.now));
  }

  /** Open transactions are rolled back, and committed rows stay. */
  async #crash(): Promise<void> {
    await this.#waits.terminate([...this.#sessions.values()]);
    for (const session of this.#sessions.values()) await this.#release(session);
  }

  /** Runs backends, freed waiters first, until all are idle or waiting. */
  async #settle(mayBeFreed = true): Promise<void> {
    for (; ; mayBeFreed = true) {
      const resumed = mayBeFreed ? await this.#waits.resumeNext(this.#output.now) : undefined;
      if (resumed !== undefined) {
        await this.#runner.follow(resumed);
        continue;
      }
      const session = [...this.#sessions.values()].find(
        ({ queue, running, commit }) => queue.length > 0 && !running && !commit,
      );
      if (session === undefined) return;
      await this.#serve(session, session.queue.shift() as ClientRequest);
    }
  }

  async #serve(session: Session, request: ClientRequest): Promise<void> {
    switch (request.type) {
      case 'batch':
        return this.#execute(session, request);
      case 'startup':
        return this.#greet(session, request);
      // Simulated TLS encrypts nothing, so the session goes on in plain text.
      case 'encryption':
        return this.#output.write(session, request.isTls ? 'S' : 'N', 'SQL session');
      case 'unsupported':
        return this.#reject(session, request.facility);
      case 'cancel':
        await this.#cancel(request.session);
        return this.#close(session);
      case 'terminate':
        return this.#close(session);
    }
  }

  async #greet(session: Session, login: Login): Promise<void> {
    session.login = login;
    try {
      session.backend = await this.#database.acquire(login);
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      return this.#close(session, errorMessage(error.code, error.message, 'FATAL'));
    }
    this.#shareSessions();
    const accepted = { type: 'R', body: int32(0) };
    const key = { type: 'K', body: int32(session.number) + int32(0) };
    const greeting = [accepted, ...session.backend.parameters, key, ready];
    this.#output.write(session, greeting.map(encode).join(''), 'SQL session');
  }

  async #execute(session: Session, received: Batch): Promise<void> {
    const batch = session.afterSkipping(received);
    if (batch === undefined) return;
    const name = session.login?.database ?? '';
    for (const { statement, parameters } of batch.executions) {
      if (statement.unsupported !== undefined) return this.#reject(session, statement.unsupported);
      if (
        !this.#names.has(name) &&
        (!isBuiltIn(name) || (await usesDatabase(this.#database.control, statement.text)))
      )
        this.#output.databases.add(name);
      this.#database.notice(statement.text);
      this.#database.usesTimeouts ||= parameters.some((value) => value?.endsWith('_timeout'));
      const suspect = uncontrolled.exec(statement.text)?.[0];
      if (suspect !== undefined) this.#suspects.add(`${suspect} in SQL`);
    }
    await this.#runner.execute(session, batch);
  }

  async #afterTransaction(respond: () => Promise<void>): Promise<void> {
    if (!(await this.#database.hasCommitted())) return respond();
    this.#output.actions.push({ type: 'sync' });
    await this.#evaluator.afterCommit(this.#output);
    const { writes, now } = this.#output;
    if (this.#inspector)
      this.#output.addDetail(await this.#inspector.afterCommit([...writes], now));
    await respond();
    for (const other of this.#sessions.values())
      if (other.listens && other.backend?.status === 'I' && !other.running && !other.isInPipeline)
        this.#send(other, await other.notifications(other.backend), 'SQL notification');
  }

  async #respond(session: Session, received: readonly WireMessage[]): Promise<void> {
    const name = session.login?.database;
    if (name !== undefined && this.#output.writes.size > 0) this.#output.databases.add(name);
    const signals = received.filter(
      (message) =>
        message.type === 'N' && Object.values<string>(signalCodes).includes(errorOf(message).code),
    );
    const response = received.filter((message) => !signals.includes(message));
    for (const { code, text } of signals.map(errorOf))
      await (code === signalCodes.cancel
        ? this.#cancel(Number(text))
        : this.#terminate(Number(text)));
    if (!this.#sessions.has(session.socket)) return;
    this.#send(session, response, countOf(response, 'E') > 0 ? 'SQL error' : 'SQL result');
    session.idleSince = this.#output.now;
    if (session.backend?.isClosed) await this.#close(session);
  }

  async #expire(): Promise<void> {
    const { now } = this.#output;
    for (const session of this.#sessions.values())
      if (idleTimersOf(session).some(({ dueAt }) => dueAt <= now))
        await this.#close(session, fatal('25P03', 'idle-in-transaction timeout'));
    await this.#settle();
    for (;;) {
      const expired = await this.#waits.expireNext(now);
      if (expired === undefined) return;
      await this.#runner.follow(expired);
      await this.#settle();
    }
  }

  async #cancel(number: number): Promise<void> {
    const cancelled = await this.#waits.cancel(number);
    if (cancelled !== undefined) await this.#runner.follow(cancelled);
  }

  async #terminate(number: number): Promise<void> {
    const sessions = [...this.#sessions.values()].filter((session) => session.number === number);
    await this.#waits.terminate(sessions);
    for (const session of sessions)
      await this.#close(session, fatal('57P01', 'administrator command'));
  }

  #reject(session: Session, facility: string): Promise<void> {
    this.#output.actions.push({ type: 'mark', name: 'unsupported', data: { facility } });
    return this.#close(session, errorMessage('0A000', `${facility} is not simulated`, 'FATAL'));
  }

  async #close(session: Session, error?: WireMessage): Promise<void> {
    if (error !== undefined) this.#send(session, [error], 'SQL error');
    this.#output.actions.push({ type: 'close', socket: session.socket });
    await this.#release(session);
  }

  async #release({ socket, backend, isInPipeline, isInTransaction }: Session): Promise<void> {
    if (isInTransaction) this.#database.noteWork(false);
    this.#sessions.delete(socket);
    this.#shareSessions();
    // Any query would commit an open pipeline.
    if (isInPipeline || backend?.isClosed) await backend?.close();
    else if (backend !== undefined) await this.#database.release(backend);
  }

  #shareSessions(): void {
    const pids = [...this.#sessions.values()].map(({ backend, number }) => [backend?.pid, number]);
    this.#database.share({ sessions: Object.fromEntries(pids.filter(([pid]) => pid)) });
  }

  #send(session: Session, messages: readonly WireMessage[], label: string): void {
    const { highestTypeOid } = this.#database;
    const sessionOf = (pid: number): number =>
      [...this.#sessions.values()].find(({ backend }) => backend?.pid === pid)?.number ?? 0;
    const normalised = messages.map((message) => normalise(message, { sessionOf, highestTypeOid }));
    if (messages.length > 0) this.#output.write(session, normalised.map(encode).join(''), label);
  }
}

function idleTimersOf({ backend, running, commit, idleSince, timeouts }: Session): PendingTimer[] {
  const ms = timeoutMs(timeouts.idle_in_transaction_session_timeout);
  const isIdleInTransaction =
    backend !== undefined && backend.status !== 'I' && !running && !commit;
  return isIdleInTransaction && ms < Infinity ? [{ ms, dueAt: idleSince + ms }] : [];
}
