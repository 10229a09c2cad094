/** Which HTTP requests of the clients' operations are under way at the same time in one run. */
import { canonical } from '../../model/data/plain-data.ts';
import type { RouteOverlaps } from '../../model/system/activity.ts';
import { finalResponse, procedureOf, routeOf } from '../journal/http-exchanges.ts';
import type { RealNode } from '../node/machine.ts';
import type { ClientOperation, Input, Output } from '../node/protocol.ts';

interface OpenRequest {
  readonly route: string;
  readonly operation: string;
}

export class OverlapLog {
  readonly #routes = new Map<string, { routes: Set<string>; requestedBy: Set<string> }>();
  /** For each client and each operation that it has started: its index in the declaration, or -1. */
  readonly #started = new Map<string, number[]>();
  /** Both are by client and socket. */
  readonly #peers = new Map<string, string>();
  readonly #open = new Map<string, OpenRequest>();

  /** A request is under way until its response begins, or its connection ends. */
  record({ name, operations = [] }: RealNode, { events }: Input, { actions }: Output): void {
    const started = this.#started.get(name) ?? [];
    this.#started.set(name, started);
    for (const event of events) {
      if (event.type === 'operation')
        started.push(
          operations.findIndex((one, at) => isSame(one, event.operation) && !started.includes(at)),
        );
      if (!('socket' in event) || event.type === 'connected') continue;
      if (event.type !== 'data' || finalResponse(event.data) !== '')
        this.#open.delete(`${name} ${event.socket}`);
    }
    for (const action of actions) {
      if (!('socket' in action)) continue;
      const socket = `${name} ${action.socket}`;
      if (action.type === 'connect') this.#peers.set(socket, action.peer);
      if (action.type === 'close' || action.type === 'abort') this.#open.delete(socket);
      if (action.type !== 'write' || action.operation === undefined) continue;
      const path = routeOf(action.data);
      if (path === undefined) continue;
      const route = [this.#peers.get(socket), path, procedureOf(action.data) ?? []]
        .flat()
        .join(' ');
      const declared = started[action.operation] ?? -1;
      if (declared >= 0) this.#entryOf(route).requestedBy.add(`${name} ${declared}`);
      this.#begin(socket, { route, operation: `${name} ${action.operation}` });
    }
  }

  activity(): Record<string, RouteOverlaps> {
    return Object.fromEntries(
      [...this.#routes].map(([route, { routes, requestedBy }]) => [
        route,
        { routes: [...routes], requestedBy: [...requestedBy] },
      ]),
    );
  }

  #begin(socket: string, request: OpenRequest): void {
    const { routes } = this.#entryOf(request.route);
    for (const other of this.#open.values()) {
      if (other.operation === request.operation) continue;
      routes.add(other.route);
      this.#entryOf(other.route).routes.add(request.route);
    }
    this.#open.set(socket, request);
  }

  #entryOf(route: string) {
    const entry = this.#routes.get(route) ?? { routes: new Set(), requestedBy: new Set() };
    this.#routes.set(route, entry);
    return entry;
  }
}

const isSame = (a: ClientOperation, b: ClientOperation): boolean =>
  a.type === b.type && canonical(a.input ?? null) === canonical(b.input ?? null);
