/** TLS as plain simulated TCP: there is no handshake, nothing is encrypted, and every server is trusted. */
import net from 'node:net';
import tls from 'node:tls';
import { replace, unsupported } from './incarnation.ts';
import { handOver } from './sockets.ts';
import { immediately } from './timers.ts';

type Options = tls.ConnectionOptions & net.SocketConstructorOpts;

/** The constructor of `TLSSocket` would begin a real handshake, with real random numbers. */
function secureSocket({ allowHalfOpen, signal, servername }: Options): tls.TLSSocket {
  const socket: tls.TLSSocket = Reflect.construct(
    net.Socket,
    [{ allowHalfOpen, signal }],
    tls.TLSSocket,
  ) as never;
  return Object.assign(socket, {
    encrypted: true,
    authorized: false,
    authorizationError: null,
    alpnProtocol: false,
    servername: servername ?? false,
  });
}

function connect(...args: unknown[]): tls.TLSSocket {
  const internals = net as unknown as { _normalizeArgs(args: unknown[]): [Options, () => void] };
  const [first, listener] = internals._normalizeArgs(args);
  const options: Options = Object.assign(
    {},
    first,
    ...args.slice(1).filter((arg) => typeof arg === 'object'),
  );
  const socket = Object.assign(secureSocket(options), { secureConnecting: true });
  if (listener) socket.once('secureConnect', listener);
  if (options.socket) handOver(options.socket as net.Socket, socket);
  else socket.setTimeout(options.timeout ?? 0).connect(options as net.TcpSocketConnectOpts);
  const announce = (): void => {
    if (socket.destroyed) return;
    Object.assign(socket, { authorized: true, secureConnecting: false }).emit('secure');
    socket.emit('secureConnect');
  };
  if (socket.connecting) socket.once('connect', () => immediately(announce));
  else immediately(announce);
  return socket;
}

function accept(this: tls.Server, plain: net.Socket): void {
  const socket = secureSocket({ allowHalfOpen: plain.allowHalfOpen });
  handOver(plain, Object.assign(socket, { server: this }));
  this.emit('secureConnection', socket);
}

export function installTls(): void {
  replace(tls, { connect });
  replace(tls.Server.prototype, {
    listen(this: tls.Server & { requestCert?: boolean }, ...args: [unknown]) {
      if (this.requestCert) throw unsupported('a TLS server that asks for client certificates');
      for (const internal of this.listeners('connection'))
        if (internal.name === 'tlsConnectionListener')
          this.off('connection', internal as () => void).prependListener('connection', accept);
      return net.Server.prototype.listen.apply(this, args);
    },
  });
  const { _init: initialise } = tls.TLSSocket.prototype as unknown as Record<string, () => void>;
  const rejectHandshake = (): never => {
    throw unsupported('new TLSSocket (tls.connect works)');
  };
  replace(tls.TLSSocket.prototype, {
    _init(stream: unknown, ...rest: unknown[]) {
      // The package got wraps a plain stream when it loads, only to find a class of Node.
      if (!stream || stream instanceof net.Socket) rejectHandshake();
      Reflect.apply(initialise as () => void, this, [stream, ...rest]);
    },
    _start: rejectHandshake,
    getPeerCertificate: () => ({}),
    getProtocol: () => 'TLSv1.3',
    isSessionReused: () => false,
    setServername() {},
    setSession() {},
  });
}
