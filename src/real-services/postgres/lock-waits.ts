/**
 * The sessions that wait for locks. A waiting backend is paused, because waiters that wake together would race inside
 * the server. Real time decides only when the server is asked about locks, never a result.
 */
import type { PendingTimer } from '../node/protocol.ts';
import { timestampAt } from './catalog.ts';
import type { Connection } from './connection.ts';
import type { Database } from './database.ts';
import type { Running, Session } from './session.ts';
import { timeoutMs } from './timeouts.ts';
import { errorMessage, type WireMessage } from './wire.ts';

const failures = {
  deadlock: errorMessage('40P01', 'deadlock detected'),
  lock: errorMessage('55P03', 'canceling statement due to lock timeout'),
  statement: errorMessage('57014', 'canceling statement due to statement timeout'),
  request: errorMessage('57014', 'canceling statement due to user request'),
};

/** On a busy computer most statements outlast the shortest interval, and asking costs as much as a statement. */
const pollMs = { shortest: 2, longest: 30 };

type Deadline = PendingTimer & { readonly kind: keyof typeof failures };

export class LockWaits {
  readonly #database: Database;
  /** In the order in which their waits began. */
  #waiters: Session[] = [];

  constructor(database: Database) {
    this.#database = database;
  }

  /** Lets the session's backend run until its batch is complete (true), or provably waits for a lock (false). */
  async follow(session: Session, now: number, isContended: boolean): Promise<boolean> {
    const [backend, running] = partsOf(session);
    for (
      let ms = isContended ? pollMs.shortest : pollMs.longest;
      !(await backend.waitUntil(running.isComplete, ms));
      ms = Math.min(2 * ms, pollMs.longest)
    ) {
      // A cancelled backend stays in the lock's queue until it has handled the signal.
      running.blockers = running.failure === undefined ? await this.#blockers(backend.pid) : [];
      if (running.blockers.length === 0) continue;
      this.#database.server.signal(backend.pid, 'SIGSTOP');
      running.waitsSince = now;
      running.hasCheckedDeadlock = false;
      this.#waiters.push(session);
      return false;
    }
    return true;
  }

  /** Continues the oldest waiter whose lock is free, and returns it. */
  async resumeNext(now: number): Promise<Session | undefined> {
    for (const session of this.#waiters)
      if ((await this.#blockers(partsOf(session)[0].pid)).length === 0) {
        this.#database.beginTurn(now);
        this.#database.share({ resumedAt: timestampAt(now) });
        return this.#resume(session);
      }
    return undefined;
  }

  /** The timeouts that the waits have armed. */
  get timers(): PendingTimer[] {
    return this.#waiters.flatMap(deadlinesOf).map(({ ms, dueAt }) => ({ ms, dueAt }));
  }

  /**
   * Cancels the oldest waiter whose time is up, and returns it. As in PostgreSQL, a session looks for a deadlock once,
   * after `deadlock_timeout`, and is the victim if it is in a cycle.
   */
  async expireNext(now: number): Promise<Session | undefined> {
    for (const session of this.#waiters) {
      const [backend, running] = partsOf(session);
      for (const { kind } of deadlinesOf(session).filter(({ dueAt }) => dueAt <= now)) {
        if (kind !== 'deadlock' || (await this.#isInCycle(backend.pid)))
          return this.#cancel(session, failures[kind]);
        running.hasCheckedDeadlock = true;
      }
    }
    return undefined;
  }

  /** Handles a client's CancelRequest. Only a waiting statement takes time, so only it can be cancelled. */
  async cancel(number: number): Promise<Session | undefined> {
    const session = this.#waiters.find((waiter) => waiter.number === number);
    return session && this.#cancel(session, failures.request);
  }

  /** Ends the waiters among the sessions at once. Otherwise the end of a lock holder would let one of them commit. */
  async terminate(sessions: readonly Session[]): Promise<void> {
    const ending = this.#waiters.filter((waiter) => sessions.includes(waiter));
    this.#waiters = this.#waiters.filter((waiter) => !ending.includes(waiter));
    const backends = ending.map((session) => partsOf(session)[0]);
    for (const { pid } of backends)
      await this.#database.control.query(`select real_pg_terminate_backend(${pid})`);
    for (const { pid } of backends) this.#database.server.signal(pid, 'SIGCONT');
    await Promise.all(backends.map(({ closed }) => closed));
  }

  async #cancel(session: Session, failure: WireMessage): Promise<Session> {
    const [backend, running] = partsOf(session);
    running.failure = failure;
    await this.#database.control.query(`select real_pg_cancel_backend(${backend.pid})`);
    return this.#resume(session);
  }

  #resume(session: Session): Session {
    const [backend, running] = partsOf(session);
    this.#waiters = this.#waiters.filter((waiter) => waiter !== session);
    running.waitsSince = undefined;
    this.#database.server.signal(backend.pid, 'SIGCONT');
    return session;
  }

  async #blockers(pid: number): Promise<number[]> {
    const sql = `select unnest(real_pg_blocking_pids(${pid}) || pg_safe_snapshot_blocking_pids(${pid}))`;
    return (await this.#database.control.column(sql)).map(Number);
  }

  async #isInCycle(pid: number): Promise<boolean> {
    const reached = new Set(await this.#blockers(pid));
    for (const other of reached) for (const next of await this.#blockers(other)) reached.add(next);
    return reached.has(pid);
  }
}

const partsOf = ({ backend, running }: Session) =>
  [backend as Connection, running as Running] as const;

/** The earliest comes first. */
function deadlinesOf(session: Session): Deadline[] {
  const { startedAt, waitsSince = 0, hasCheckedDeadlock } = partsOf(session)[1];
  const { lock_timeout, statement_timeout, deadlock_timeout } = session.timeouts;
  const deadline = (kind: Deadline['kind'], since: number, setting: string): Deadline => {
    const ms = timeoutMs(setting);
    return { kind, ms, dueAt: since + ms };
  };
  return [
    deadline('lock', waitsSince, lock_timeout),
    deadline('statement', startedAt, statement_timeout),
    deadline('deadlock', waitsSince, hasCheckedDeadlock ? '0' : deadlock_timeout),
  ]
    .filter(({ ms }) => ms < Infinity)
    .sort((first, second) => first.dueAt - second.dueAt);
}
