/**
 * TCP over the simulator's messages. A connection delivers its bytes once and in order, whatever the network loses,
 * duplicates or reorders; different connections overtake each other. There is no flow control.
 */
import { mergeFields } from '../../model/data/merge-fields.ts';
import type { NodeId } from '../../model/machine/effects.ts';
import type { SocketAction, SocketEvent } from './protocol.ts';
import { asRecorded } from './recorded-handshakes.ts';
import {
  type Connection,
  controlLabel,
  type Header,
  type Notice,
  retransmission,
  type Segment,
  type TcpState,
} from './tcp-state.ts';

const incarnationOf = (endpoint: string): number => Number.parseInt(endpoint, 10);

/** One step of a node's TCP. It changes a copy of the state, which `finish` returns. */
export class TcpStep {
  readonly #incarnation: number;
  readonly #connections: Record<string, Connection>;
  readonly #now: number;
  readonly #send: (peer: NodeId, segment: Segment) => void;
  readonly #owesAcknowledgement = new Set<string>();
  #accepted: number;

  constructor(state: TcpState, now: number, send: (peer: NodeId, segment: Segment) => void) {
    this.#incarnation = state.incarnation;
    this.#accepted = state.accepted;
    this.#connections = { ...state.connections };
    this.#now = now;
    this.#send = send;
  }

  announce(kind: 'restarted' | 'killed', peers: readonly NodeId[]): void {
    for (const peer of peers) this.#notify(`restart-${peer}`, peer, kind);
  }

  /** Resets the connection with that endpoint of a peer at both ends, or else all connections. */
  abort(only: { readonly peer?: NodeId; readonly connection?: string }): readonly SocketEvent[] {
    return Object.entries(this.#connections).flatMap(([socket, { peer, remote, isClosed }]) => {
      const isMeant = (only.peer ?? peer) === peer && (only.connection ?? remote) === remote;
      if (!isMeant || remote === undefined || isClosed) return [];
      this.#notify(`abort-${socket}`, peer, 'aborted', remote);
      return this.#reset(socket);
    });
  }

  /** Handles a segment, and returns what the program learns from it. */
  receive(peer: NodeId, header: Header): readonly SocketEvent[] {
    const { kind, source, target = '' } = header;
    if (kind === 'syn') return this.#receiveSyn(peer, header);
    if (kind === 'restarted' || kind === 'killed' || kind === 'aborted')
      return this.#receiveNotice(peer, header);
    const socket = target.slice(target.indexOf(':') + 1);
    const connection =
      incarnationOf(target) === this.#incarnation ? this.#connections[socket] : undefined;
    const isKnown = connection !== undefined && (connection.remote ?? source) === source;
    if (kind === 'rst') return isKnown ? this.#reset(socket, header.code) : [];
    if (!isKnown || (connection.isClosed && kind === 'data')) {
      if (isKnown) delete this.#connections[socket];
      if (kind !== 'ack') this.#sendControl(peer, { kind: 'rst', source: target, target: source });
      return [];
    }
    this.#acknowledge(socket, connection, header);
    return kind === 'ack' ? [] : this.#deliver(socket, header);
  }

  perform(action: SocketAction): void {
    const { socket } = action;
    if (action.type === 'connect') {
      this.#open(socket, action.peer, {});
      return this.#enqueue(socket, controlLabel, { kind: 'syn', port: action.port });
    }
    // A reset may have ended the connection before the program has seen it.
    const connection = this.#connections[socket];
    if (connection === undefined) return;
    const { peer, remote, hasEnded } = connection;
    switch (action.type) {
      case 'accept':
        return this.#enqueue(socket, controlLabel, { kind: 'syn-ack' });
      case 'refuse': {
        delete this.#connections[socket];
        const ends = { source: this.#endpoint(socket), target: remote ?? '' };
        return this.#sendControl(peer, { kind: 'rst', ...ends, code: 'ECONNREFUSED' });
      }
      case 'abort':
        if (remote !== undefined) this.#notify(`abort-${socket}`, peer, 'aborted', remote);
        return void delete this.#connections[socket];
      case 'write':
        return this.#enqueue(socket, action.label, { kind: 'data', data: action.data });
      case 'end':
      case 'close':
        if (remote === undefined) return void delete this.#connections[socket];
        if (!hasEnded) this.#enqueue(socket, controlLabel, { kind: 'fin' });
        this.#update(socket, {
          hasEnded: true,
          ...(action.type === 'close' && { isClosed: true }),
        });
    }
  }

  /** Sends the unacknowledged segments again whose time has come by `dueAt`. */
  retransmit(dueAt: number): void {
    for (const [socket, connection] of Object.entries(this.#connections)) {
      if (connection.unacknowledged.length === 0 || connection.retransmitAt > dueAt) continue;
      for (const segment of connection.unacknowledged) this.#send(connection.peer, segment);
      const timeoutMs = Math.min(2 * connection.timeoutMs, retransmission.longestMs);
      this.#update(socket, { timeoutMs, retransmitAt: this.#now + timeoutMs });
    }
  }

  /** Acknowledges what no outgoing segment has, and forgets the connections that are over. */
  finish(): TcpState {
    for (const socket of this.#owesAcknowledgement) {
      const connection = this.#connections[socket];
      if (connection === undefined) continue;
      const { peer, remote = '', received } = connection;
      const source = this.#endpoint(socket);
      this.#sendControl(peer, { kind: 'ack', source, target: remote, ack: received });
    }
    for (const [socket, connection] of Object.entries(this.#connections))
      if (connection.hasEnded && connection.hasPeerEnded && connection.unacknowledged.length === 0)
        delete this.#connections[socket];
    const connections = this.#connections;
    return { incarnation: this.#incarnation, accepted: this.#accepted, connections };
  }

  #receiveSyn(peer: NodeId, { source, port = 0 }: Header): readonly SocketEvent[] {
    const isCopy = Object.values(this.#connections).some(
      (connection) => connection.peer === peer && connection.remote === source,
    );
    if (isCopy) return [];
    const socket = `in${++this.#accepted}`;
    this.#open(socket, peer, { remote: source, received: 1 });
    return [{ type: 'incoming', socket, peer, port }];
  }

  #notify(socket: string, peer: NodeId, kind: Notice, target?: string): void {
    this.#open(socket, peer, { hasEnded: true, hasPeerEnded: true, isClosed: true });
    this.#enqueue(socket, controlLabel, { kind, ...(target !== undefined && { target }) });
  }

  #receiveNotice(peer: NodeId, { kind, source, target }: Header): readonly SocketEvent[] {
    this.#sendControl(peer, { kind: 'ack', source: '', target: source, ack: 1 });
    return Object.entries(this.#connections).flatMap(([socket, connection]) => {
      const { remote, unacknowledged, isClosed, hasPeerEnded } = connection;
      const isGone =
        kind === 'aborted'
          ? this.#endpoint(socket) === target
          : remote !== undefined && incarnationOf(remote) < incarnationOf(source);
      if (connection.peer !== peer || !isGone) return [];
      // The kernel closes the sockets of a dead process in order, unless it has data that the process never read.
      if (kind !== 'killed' || unacknowledged.length > 0 || isClosed) return this.#reset(socket);
      this.#update(socket, { hasPeerEnded: true });
      return hasPeerEnded ? [] : [{ type: 'end', socket } as const];
    });
  }

  #reset(socket: string, code = 'ECONNRESET'): readonly SocketEvent[] {
    const { isClosed, hasEnded, hasPeerEnded } = this.#connections[socket] as Connection;
    delete this.#connections[socket];
    return isClosed || (hasEnded && hasPeerEnded) ? [] : [{ type: 'reset', socket, code }];
  }

  #acknowledge(socket: string, connection: Connection, { source, ack = 0 }: Header): void {
    const unacknowledged = connection.unacknowledged.filter(({ tcp }) => (tcp.seq ?? 0) >= ack);
    const hasAdvanced = unacknowledged.length < connection.unacknowledged.length;
    this.#update(socket, { remote: source, unacknowledged, ...(hasAdvanced && this.#newTimer()) });
  }

  /** Returns the events of the segments that are now in order. */
  #deliver(socket: string, header: Header): readonly SocketEvent[] {
    const connection = this.#connections[socket] as Connection;
    const arrived = [...connection.early, header];
    const events: SocketEvent[] = [];
    let { received } = connection;
    for (;;) {
      const next = arrived.find(({ seq }) => seq === received);
      if (next === undefined || connection.hasPeerEnded) break;
      received++;
      if (next.kind === 'fin') this.#update(socket, { hasPeerEnded: true });
      if (next.kind === 'data') events.push({ type: 'data', socket, data: next.data ?? '' });
      else events.push({ type: next.kind === 'fin' ? 'end' : 'connected', socket });
    }
    this.#update(socket, { received, early: arrived.filter(({ seq = 0 }) => seq > received) });
    this.#owesAcknowledgement.add(socket);
    return connection.isClosed ? [] : events;
  }

  #enqueue(
    socket: string,
    type: string,
    fields: Pick<Header, 'kind' | 'port' | 'data' | 'target'>,
  ): void {
    const { peer, remote, sent, received, unacknowledged } = this.#connections[
      socket
    ] as Connection;
    const source = this.#endpoint(socket);
    const ends = { source, ...(remote && { target: remote }), seq: sent, ack: received };
    const segment = asRecorded(peer, { type, tcp: mergeFields(fields, ends) });
    this.#update(socket, {
      sent: sent + 1,
      unacknowledged: [...unacknowledged, segment],
      ...(unacknowledged.length === 0 && this.#newTimer()),
    });
    this.#owesAcknowledgement.delete(socket);
    this.#send(peer, segment);
  }

  #open(socket: string, peer: NodeId, fields: Partial<Connection>): void {
    const empty = { sent: 0, received: 0, unacknowledged: [], early: [] };
    this.#connections[socket] = { peer, ...empty, ...this.#newTimer(), ...fields };
  }

  #update(socket: string, fields: Partial<Connection>): void {
    this.#connections[socket] = mergeFields(this.#connections[socket] as Connection, fields);
  }

  #newTimer(): Pick<Connection, 'timeoutMs' | 'retransmitAt'> {
    return { timeoutMs: retransmission.firstMs, retransmitAt: this.#now + retransmission.firstMs };
  }

  #sendControl(peer: NodeId, tcp: Header): void {
    this.#send(peer, { type: controlLabel, tcp });
  }

  #endpoint(socket: string): string {
    return `${this.#incarnation}:${socket}`;
  }
}
