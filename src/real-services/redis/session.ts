/** The state of one simulated connection to a Redis node. */
import type { NodeId } from '../../model/machine/effects.ts';
import { nameOf, subscriptionCommands } from './commands.ts';
import type { Connection } from './connection.ts';
import { type Command, CommandReader, isError, itemsOf, type Reply, textOf } from './resp.ts';

/** A command that waits in the server. */
export interface Blocked {
  readonly command: Command;
  readonly replies: Promise<Reply[]>;
  readonly ms: number;
  readonly dueAt: number;
}

export class Session {
  readonly socket: string;
  readonly client: NodeId;
  readonly number: number;
  readonly backend: Connection;
  readonly reader = new CommandReader();
  /** The commands that have arrived and not begun. Null stands for bytes that are no command. */
  readonly queue: (Command | null)[] = [];
  hasEnded = false;
  blocked: Blocked | undefined;
  /** The commands since MULTI. They are sent with EXEC, whose time they must see. */
  transaction: Command[] | undefined;
  protocol: 2 | 3 = 2;
  database = '0';
  #name = '';
  /** The channels or patterns, by the prefix of their commands: none, `p` or `s`. */
  readonly #subscriptions = new Map(['', 'p', 's'].map((prefix) => [prefix, new Set<string>()]));

  constructor(socket: string, client: NodeId, number: number, backend: Connection) {
    this.socket = socket;
    this.client = client;
    this.number = number;
    this.backend = backend;
  }

  get isSubscribed(): boolean {
    return [...this.#subscriptions.values()].some(({ size }) => size > 0);
  }

  /** The subscriptions that a command such as `punsubscribe` is about. */
  subscribedBy(name: string): Set<string> {
    return this.#subscriptions.get(name.replace(/(un)?subscribe$/, '')) as Set<string>;
  }

  /** Follows what a command has changed in the state of the connection. */
  note(command: Command, reply: Reply): void {
    const name = nameOf(command);
    if (isError(reply)) return;
    if (name === 'select') this.database = command[1] ?? '';
    else if (name === 'client setname') this.#name = command[2] ?? '';
    else if (name === 'hello') {
      this.protocol = reply.type === '%' ? 3 : 2;
      if (/^setname$/i.test(command.at(-2) ?? '')) this.#name = command.at(-1) ?? '';
    } else if (name === 'reset') {
      [this.protocol, this.#name, this.database, this.transaction] = [2, '', '0', undefined];
      for (const subscriptions of this.#subscriptions.values()) subscriptions.clear();
    } else if (subscriptionCommands.includes(name) && textOf(itemsOf(reply)[0]) === name)
      this.subscribedBy(name)[name.includes('un') ? 'delete' : 'add'](textOf(itemsOf(reply)[1]));
  }

  /** Its line in CLIENT LIST, from which BullMQ learns of its workers. */
  describe(): string {
    const flags = this.blocked ? 'b' : this.isSubscribed ? 'P' : 'N';
    const address = `${this.client}:${49_152 + this.number}`;
    return `id=${this.number} addr=${address} name=${this.#name} flags=${flags} db=${this.database}\n`;
  }
}
