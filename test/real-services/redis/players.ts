/** Plays commands of several sessions, on the engine of a Redis node and on a plain server. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Action, NodeEvent, Output } from '../../../src/real-services/node/protocol.ts';
import { Connection } from '../../../src/real-services/redis/connection.ts';
import type { Lockstep } from '../../../src/real-services/redis/lockstep.ts';
import {
  type Command,
  encodeCommand,
  type Reply,
  ReplyReader,
  textOf,
} from '../../../src/real-services/redis/resp.ts';
import type { Server } from '../../../src/real-services/redis/server.ts';

/** A pause in ms, or the letter of a session with commands that it sends at once. */
export type Step = number | { readonly session: string; readonly commands: readonly Command[] };

/** Reads `a: set k 1; get k | 50 | b: eval "return 1" 0`. */
export const stepsOf = (text: string): Step[] =>
  text.split(/\s+\|\s+/).map((step) => {
    if (/^\d+$/.test(step)) return Number(step);
    const commands: string[][] = [[]];
    for (const [word, quoted] of step.slice(2).matchAll(/"([^"]*)"|;|[^\s;]+/g))
      if (word === ';') commands.push([]);
      else commands.at(-1)?.push(quoted ?? word);
    return { session: step.charAt(0), commands };
  });

/** The replies that each session has received. */
export type Received = Record<string, Reply[]>;

export async function playInLockstep(engine: Lockstep, steps: readonly Step[]) {
  const outputs: Output[] = [];
  let now = 0;
  const step = async (...events: NodeEvent<never>[]) =>
    outputs.push(await engine.step({ now, events }));
  await engine.reset();
  await step({ type: 'start', settings: { persistence: 'none', queries: [] } as never });
  const received: Received = {};
  for (const next of steps) {
    if (typeof next === 'number') {
      const until = now + next;
      for (
        now = outputs.at(-1)?.wakeAt ?? Infinity;
        now <= until;
        now = outputs.at(-1)?.wakeAt ?? Infinity
      )
        await step({ type: 'wake' });
      now = until;
      continue;
    }
    const socket = next.session;
    if (received[socket] === undefined)
      await step({ type: 'incoming', socket, peer: 'app', port: 1 });
    received[socket] = [];
    await step({ type: 'data', socket, data: next.commands.map(encodeCommand).join('') });
  }
  const actions: Action[] = outputs.flatMap((output) => output.actions);
  for (const action of actions)
    if (action.type === 'write')
      received[action.socket]?.push(...new ReplyReader().read(action.data));
  const marks = (name: string) =>
    actions.flatMap((action) =>
      action.type === 'mark' && action.name === name ? [action.data] : [],
    );
  return { received, outputs, marks };
}

/** Each step ends or blocks before the next. A step must not end inside a transaction, nor block forever. */
export class PlainPlayer {
  readonly #connections = new Map<string, Connection>();
  readonly #server: Server;

  constructor(server: Server) {
    this.#server = server;
  }

  async play(steps: readonly Step[]): Promise<Received> {
    for (const connection of this.#connections.values()) await connection.exchange([['RESET']]);
    const control = await this.#connectionOf('control');
    await control.exchange([
      ['FLUSHALL'],
      ['SCRIPT', 'FLUSH'],
      ['CONFIG', 'SET', 'notify-keyspace-events', ''],
    ]);
    const pending: Record<string, Promise<Reply[]>[]> = {};
    for (const step of steps) {
      if (typeof step === 'number') {
        await sleep(step);
        // The server deletes the expired keys that this finds.
        await control.call('SCAN', '0', 'COUNT', '1000');
        continue;
      }
      const connection = await this.#connectionOf(step.session);
      const batches = pending[step.session] ?? [];
      await batches.at(-1);
      let hasEnded = false;
      const batch = connection.exchange(step.commands).finally(() => {
        hasEnded = true;
      });
      pending[step.session] = [...batches, batch];
      const isBlocked = async () =>
        / flags=b/.test(textOf(await control.call('CLIENT', 'LIST', 'ID', connection.id)));
      while (!hasEnded && !(await isBlocked()));
    }
    const received: Received = {};
    for (const [session, batches] of Object.entries(pending)) {
      const replies = (await Promise.all(batches)).flat();
      received[session] = [...replies, ...(await (await this.#connectionOf(session)).exchange([]))];
    }
    return received;
  }

  async #connectionOf(session: string): Promise<Connection> {
    const connection = this.#connections.get(session) ?? (await Connection.open(this.#server));
    this.#connections.set(session, connection);
    return connection;
  }
}
