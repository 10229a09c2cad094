/** `net.Server` on the simulator's TCP. */
import net from 'node:net';
import { current, replace, unsupported } from './incarnation.ts';
import { attach, normalise, type Socket } from './sockets.ts';
import { immediately } from './timers.ts';

type Server = net.Server & { allowHalfOpen?: boolean; _connections: number };

const ports = new WeakMap<net.Server, number>();
/** The address of each listener that has not bound all of them. */
const boundHosts = new WeakMap<object, string>();
const anyHost = /^(0\.0\.0\.0|::|)$/;

/** A server closes once its connections have. */
function closeIfDrained(server: Server): void {
  if (!ports.has(server) && server._connections === 0) immediately(() => server.emit('close'));
}

function accept(server: Server, id: string, peer: string, port: number): void {
  if (server._connections >= server.maxConnections) {
    current().act({ type: 'close', socket: id });
    server.emit('drop', {});
    return;
  }
  const socket = new net.Socket({ allowHalfOpen: server.allowHalfOpen ?? false }) as Socket;
  attach(Object.assign(socket, { server }), id, peer, port);
  server._connections++;
  // A listener could be removed by the program.
  socket._destroy = (error, done) => {
    net.Socket.prototype._destroy.call(socket, error, done);
    server._connections--;
    closeIfDrained(server);
  };
  server.emit('connection', socket);
}

const serverMethods: ThisType<Server> & Record<string, unknown> = {
  listen(...args: unknown[]) {
    const [{ host = '', port: requested, path }, listener] = normalise(args);
    if (path) throw unsupported(`the Unix socket ${path}`);
    const { listeners } = current();
    let port = Number(requested) || 49_152 + listeners.size;
    while (!Number(requested) && listeners.has(port)) port++;
    if (listener) this.once('listening', listener);
    const rival = listeners.get(port);
    if (rival !== undefined && (anyHost.test(host) || (boundHosts.get(rival) ?? host) === host)) {
      const error = new Error(`listen EADDRINUSE: address already in use ${host || '::'}:${port}`);
      const fields = { code: 'EADDRINUSE', syscall: 'listen', address: host || '::', port };
      process.nextTick(() => this.emit('error', Object.assign(error, fields)));
      return this;
    }
    // An HTTP server would check its connections with a real timer.
    for (const internal of this.listeners('listening'))
      if (internal.name === 'setupConnectionsTracking')
        this.off('listening', internal as () => void);
    const onIncoming = (id: string, peer: string): void => accept(this, id, peer, port);
    if (!anyHost.test(host)) boundHosts.set(onIncoming, host);
    ports.set(this, port);
    listeners.set(port, onIncoming);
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
    closeIfDrained(this);
    return this;
  },
};

export function installServers(): void {
  replace(net.Server.prototype, serverMethods);
  Object.defineProperty(net.Server.prototype, 'listening', {
    get(this: net.Server) {
      return ports.has(this);
    },
  });
}
