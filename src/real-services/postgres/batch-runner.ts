/**
 * Takes a batch through its lock waits and commits to its response. A commit takes time, in which its rows are
 * invisible and its locks are held. So commits overtake each other.
 */
import { CatalogOrder } from './catalog-order.ts';
import type { Connection } from './connection.ts';
import type { Database } from './database.ts';
import { type Batch, endsTransaction } from './frontend.ts';
import type { Inspector } from './inspector.ts';
import type { LockWaits } from './lock-waits.ts';
import { summarise } from './responses.ts';
import { type Changes, isDataChange, type Running, type Session } from './session.ts';
import type { StepOutput } from './step-output.ts';
import { countOf, syncMessage, type WireMessage } from './wire.ts';

export interface BatchHost {
  output(): StepOutput;
  inspector(): Inspector | undefined;
  /** Whether another session has an open transaction, and so is likely to hold locks. */
  isContended(session: Session): boolean;
  /** The numbers of the sessions that these backends serve, in order. */
  sessionsOf(pids: readonly number[]): readonly number[];
  /** A transaction of the session has ended, and `respond` sends what its client must hear first. */
  afterTransaction(respond: () => Promise<void>): Promise<void>;
  respond(session: Session, response: readonly WireMessage[]): Promise<void>;
}

type Continuation = (response: WireMessage[], ending?: WireMessage) => Promise<void>;

/** The parts of a batch that remain, and the responses to the earlier ones. */
interface Progress {
  readonly parts: readonly Batch[];
  readonly earlier: readonly WireMessage[];
}

export class BatchRunner {
  readonly #database: Database;
  readonly #waits: LockWaits;
  readonly #host: BatchHost;
  readonly #catalogOrder = new CatalogOrder();
  /** What happens when a session's backend completes what it was sent. */
  readonly #continuations = new WeakMap<Session, Continuation>();

  constructor(database: Database, waits: LockWaits, host: BatchHost) {
    this.#database = database;
    this.#waits = waits;
    this.#host = host;
  }

  async execute(session: Session, batch: Batch): Promise<void> {
    const { parts } = batch;
    const isSplit = parts !== undefined && !(batch.isBlock && (await this.#hasSyntaxError(batch)));
    await this.#executeNext(session, { parts: isSplit ? parts : [batch], earlier: [] });
  }

  /** Lets the backend run, after something was sent to it or its wait has ended. */
  async follow(session: Session): Promise<void> {
    const backend = session.backend as Connection;
    const { batch, ending, showsTimeouts } = session.running as Running;
    const output = this.#host.output();
    if (!(await this.#waits.follow(session, output.now, this.#host.isContended(session)))) {
      this.#database.noteWork(false);
      if (showsTimeouts) await session.readPrelude(backend);
      const holders = this.#host.sessionsOf(session.running?.blockers ?? []);
      if (batch.executions.length > 0) output.lockWaits.push({ session: session.number, holders });
      return output.markStatement(session, batch, { result: 'waits for a lock', isWaiting: true });
    }
    const response = this.#catalogOrder.stabilise(batch, await session.finish(backend));
    this.#database.noteWork(session.isReadOnly);
    output.markStatement(session, batch, summarise(response));
    const inspector = this.#host.inspector();
    if (inspector && batch.executions.length > 0)
      output.addDetail(await inspector.afterStatement(batch, response, output.now));
    session.listens ||= response.some(({ type, body }) => type === 'C' && body === 'LISTEN\0');
    await this.#continuations.get(session)?.(response, ending);
  }

  async #executeNext(session: Session, { parts, earlier }: Progress): Promise<void> {
    const [batch, ...rest] = parts as [Batch, ...Batch[]];
    const backend = session.backend as Connection;
    const proceed: Continuation = (response) =>
      this.#proceed(session, batch, response, { parts: rest, earlier });
    const send = (next: Continuation): Promise<void> => {
      this.#database.beginTurn(this.#host.output().now);
      session.send(backend, batch, this.#host.output().now, this.#database.usesTimeouts);
      this.#continuations.set(session, next);
      return this.follow(session);
    };
    const isOpen = backend.status === 'T' || session.isInPipeline;
    if (isOpen && batch.executions[0]?.statement.control === 'commit') {
      const changes = await session.changes(backend);
      const isLate = changes.hasWritten || (backend.status === 'T' && earlier.length === 0);
      return this.#commit(session, isLate, () =>
        send((response) => proceed(this.#noteWrites(response, changes))),
      );
    }
    if (isOpen) await session.countRows(backend, batch);
    const isAlwaysLate = !session.isInPipeline && isDataChange(batch);
    return send(async (response, ending) => {
      if (ending === undefined || backend.isClosed) return proceed(response);
      const hasFailed = countOf(response, 'E') > 0;
      const changes = hasFailed ? undefined : await session.changes(backend);
      const isLate = changes !== undefined && (changes.hasWritten || isAlwaysLate);
      return this.#commit(session, isLate, () => {
        session.sendEnding(backend, ending, this.#host.output().now);
        this.#continuations.set(session, (received) => {
          const { isError, result } = summarise(this.#noteWrites(received, changes));
          const fields = { statement: 'commit', result: isError ? result : 'COMMIT', isError };
          if (isLate || isError) {
            this.#host.output().markSql(session, { ...fields, isImplicit: true });
            // Equal marks get their details in order, so a commit without changes needs one too.
            if (this.#host.inspector()) this.#host.output().addDetail({});
          }
          // A Query commits before it confirms its last statement.
          if (isError && batch.messages.at(-1)?.type === 'Q') response.pop();
          return proceed([...response, ...received.filter(({ type }) => type !== 'C')]);
        });
        return this.follow(session);
      });
    });
  }

  async #commit(session: Session, isLate: boolean, finish: () => Promise<void>): Promise<void> {
    if (!isLate) return finish();
    const output = this.#host.output();
    session.commit = { since: output.now, finish };
    output.actions.push({ type: 'work', socket: session.socket });
  }

  #noteWrites(response: WireMessage[], changes: Changes | undefined): WireMessage[] {
    if (changes && countOf(response, 'E') === 0) this.#host.output().addCommit(changes);
    return response;
  }

  /** Responds, or goes on to the next part. An error skips the others, up to a Sync. */
  async #proceed(
    session: Session,
    done: Batch,
    received: WireMessage[],
    rest: Progress,
  ): Promise<void> {
    const backend = session.backend as Connection;
    const response = [...rest.earlier, ...received];
    const isLast = rest.parts.length === 0 || countOf(received, 'E') > 0 || backend.isClosed;
    if (isLast && session.isSkipping) session.queue.unshift(...rest.parts.slice(-1));
    const respond = async () => (isLast ? this.#host.respond(session, response) : undefined);
    const hasEnded =
      (backend.status === 'I' && !session.isInPipeline) ||
      done.executions.some(({ statement }) => endsTransaction(statement));
    await (hasEnded ? this.#host.afterTransaction(respond) : respond());
    const earlier = response.filter(({ type }) => type !== 'Z');
    if (!isLast) await this.#executeNext(session, { parts: rest.parts, earlier });
  }

  /** A syntax error anywhere in a Query prevents all of it. Parse finds one before it objects to several statements. */
  async #hasSyntaxError({ messages }: Batch): Promise<boolean> {
    const { control } = this.#database;
    control.send([{ type: 'P', body: `\0${messages[0]?.body}\0\0` }]);
    const response = await control.exchange(syncMessage);
    return !response.some(({ body }) => body.includes('\0Rexec_parse_message\0'));
  }
}
