/** Which work of programs the faults of one run have cut off. A known finding is recognised by that. */
import { routeOf } from './http-exchanges.ts';
import type { Input, Output } from './node/protocol.ts';
import { classifyData } from './node/roles.ts';

interface Program {
  /** By socket: the request that awaits a response. It is empty while a connection or session opens. */
  readonly open: Map<string, string>;
  /** The text of each prepared statement. */
  readonly statements: Map<string, string>;
  isStarting: boolean;
}

export class InterruptionLog {
  /** Whether a program has lost a request or failed to connect while it started, also after a restart. */
  hasInterruptedStart = false;
  /** The requests, statements and commands that have got no response. */
  readonly requests = new Set<string>();
  readonly #programs = new Map<string, Program>();
  readonly #outgoing = new Set<string>();
  #hasOperated = false;

  /** A start ends when the program first waits for no response, once it listens or an operation has begun. */
  record(node: string, { events }: Input, { actions, ports }: Output): void {
    const program = this.#programs.get(node) ?? {
      open: new Map(),
      statements: new Map(),
      isStarting: true,
    };
    this.#programs.set(node, program);
    let hasExited = false;
    for (const event of events) {
      if (event.type === 'start') this.#restart(program);
      if (event.type === 'data' || event.type === 'connected') program.open.delete(event.socket);
      if (event.type === 'end' || event.type === 'reset') this.#cutOff(program, event.socket);
    }
    for (const action of actions) {
      hasExited ||= action.type === 'mark' && action.name === 'exited';
      if (action.type === 'connect') {
        this.#outgoing.add(`${node} ${action.socket}`);
        program.open.set(action.socket, '');
      } else if (action.type === 'write' && this.#outgoing.has(`${node} ${action.socket}`)) {
        const text = textOf(action.label, action.data, program.statements);
        program.open.set(action.socket, `${program.open.get(action.socket) ?? ''} ${text}`.trim());
      } else if (action.type === 'end' || action.type === 'close' || action.type === 'abort') {
        // The end of a session expects no response.
        if (program.open.get(action.socket)) this.#cutOff(program, action.socket);
        program.open.delete(action.socket);
      }
    }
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
    program.isStarting = true;
  }

  #cutOff({ open, isStarting }: Program, socket: string): void {
    const request = open.get(socket);
    if (request) this.requests.add(request.replaceAll(/\s+/g, ' '));
    if (open.delete(socket) && isStarting) this.hasInterruptedStart = true;
  }
}

function textOf(label: string, data: string, statements: Map<string, string>): string {
  const message = classifyData(label, data);
  if (message.role !== 'request') return '';
  if (message.protocol === 'redis') return data.slice(0, 200).replaceAll(/[*$]\d+\r\n/g, '');
  if (message.protocol !== 'sql') return routeOf(data) ?? '';
  const [, name, text] = /^(?:Q.{4}|P.{4}([^\0]*)\0)([^\0]*)/s.exec(data) ?? [];
  if (name !== undefined && text !== undefined) statements.set(name, text);
  return text ?? statements.get(/^B.{4}[^\0]*\0([^\0]*)/s.exec(data)?.[1] ?? '') ?? '';
}
