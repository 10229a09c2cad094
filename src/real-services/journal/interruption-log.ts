/** Which work of programs the faults of one run have cut off. A known finding is recognised by that. */

import type { Input, Output } from '../node/protocol.ts';
import { type Classification, classifyData } from '../node/roles.ts';
import { routeOf } from './http-exchanges.ts';

interface Program {
  /** By socket: the request that awaits a response. It is empty while a connection or session opens. */
  readonly open: Map<string, string>;
  /** The text of each prepared statement. */
  readonly statements: Map<string, string>;
  /** By socket: when it last sent a request to another than a database. That may be a long poll or a blocking read. */
  readonly polls: Map<string, number>;
  /** By socket: the peer, if it had never listened on that port. Programs that start together meet such refusals without a fault. */
  readonly early: Map<string, string>;
  isStarting: boolean;
  /** Undefined if it has never listened. */
  listens?: boolean;
}

/** A request that is open for so long is taken for a long poll. */
const longPollMs = 50;

export class InterruptionLog {
  /** Whether a program has lost a request or failed to connect while it started, also after a restart. */
  hasInterruptedStart = false;
  /** The requests, statements and commands that have got no response. */
  readonly requests = new Set<string>();
  readonly #programs = new Map<string, Program>();
  readonly #outgoing = new Set<string>();
  readonly #ports = new Set<string>();
  #hasOperated = false;

  /**
   * A start ends when the program accepts a connection. It also ends when the program first waits for no response but
   * that of a long poll, once it listens or an operation has begun. A refusal by a program that has never listened does
   * not count as an interrupted start.
   */
  record(node: string, { now, events }: Input, { actions, ports }: Output): void {
    const program: Program = this.#programs.get(node) ?? {
      open: new Map(),
      statements: new Map(),
      polls: new Map(),
      early: new Map(),
      isStarting: true,
    };
    this.#programs.set(node, program);
    if (program.isStarting && (program.listens ?? this.#hasOperated) && onlyPolls(program, now))
      program.isStarting = false;
    let hasExited = false;
    for (const event of events) {
      if (event.type === 'start') this.#restart(program);
      if (event.type === 'data' || event.type === 'connected') program.open.delete(event.socket);
      if (event.type === 'connected') program.early.delete(event.socket);
      if (event.type === 'reset' && this.#programs.has(program.early.get(event.socket) ?? ''))
        program.open.delete(event.socket);
      if (event.type === 'end' || event.type === 'reset') this.#cutOff(program, event.socket);
    }
    for (const action of actions) {
      hasExited ||= action.type === 'mark' && action.name === 'exited';
      if (action.type === 'accept') program.isStarting = false;
      if (action.type === 'connect') {
        if (!this.#ports.has(`${action.peer}:${action.port}`))
          program.early.set(action.socket, action.peer);
        this.#outgoing.add(`${node} ${action.socket}`);
        program.open.set(action.socket, '');
      } else if (action.type === 'write' && this.#outgoing.has(`${node} ${action.socket}`)) {
        const message = classifyData(action.label, action.data);
        if (message.role === 'request' && message.protocol !== 'sql')
          program.polls.set(action.socket, now);
        const text = textOf(message, action.data, program.statements);
        program.open.set(action.socket, `${program.open.get(action.socket) ?? ''} ${text}`.trim());
      } else if (action.type === 'end' || action.type === 'close' || action.type === 'abort') {
        // The end of a session expects no response.
        if (program.open.get(action.socket)) this.#cutOff(program, action.socket);
        program.open.delete(action.socket);
      }
    }
    for (const port of ports ?? []) this.#ports.add(`${node}:${port}`);
    if (ports?.length || program.listens) program.listens = Boolean(ports?.length);
    if (hasExited) this.#restart(program);
    else if (
      ports !== undefined &&
      program.open.size === 0 &&
      (ports.length > 0 || this.#hasOperated)
    )
      program.isStarting = false;
  }

  /** A worker without a port may take no step between its start and its first job. */
  beginOperations(): void {
    this.#hasOperated = true;
    for (const program of this.#programs.values()) program.isStarting &&= program.open.size > 0;
  }

  #restart(program: Program): void {
    for (const socket of program.open.keys()) this.#cutOff(program, socket);
    program.polls.clear();
    program.early.clear();
    program.isStarting = true;
  }

  #cutOff({ open, isStarting }: Program, socket: string): void {
    const request = open.get(socket);
    if (request) this.requests.add(request.replaceAll(/\s+/g, ' '));
    if (open.delete(socket) && isStarting) this.hasInterruptedStart = true;
  }
}

const onlyPolls = ({ open, polls }: Program, now: number): boolean =>
  open.size > 0 &&
  [...open.keys()].every((socket) => now - (polls.get(socket) ?? now) >= longPollMs);

function textOf(message: Classification, data: string, statements: Map<string, string>): string {
  if (message.role !== 'request') return '';
  if (message.protocol === 'redis') return data.slice(0, 200).replaceAll(/[*$]\d+\r\n/g, '');
  if (message.protocol !== 'sql') return routeOf(data) ?? '';
  const [, name, text] = /^(?:Q.{4}|P.{4}([^\0]*)\0)([^\0]*)/s.exec(data) ?? [];
  if (name !== undefined && text !== undefined) statements.set(name, text);
  return text ?? statements.get(/^B.{4}[^\0]*\0([^\0]*)/s.exec(data)?.[1] ?? '') ?? '';
}
