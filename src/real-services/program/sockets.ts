/** `net.Socket` and `net.Server` on the simulator's TCP. Node's HTTP code and database drivers run unchanged above them. */
import net from 'node:net';
import type { NodeId } from '../../model/machine/effects.ts';
import type { SocketEvent } from '../node/protocol.ts';
import { hostAt } from './dns.ts';
import { current, type Incarnation, replace, unsupported } from './incarnation.ts';
import { labelOf } from './labels.ts';
import { immediately, Timeout } from './timers.ts';

type Socket = net.Socket & { connecting: boolean; timeout?: number };
type Done = (error?: Error | null) => void;

interface Endpoint {
  readonly id: string;
  readonly peer: NodeId;
  readonly owner: Incarnation;
}

const endpoints = new WeakMap<net.Socket, Endpoint>();
const idleTimers = new WeakMap<net.Socket, Timeout>();
const ports = new WeakMap<net.Server, number>();
const openSockets = new Set<net.Socket & { parser?: { close(): void } | null }>();
const localHost = /^(localhost|127\.\d+\.\d+\.\d+|0\.0\.0\.0|::1?)$/;

function attach(socket: Socket, id: string, peer: NodeId): void {
  const owner = current();
  endpoints.set(socket, { id, peer, owner });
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
  attach(secure, endpoint.id, endpoint.peer);
  if (idleTimer !== undefined) idleTimers.set(secure, idleTimer);
  if (plain.readableLength > 0) secure.push(plain.read());
  secure.connecting = plain.connecting;
  secure.once('connect', () => handle(plain, { type: 'connected', socket: endpoint.id }));
  secure.once('close', () => plain.destroy());
  plain.once('close', () => secure.destroy());
}

function handle(socket: Socket, event: SocketEvent): void {
  idleTimers.get(socket)?.refresh();
  if (event.type === 'data') socket.push(Buffer.from(event.data, 'latin1'));
  else if (event.type === 'reset') {
    const syscall = socket.connecting ? 'connect' : 'read';
    const { code } = event;
    socket.destroy(Object.assign(new Error(`${syscall} ${code}`), { code, syscall }));
  } else if (event.type === 'end') {
    socket.push(null);
    socket.read(0);
  } else {
    socket.connecting = false;
    socket.emit('connect');
    socket.emit('ready');
  }
}

/** Writes within one step share a segment, so that a crash cannot split a request from its body. */
function write(socket: Socket, chunk: string | Uint8Array, encoding: BufferEncoding): void {
  const { id, peer, owner } = endpoints.get(socket) as Endpoint;
  const bytes = typeof chunk === 'string' ? Buffer.from(chunk, encoding) : Buffer.from(chunk);
  const data = bytes.toString('latin1');
  const last = owner.actions.at(-1);
  idleTimers.get(socket)?.refresh();
  if (data === '' || owner.hasExited) return;
  if (last?.type === 'write' && last.socket === id) last.data += data;
  else {
    const label = labelOf(data, owner.settings.databases.includes(peer));
    owner.act({ type: 'write', socket: id, data, label });
  }
}

function whenConnected(socket: Socket, done: Done, action: () => void): void {
  if (socket.connecting) socket.once('connect', () => whenConnected(socket, done, action));
  else if (!endpoints.has(socket)) done(new Error('Socket is closed'));
  else {
    action();
    done();
  }
}

/** The options and the listener among the many forms of the arguments of `connect` and `listen`. */
function normalise(args: unknown[]) {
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
  this.connecting = true;
  const id = `out${++owner.socketCount}`;
  attach(this, id, peer);
  owner.act({ type: 'connect', socket: id, peer, port: Number(port) });
  return this;
}

const socketMethods: ThisType<Socket> & Record<string, unknown> = {
  connect,
  _read() {},
  _write(chunk: string | Uint8Array, encoding: BufferEncoding, done: Done) {
    whenConnected(this, done, () => write(this, chunk, encoding));
  },
  _writev(chunks: readonly { chunk: string | Uint8Array; encoding: BufferEncoding }[], done: Done) {
    whenConnected(this, done, () => {
      for (const { chunk, encoding } of chunks) write(this, chunk, encoding);
    });
  },
  _final(done: Done) {
    const endpoint = endpoints.get(this);
    if (endpoint === undefined) done();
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
      openSockets.delete(this);
    });
  },
  _getpeername: () => ({ address: '10.0.0.2', family: 'IPv4', port: 49_152 }),
  _getsockname: () => ({ address: '10.0.0.1', family: 'IPv4', port: 49_152 }),
  setTimeout(ms: number, listener?: () => void) {
    idleTimers.get(this)?.close();
    this.timeout = ms;
    if (ms > 0 && !this.destroyed)
      idleTimers.set(this, new Timeout(() => this.emit('timeout'), ms));
    if (listener !== undefined) this[ms > 0 ? 'once' : 'off']('timeout', listener);
    return this;
  },
  resetAndDestroy() {
    return this.destroy();
  },
  ref() {
    return this;
  },
  unref() {
    return this;
  },
};

const serverMethods: ThisType<net.Server & { allowHalfOpen?: boolean }> & Record<string, unknown> =
  {
    listen(...args: unknown[]) {
      const [{ port: requested, path }, listener] = normalise(args);
      if (path) throw unsupported(`the Unix socket ${path}`);
      const { listeners } = current();
      const port = Number(requested) || 49_152 + listeners.size;
      if (listener) this.once('listening', listener);
      // An HTTP server would check its connections with a real timer.
      for (const internal of this.listeners('listening'))
        if (internal.name === 'setupConnectionsTracking')
          this.off('listening', internal as () => void);
      ports.set(this, port);
      listeners.set(port, (id, peer) => {
        const socket = new net.Socket({ allowHalfOpen: this.allowHalfOpen ?? false });
        attach(Object.assign(socket, { server: this }) as Socket, id, peer);
        this.emit('connection', socket);
      });
      process.nextTick(() => this.emit('listening'));
      return this;
    },
    address() {
      const port = ports.get(this);
      return port === undefined ? null : { address: '0.0.0.0', family: 'IPv4', port };
    },
    close(listener?: () => void) {
      current().listeners.delete(ports.get(this) ?? 0);
      ports.delete(this);
      if (listener !== undefined) this.once('close', listener);
      immediately(() => this.emit('close'));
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
  replace(net.Server.prototype, serverMethods);
  Object.defineProperty(net.Socket.prototype, 'pending', {
    get(this: Socket) {
      return this.connecting || !endpoints.has(this);
    },
  });
  Object.defineProperty(net.Server.prototype, 'listening', {
    get(this: net.Server) {
      return ports.has(this);
    },
  });
}
