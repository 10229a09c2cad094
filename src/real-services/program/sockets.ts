/** `net.Socket` on the simulator's TCP. Node's HTTP code and database drivers run unchanged above them. */
import net from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import type { NodeId } from '../../model/machine/effects.ts';
import type { SocketEvent } from '../node/protocol.ts';
import { callSite } from './call-sites.ts';
import { hostAt } from './dns.ts';
import {
  current,
  type Incarnation,
  type OpenOperation,
  openOperation,
  replace,
  unsupported,
} from './incarnation.ts';
import { labelOf } from './labels.ts';
import { immediately, Timeout } from './timers.ts';

export type Socket = net.Socket & {
  connecting: boolean;
  timeout?: number;
  _undestroy?(): void;
  server?: net.Server | null;
  parser?: { close(): void } | null;
};
type Chunk = { readonly chunk: string | Uint8Array; readonly encoding: BufferEncoding };
type Done = (error?: Error | null) => void;

interface Endpoint {
  readonly id: string;
  readonly peer: NodeId;
  readonly owner: Incarnation;
  /** The port that was connected to. */
  readonly port: number;
  /** What the socket has learnt: that the peer has closed, and then that it has refused data. */
  peerState?: 'ended' | 'gone';
  /** Who has connected it, until its first statement. A pool sends that for the same caller, after the login. */
  opener?: Origin['site'];
}

const endpoints = new WeakMap<net.Socket, Endpoint>();
const idleTimers = new WeakMap<net.Socket, Timeout>();
const openSockets = new Set<Socket>();
const localHost = /^(localhost|127\.\d+\.\d+\.\d+|0\.0\.0\.0|::1?)$/;

/** Node reads at most this much at a time. */
const chunkBytes = 65_536;

/** Without a handle, `bytesRead` and `bytesWritten` come from two private fields. */
const counters = Object.getOwnPropertySymbols(new net.Socket());

function count(socket: Socket, name: 'kBytesRead' | 'kBytesWritten', bytes: number): void {
  const key = counters.find(({ description }) => description === name) as symbol;
  Reflect.set(socket, key, Reflect.get(socket, key) + bytes);
}

const systemError = (syscall: string, code: string): Error =>
  Object.assign(new Error(`${syscall} ${code}`), { code, syscall });

/** The open sockets that a server has accepted, oldest first. */
export const socketsOf = (server: net.Server): Socket[] =>
  [...openSockets].filter((socket) => socket.server === server && !socket.destroyed);

export function attach(socket: Socket, id: string, peer: NodeId, port: number): void {
  const owner = current();
  endpoints.set(socket, { id, peer, owner, port, opener: callSite() });
  openSockets.add(socket);
  owner.sockets.set(id, (event) => handle(socket, event));
}

/** Moves a connection to the socket that adds TLS to it. When one of the two closes, so does the other. */
export function handOver(plain: Socket, secure: Socket): void {
  const endpoint = endpoints.get(plain);
  if (endpoint === undefined) throw unsupported('TLS over a stream that is no open socket');
  const idleTimer = idleTimers.get(plain);
  endpoints.delete(plain);
  openSockets.delete(plain);
  attach(secure, endpoint.id, endpoint.peer, endpoint.port);
  if (idleTimer !== undefined) idleTimers.set(secure, idleTimer);
  if (plain.readableLength > 0) secure.push(plain.read());
  secure.connecting = plain.connecting;
  secure.once('connect', () => handle(plain, { type: 'connected', socket: endpoint.id }));
  secure.once('close', () => plain.destroy());
  plain.once('close', () => secure.destroy());
}

function handle(socket: Socket, event: SocketEvent): void {
  idleTimers.get(socket)?.refresh();
  const endpoint = endpoints.get(socket);
  if (event.type === 'data') {
    count(socket, 'kBytesRead', event.data.length);
    for (let start = 0; start < event.data.length && !socket.destroyed; start += chunkBytes)
      socket.push(Buffer.from(event.data.slice(start, start + chunkBytes), 'latin1'));
  } else if (event.type === 'reset') {
    // After the end of its input a socket no longer reads, so only a write can fail.
    if (endpoint?.peerState !== undefined) endpoint.peerState = 'gone';
    else socket.destroy(systemError(socket.connecting ? 'connect' : 'read', event.code));
  } else if (event.type === 'end') {
    if (endpoint !== undefined) endpoint.peerState = 'ended';
    socket.push(null);
    socket.read(0);
  } else {
    socket.connecting = false;
    socket.emit('connect');
    socket.emit('ready');
  }
}

/** On whose behalf a write is made. It is read at once, since the write can have to wait for the connection. */
interface Origin {
  readonly operation: OpenOperation | undefined;
  readonly site: ReturnType<typeof callSite>;
}

const currentOrigin = (): Origin => ({ operation: openOperation.getStore(), site: callSite() });

/** Writes within one step share a segment, so that a crash cannot split a request from its body. */
function write(socket: Socket, { chunk, encoding }: Chunk, { operation, site }: Origin): void {
  const endpoint = endpoints.get(socket) as Endpoint;
  const { id, peer, owner, opener } = endpoint;
  const bytes = typeof chunk === 'string' ? Buffer.from(chunk, encoding) : Buffer.from(chunk);
  const data = bytes.toString('latin1');
  const last = owner.actions.at(-1);
  idleTimers.get(socket)?.refresh();
  count(socket, 'kBytesWritten', data.length);
  if (data === '' || owner.hasExited) return;
  if (last?.type === 'write' && last.socket === id) {
    last.data += data;
    // The commands of a segment share its source line, and none is better than that of another command.
    if (site && last.label.startsWith('Redis') && !isDeepStrictEqual(last.frames, site.frames))
      Object.assign(last, { frames: [] });
  } else {
    const label = labelOf(data, owner.settings.databases.includes(peer));
    const isFirstStatement = opener !== undefined && /^SQL (?!session)/.test(label);
    if (isFirstStatement) endpoint.opener = undefined;
    const expectsSuccess = operation !== undefined && operation.expectsRejection !== true;
    owner.act({
      type: 'write',
      socket: id,
      data,
      label,
      ...(expectsSuccess && { expectsSuccess }),
      ...(operation && { operation: operation.index }),
      ...(isFirstStatement && site?.frames.length === 0 ? opener : site),
    });
  }
}

function whenConnected(socket: Socket, done: Done, action: () => void): void {
  if (socket.connecting) socket.once('connect', () => whenConnected(socket, done, action));
  else if (!endpoints.has(socket)) done(new Error('Socket is closed'));
  else if (endpoints.get(socket)?.peerState === 'gone') done(systemError('write', 'EPIPE'));
  else {
    action();
    done();
  }
}

/** The options and the listener among the many forms of the arguments of `connect` and `listen`. */
export function normalise(args: unknown[]) {
  const internals = net as unknown as { _normalizeArgs(args: unknown[]): unknown };
  return (Array.isArray(args[0]) ? args[0] : internals._normalizeArgs(args)) as [
    { readonly host?: string; readonly port?: number | string; readonly path?: string | null },
    (() => void) | null,
  ];
}

function connect(this: Socket, ...args: unknown[]): Socket {
  const [{ host, port, path }, listener] = normalise(args);
  const owner = current();
  const { hosts, node } = owner.settings;
  const name = hostAt(host || 'localhost');
  const peer = hosts[`${name}:${port}`] ?? hosts[name] ?? (localHost.test(name) ? node : undefined);
  if (path) throw unsupported(`the Unix socket ${path}`);
  const isLocalAndClosed = peer === node && !owner.listeners.has(Number(port));
  if (peer === undefined || isLocalAndClosed)
    throw unsupported(
      Number(port) === 6379
        ? `a connection to ${name}:${port}, which is no node (add one with redis(), and map the address to it with "hosts")`
        : `a connection to ${name}:${port}, which is no node (map it to one with "hosts")`,
    );
  if (listener) this.once('connect', listener);
  // A closed socket can connect again. Node replaces `write` on one whose peer has ended.
  if (this.destroyed)
    Object.assign(this, { write: net.Socket.prototype.write, _peername: null })._undestroy?.();
  this.connecting = true;
  const id = `out${++owner.socketCount}`;
  attach(this, id, peer, Number(port));
  owner.act({ type: 'connect', socket: id, peer, port: Number(port) });
  return this;
}

/** The port that was connected to if the socket has that direction, and otherwise one that only this socket has. */
function portOf(socket: Socket, direction: 'in' | 'out'): number | undefined {
  const { id = '', port } = endpoints.get(socket) ?? {};
  return id.startsWith(direction) ? port : 49_152 + (Number(id.replace(/\D/g, '')) % 16_384);
}

const socketMethods: ThisType<Socket> & Record<string, unknown> = {
  connect,
  _read() {},
  _write(chunk: string | Uint8Array, encoding: BufferEncoding, done: Done) {
    const origin = currentOrigin();
    whenConnected(this, done, () => write(this, { chunk, encoding }, origin));
  },
  _writev(chunks: readonly Chunk[], done: Done) {
    const origin = currentOrigin();
    whenConnected(this, done, () => {
      for (const chunk of chunks) write(this, chunk, origin);
    });
  },
  _final(done: Done) {
    const endpoint = endpoints.get(this);
    if (endpoint === undefined || endpoint.peerState === 'gone') done();
    else whenConnected(this, done, () => endpoint.owner.act({ type: 'end', socket: endpoint.id }));
  },
  _destroy(error: Error | null, done: Done) {
    const endpoint = endpoints.get(this);
    idleTimers.get(this)?.close();
    this.connecting = false;
    if (endpoint?.owner.sockets.delete(endpoint.id))
      endpoint.owner.act({ type: 'close', socket: endpoint.id });
    done(error);
    immediately(() => {
      this.emit('close', Boolean(error));
      if (this.destroyed) openSockets.delete(this);
    });
  },
  _getpeername() {
    return { address: '10.0.0.2', family: 'IPv4', port: portOf(this, 'out') };
  },
  _getsockname() {
    return { address: '10.0.0.1', family: 'IPv4', port: portOf(this, 'in') };
  },
  setTimeout(ms: number, listener?: () => void) {
    idleTimers.get(this)?.close();
    this.timeout = ms;
    if (ms > 0 && !this.destroyed) {
      const timer = new Timeout(() => this.emit('timeout'), ms);
      idleTimers.set(this, Object.assign(timer, { isKeepAlive: () => isKeptAlive(this) }));
    }
    if (listener !== undefined) this[ms > 0 ? 'once' : 'off']('timeout', listener);
    return this;
  },
  resetAndDestroy() {
    const endpoint = endpoints.get(this);
    if (endpoint?.owner.sockets.delete(endpoint.id))
      endpoint.owner.act({ type: 'abort', socket: endpoint.id });
    return this.destroy();
  },
  ref() {
    return this;
  },
  unref() {
    return this;
  },
};

/**
 * Frees what the sockets of a crashed program still hold, without running its code. An HTTP parser is a native object
 * that lives until it is closed, and would keep the whole program in memory.
 */
export function discardSockets(): void {
  for (const socket of openSockets) socket.parser?.close();
  openSockets.clear();
}

export function installSockets(): void {
  replace(net.Socket.prototype, socketMethods);
  Object.defineProperty(net.Socket.prototype, 'pending', {
    get(this: Socket) {
      return this.connecting || !endpoints.has(this);
    },
  });
}

/** Whether it is an HTTP connection between requests, or that of a client's request which ignores its timeout. */
function isKeptAlive(socket: net.Socket): boolean {
  const { _httpMessage: message } = socket as { _httpMessage?: NodeJS.EventEmitter | null };
  if (!message) return message === null;
  return 'agent' in message && message.listenerCount('timeout') === 0;
}
