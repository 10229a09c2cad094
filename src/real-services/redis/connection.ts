/** A connection to the private server. Each batch of commands ends with a PING, so that its replies have a known end. */
import { randomUUID } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import {
  type Command,
  encodeCommand,
  isError,
  itemsOf,
  type Reply,
  ReplyReader,
  textOf,
} from './resp.ts';
import type { Server } from './server.ts';

/** No program can know it, and it never reaches one. */
const endMarker = randomUUID();

/** With subscriptions, RESP2 answers a PING with an array. */
const isEnd = (reply: Reply): boolean => textOf(itemsOf(reply)[1] ?? reply) === endMarker;

export class Connection {
  /** The server's `CLIENT ID`. */
  id = '';
  readonly #socket: Socket;
  #received: Reply[] = [];
  #batch: Batch | undefined;

  private constructor(socketPath: string) {
    const reader = new ReplyReader();
    this.#socket = connect(socketPath).setEncoding('latin1');
    this.#socket.on('data', (data: string) => {
      for (const reply of reader.read(data))
        if (isEnd(reply)) this.#batch?.resolve(this.#received.splice(0));
        else this.#received.push(reply);
    });
    this.#socket.on('error', () => {});
    this.#socket.on('close', () =>
      this.#batch?.reject(new Error('the private Redis server closed a connection')),
    );
  }

  static async open({ socketPath }: Server): Promise<Connection> {
    const connection = new Connection(socketPath);
    connection.id = textOf(await connection.call('CLIENT', 'ID'));
    return connection;
  }

  /** Everything that the server has sent since the last batch, up to its replies to these commands. */
  exchange(commands: readonly Command[]): Promise<Reply[]> {
    this.#socket.write([...commands, ['PING', endMarker]].map(encodeCommand).join(''), 'latin1');
    return new Promise((resolve, reject) => {
      this.#batch = { resolve, reject };
    });
  }

  /** The reply to a command of our own, which must succeed. */
  async call(...command: Command): Promise<Reply> {
    const reply = (await this.exchange([command])).findLast(({ type }) => type !== '>') as Reply;
    if (isError(reply)) throw new Error(`invariant broken: ${command[0]} failed: ${reply.value}`);
    return reply;
  }
}

interface Batch {
  resolve(replies: Reply[]): void;
  reject(error: Error): void;
}
