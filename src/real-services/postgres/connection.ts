/** A connection to the private server, and so one backend process. */
import { connect, type Socket } from 'node:net';
import type { Server } from './server.ts';
import {
  decode,
  encode,
  errorOf,
  int32,
  queryMessage,
  Reader,
  rowsOf,
  syncMessage,
  toBytes,
  type WireMessage,
} from './wire.ts';

export class SqlError extends Error {
  readonly code: string;

  constructor(message: WireMessage) {
    const { code, text } = errorOf(message);
    super(text);
    this.code = code;
  }
}

export const protocolVersion = 196_608;

export class Connection {
  pid = 0;
  /** `I` outside a transaction, `T` within one, and `E` within one that has failed. */
  status = 'I';
  /** The ParameterStatus messages of the start. */
  parameters: readonly WireMessage[] = [];
  isClosed = false;
  readonly closed: Promise<void>;
  readonly #socket: Socket;
  #received: WireMessage[] = [];
  #onChange = (): void => {};

  private constructor(socketPath: string) {
    let pending = '';
    this.#socket = connect(socketPath).setEncoding('latin1');
    this.#socket.on('error', () => {});
    this.#socket.on('data', (data: string) => {
      const { messages, rest } = decode(pending + data);
      pending = rest;
      for (const message of messages) {
        if (message.type === 'Z') this.status = message.body;
        this.#received.push(message);
      }
      this.#onChange();
    });
    this.closed = new Promise((resolve) =>
      this.#socket.on('close', () => {
        this.isClosed = true;
        this.#onChange();
        resolve();
      }),
    );
  }

  /** `parameters` are the user, by default the superuser, and settings. Throws a {@link SqlError} if the server refuses. */
  static async open(
    { socketPath }: Server,
    database: string,
    parameters: Readonly<Record<string, string>> = {},
  ): Promise<Connection> {
    const connection = new Connection(socketPath);
    const fields = Object.entries({ user: 'postgres', ...parameters, database }).flat();
    const startup = `${int32(protocolVersion)}${toBytes(fields.join('\0'))}\0\0`;
    connection.#socket.write(int32(startup.length + 4) + startup, 'latin1');
    const greeting = await connection.#readResponse();
    connection.pid = new Reader(greeting.find(({ type }) => type === 'K')?.body ?? '').int32();
    connection.parameters = greeting.filter(({ type }) => type === 'S');
    return connection;
  }

  send(messages: readonly WireMessage[]): void {
    this.#socket.write(messages.map(encode).join(''), 'latin1');
  }

  /**
   * Waits until the messages so far are complete, or the backend has exited. Returns false if `limitMs` of real time
   * pass first.
   */
  async waitUntil(
    isComplete: (received: readonly WireMessage[]) => boolean,
    limitMs?: number,
  ): Promise<boolean> {
    const isOver = (): boolean => this.isClosed || isComplete(this.#received);
    if (isOver()) return true;
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#onChange = () => isOver() && resolve();
      if (limitMs !== undefined) timer = setTimeout(resolve, limitMs);
    });
    clearTimeout(timer);
    return isOver();
  }

  peek(): readonly WireMessage[] {
    return this.#received;
  }

  take(): WireMessage[] {
    const received = this.#received;
    this.#received = [];
    return received;
  }

  /** Sends a Query or a Sync, and returns the messages up to ReadyForQuery. */
  async exchange(message: WireMessage): Promise<WireMessage[]> {
    this.send([message]);
    await this.waitUntil((received) => received.some(({ type }) => type === 'Z'));
    return this.take();
  }

  /** The rows of a query, as text. Throws a {@link SqlError}. */
  async query(sql: string): Promise<(string | null)[][]> {
    this.send([queryMessage(sql)]);
    return rowsOf(await this.#readResponse());
  }

  /** Executes messages of the extended protocol as one transaction. Throws a {@link SqlError}. */
  async pipeline(messages: readonly WireMessage[]): Promise<void> {
    this.send([...messages, syncMessage]);
    await this.#readResponse();
  }

  /** Executes `COPY ... FROM stdin`. Throws a {@link SqlError}. */
  async copy(sql: string, data: string): Promise<void> {
    this.send([queryMessage(sql), { type: 'd', body: toBytes(data) }, { type: 'c', body: '' }]);
    await this.#readResponse();
  }

  /** The first column of a query. */
  async column(sql: string): Promise<string[]> {
    return (await this.query(sql)).map(([value]) => value ?? '');
  }

  /** Resolves when the backend has exited, and so has released its locks. */
  close(): Promise<void> {
    if (!this.isClosed) this.send([{ type: 'X', body: '' }]);
    return this.closed;
  }

  async #readResponse(): Promise<WireMessage[]> {
    await this.waitUntil((received) => received.some(({ type }) => type === 'Z'));
    const messages = this.take();
    const error = messages.find(({ type }) => type === 'E');
    if (error !== undefined) throw new SqlError(error);
    if (this.isClosed) throw new Error('the private PostgreSQL server closed a connection');
    return messages;
  }
}
