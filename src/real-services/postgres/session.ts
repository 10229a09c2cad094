/** One client's session: sends its batches to a backend, with the virtual time before each, and collects the responses. */
import { Alea } from '../../simulator/kernel/alea.ts';
import type { RowChanges, SqlWrite } from '../node/protocol.ts';
import { timestampAt } from './catalog.ts';
import type { Connection } from './connection.ts';
import {
  type Batch,
  type ClientRequest,
  endsTransaction,
  Frontend,
  isPassive,
  type Login,
} from './frontend.ts';
import { sqlString } from './sql-tokens.ts';
import { type Timeouts, virtualTimeouts } from './timeouts.ts';
import {
  countOf,
  executionMessages,
  flushMessage,
  queryMessage,
  rowsOf,
  syncMessage,
  type WireMessage,
} from './wire.ts';
import { WriteLog } from './write-log.ts';

const ownName = 'counterpoint';
const closePortal: WireMessage = { type: 'C', body: `P${ownName}\0` };

/** A statement of ours. Unlike a Query, it keeps the client's unnamed statement and its open pipeline. */
const own = (sql: string): WireMessage[] => [
  ...executionMessages(sql, ownName).filter(({ type }) => type !== 'D'),
  closePortal,
  { type: 'C', body: `S${ownName}\0` },
];

const hasId = 'pg_catalog.pg_current_xact_id_if_assigned() is not null';

const dataVerbs = /^(select|insert|update|delete|merge|with)$/;
const timeoutNames = Object.keys(virtualTimeouts);

/** A batch that its backend has received and not yet completed. */
export interface Running {
  readonly batch: Batch;
  readonly startedAt: number;
  /** What commits the batch's implicit transaction, if we hold that back. */
  readonly ending: WireMessage | undefined;
  /** Whether the backend's messages since the start complete the batch. */
  readonly isComplete: (received: readonly WireMessage[]) => boolean;
  /** The number of our own statements before the batch. */
  readonly prelude: number;
  /** Whether they may show new timeouts. Only then is their response sent before that of the batch. */
  readonly showsTimeouts: boolean;
  /** Whether a statement of ours follows it, and asks if it has written. That saves an idle poll two round trips. */
  readonly isProbed?: boolean;
  /** When it began to wait for a lock. Its backend is paused while this is set. */
  waitsSince?: number | undefined;
  /** The process ids of the backends for which it has begun to wait. */
  blockers?: readonly number[];
  hasCheckedDeadlock?: boolean;
  /** The error that replaces that of our cancellation. */
  failure?: WireMessage;
}

/** What an open transaction has to commit. */
export interface Changes {
  readonly hasWritten: boolean;
  readonly tables: readonly RowChanges[];
  readonly writes: readonly SqlWrite[];
}

export class Session {
  readonly socket: string;
  readonly client: string;
  /** Stands in for the backend's process id. */
  readonly number: number;
  readonly frontend: Frontend;
  login: Login | undefined;
  readonly queue: ClientRequest[] = [];
  backend: Connection | undefined;
  running: Running | undefined;
  /** The commit that waits for the time that a commit takes. */
  commit: { readonly since: number; readonly finish: () => Promise<void> } | undefined;
  timeouts: Timeouts = virtualTimeouts;
  idleSince = 0;
  listens = false;
  /** Whether the backend has had no Sync since its last messages, so that their implicit transaction is still open. */
  isInPipeline = false;
  /** After an error in a pipeline, the server ignores messages until a Sync. */
  isSkipping = false;
  #batches = 0;
  /** What has happened since the backend was last idle. */
  #transaction = newTransaction();

  constructor(socket: string, client: string, number: number, login?: Login) {
    this.socket = socket;
    this.client = client;
    this.number = number;
    this.login = login;
    this.frontend = new Frontend(login !== undefined);
  }

  get isAtRest(): boolean {
    return !this.isInTransaction && !this.commit && !this.isSkipping && this.frontend.isAtRest;
  }

  /** Whether the last batch is known to be a transaction without a write, as an idle poll is. */
  get isReadOnly(): boolean {
    return this.#transaction.isReadOnly;
  }

  /** A copy of a session at rest, without its backend. */
  copy(): Session {
    const copy = new Session(this.socket, this.client, this.number, this.login);
    [copy.timeouts, copy.idleSince, copy.#batches] = [this.timeouts, this.idleSince, this.#batches];
    return copy;
  }

  get isInTransaction(): boolean {
    return this.isInPipeline || this.running !== undefined || (this.backend?.status ?? 'I') !== 'I';
  }

  /**
   * Outside a transaction block, the commit is held back. The Sync that would commit is sent later, which also suits
   * statements that refuse a block. A Query has no Sync: it goes into a block, or else into the extended protocol.
   */
  send(backend: Connection, batch: Batch, now: number, readsTimeouts: boolean): void {
    const statements = batch.executions.map(({ statement }) => statement);
    const isIdle = backend.status === 'I' && !this.isInPipeline;
    if (isIdle) this.#transaction = newTransaction();
    const transaction = this.#transaction;
    transaction.hasControl ||= statements.some(({ control }) => control !== undefined);
    transaction.mayWrite ||= !statements.every(isPassive);
    transaction.mayCommit ||= statements.some(({ verb }) => verb === 'call' || verb === 'do');
    const prelude = this.#prelude(backend, now, readsTimeouts);
    if (statements.some(endsTransaction)) transaction.chainedAt = now;

    const isImplicit = backend.status === 'I' && transaction.mayWrite && !transaction.hasControl;
    const last = batch.messages.at(-1)?.type;
    let messages = batch.messages;
    let ending: WireMessage | undefined;
    if (isImplicit && last === 'S') [messages, ending] = [messages.slice(0, -1), syncMessage];
    else if (isImplicit && last === 'Q' && isIdle && messages.length === 1) {
      const [{ verb = '', rewritten = '' } = {}] = statements;
      if (batch.isBlock || dataVerbs.test(verb)) {
        prelude.push('begin');
        ending = queryMessage('commit');
      } else [messages, ending] = [executionMessages(rewritten, ''), syncMessage];
    }
    const showsTimeouts = readsTimeouts || this.#batches === 1;
    const isProbed =
      isIdle && ending !== undefined && statements.every(({ verb }) => dataVerbs.test(verb));
    this.#begin(
      backend,
      { batch, startedAt: now, ending, showsTimeouts, isProbed },
      prelude,
      messages,
    );
  }

  /** Sends what {@link send} has held back. A deferred constraint can make it wait for a lock. */
  sendEnding(backend: Connection, ending: WireMessage, now: number): void {
    const batch: Batch = { type: 'batch', messages: [ending], executions: [] };
    const running = { batch, startedAt: now, ending: undefined, showsTimeouts: false };
    this.#begin(backend, running, [], batch.messages);
  }

  /** Updates `timeouts` from the prelude's response and from the statements of the batch. */
  async readPrelude(backend: Connection): Promise<void> {
    const { batch, prelude } = this.running as Running;
    await backend.waitUntil((received) => countOf(received, '3') >= 2 * prelude);
    const received = backend.peek();
    const rows = rowsOf(received.slice(0, this.#preludeLength(received))).flat();
    if (rows.length % timeoutNames.length === 1) this.#transaction.counts = rows.pop() as string;
    const shown = rows.map((value, index) => [timeoutNames[index], value]);
    const assigned = batch.executions.map(({ statement }) => statement.sets);
    this.timeouts = Object.assign({}, this.timeouts, Object.fromEntries(shown), ...assigned);
  }

  /** Ends the completed batch, and returns the response to it. */
  async finish(backend: Connection): Promise<WireMessage[]> {
    const { batch, ending, failure, isProbed } = this.running as Running;
    await this.readPrelude(backend);
    const received = backend.take();
    let response = received.slice(this.#preludeLength(received));
    this.running = undefined;
    if (isProbed && !backend.isClosed)
      this.#transaction.isReadOnly =
        rowsOf(response.splice(this.#probeStart(response)))[0]?.[0] === 'f';
    this.#transaction.log.addBatch(batch, response);
    const error = response.findIndex(({ type }) => type === 'E');
    if (error >= 0 && failure !== undefined) response[error] = failure;
    if (backend.isClosed) return response;
    // The response to our marker, or the ReadyForQuery within our block.
    if (this.isInPipeline ? error < 0 : ending !== undefined) response.pop();
    if (ending !== undefined && batch.messages.at(-1)?.type === 'Q')
      response = response.filter(({ type }) => !'12n'.includes(type));
    if (error < 0 || !this.isInPipeline || ending !== undefined) return response;
    // The error is sent before the locks are released. The response to a Sync proves that they are.
    await backend.exchange(syncMessage);
    [this.isInPipeline, this.isSkipping] = [false, true];
    return response;
  }

  /** Counts the rows of the last batch of an open transaction, before the next adds to them. */
  async countRows(backend: Connection, next: Batch): Promise<void> {
    if (this.#transaction.log.needsCounts(next)) await this.changes(backend);
  }

  async changes(backend: Connection): Promise<Changes> {
    const { mayWrite, mayCommit, counts, log } = this.#transaction;
    if (!mayWrite || this.isReadOnly || backend.status === 'E')
      return { hasWritten: false, tables: [], writes: [] };
    backend.send([
      ...own(
        `select ${hasId}, case when ${hasId} or ${mayCommit} then counterpoint.changed_tables(${sqlString(counts)}) end`,
      ),
      flushMessage,
    ]);
    await backend.waitUntil(
      (received) => countOf(received, '3') === 2 || countOf(received, 'E') > 0,
    );
    const [[hasWritten, json] = []] = rowsOf(backend.take());
    if (hasWritten === undefined)
      throw new Error('invariant broken: a transaction tells its changes');
    const tables = JSON.parse(json ?? '[]') as RowChanges[];
    log.addCounts(tables);
    const writes = hasWritten === 't' || tables.length > 0 ? log.writes : [];
    return { hasWritten: hasWritten === 't', tables, writes };
  }

  /** An empty Sync makes an idle backend deliver its notifications. */
  async notifications(backend: Connection): Promise<WireMessage[]> {
    return (await backend.exchange(syncMessage)).filter(({ type }) => type === 'A');
  }

  /** What remains of a batch after an error in the pipeline before it. */
  afterSkipping(batch: Batch): Batch | undefined {
    if (!this.isSkipping) return batch;
    if (batch.messages.at(-1)?.type !== 'S') return undefined;
    this.isSkipping = false;
    return { type: 'batch', messages: [syncMessage], executions: [] };
  }

  #begin(
    backend: Connection,
    running: Pick<Running, 'batch' | 'startedAt' | 'ending' | 'showsTimeouts' | 'isProbed'>,
    prelude: readonly string[],
    messages: readonly WireMessage[],
  ): void {
    const isOpen = !/[QS]/.test(messages.at(-1)?.type ?? '');
    const probes = running.isProbed ? [`select ${hasId}`] : [];
    // A Flush gets no response. Closing a portal that does not exist gets one, and changes nothing.
    const sent = ([] as WireMessage[]).concat(
      ...prelude.map(own),
      prelude.length > 0 && running.showsTimeouts ? [flushMessage] : [],
      messages,
      isOpen ? [closePortal, ...probes.flatMap(own), flushMessage] : probes.map(queryMessage),
    );
    const closes = countOf(sent, 'C');
    const isComplete = (received: readonly WireMessage[]): boolean =>
      isOpen
        ? countOf(received, '3') === closes || countOf(received, 'E') > 0
        : countOf(received, 'Z') > probes.length;
    backend.send(sent);
    this.running = { ...running, isComplete, prelude: prelude.length };
    this.isInPipeline = isOpen;
  }

  /** Within a block it takes no snapshot, so it may precede SET TRANSACTION. A failed block accepts no statement. */
  #prelude(backend: Connection, now: number, readsTimeouts: boolean): string[] {
    const time = `'${timestampAt(now)}'`;
    const isOutside = backend.status === 'I';
    const seed =
      isOutside && new Alea(`${this.number} ${++this.#batches} ${now}`).next().toFixed(12);
    if (this.isInPipeline || backend.status === 'E') return [];
    if (isOutside) {
      const timeouts = timeoutNames.map((name) => `current_setting('counterpoint.${name}')`);
      const enter = `select ${timeouts}, counterpoint.enter(${time}, '${this.number}', ${seed})`;
      return ['begin isolation level read committed', enter, 'commit'];
    }
    const { chainedAt } = this.#transaction;
    return [
      `set counterpoint.statement_time = ${time}`,
      ...(chainedAt === undefined
        ? []
        : [`set counterpoint.transaction_time = '${timestampAt(chainedAt)}'`]),
      ...(readsTimeouts ? timeoutNames.map((name) => `show counterpoint.${name}`) : []),
    ];
  }

  /** In a pipeline, an error makes the server skip the probe. */
  #probeStart(response: readonly WireMessage[]): number {
    if (!this.isInPipeline) return response.findIndex(({ type }) => type === 'Z') + 1;
    if (countOf(response, 'E') > 0) return response.length;
    return response.slice(0, -2).findLastIndex(({ type }) => type === '3') + 1;
  }

  /** Each statement of the prelude ends with two CloseComplete messages. */
  #preludeLength(received: readonly WireMessage[]): number {
    let closes = 2 * (this.running as Running).prelude;
    return closes === 0 ? 0 : received.findIndex(({ type }) => type === '3' && --closes === 0) + 1;
  }
}

/** Whether the statements are of the kinds whose commit takes time even if they change no row. */
export const isDataChange = ({ executions }: Batch): boolean =>
  executions.every(({ statement }) => dataVerbs.test(statement.verb)) &&
  executions.some(({ statement }) => statement.writes);

const newTransaction = () => ({
  /** Whether the client has begun or ended a block itself. */
  hasControl: false,
  mayWrite: false,
  isReadOnly: false,
  /** Whether a procedure may have committed by itself. */
  mayCommit: false,
  /** The counts of changed rows at the start. */
  counts: '{}',
  log: new WriteLog(),
  /** When a transaction ended and the next began at once, as with COMMIT AND CHAIN. */
  chainedAt: undefined as number | undefined,
});
