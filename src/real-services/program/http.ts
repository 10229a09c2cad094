/** HTTP without state that outlives a crash: a new agent for each start, and a `fetch` that uses it. */
import http from 'node:http';
import https from 'node:https';
import type net from 'node:net';
import { fetch } from './fetch.ts';
import { replace } from './incarnation.ts';
import { type Socket, socketsOf } from './sockets.ts';

type HttpSocket = Socket & { _httpMessage?: http.ServerResponse | null };

/** Node's own list of connections is ordered by the real clock. A socket without a parser has been upgraded. */
const serverMethods: ThisType<net.Server> & Record<string, unknown> = {
  closeAllConnections() {
    for (const socket of socketsOf(this) as HttpSocket[]) if (socket.parser) socket.destroy();
  },
  closeIdleConnections() {
    for (const socket of socketsOf(this) as HttpSocket[])
      if (socket.parser && socket.bytesWritten > 0 && (socket._httpMessage?.writableEnded ?? true))
        socket.destroy();
  },
};

export function installHttp(): void {
  const prototype = http.ServerResponse.prototype as unknown as {
    _storeHeader(this: http.ServerResponse, ...args: unknown[]): void;
  };
  const storeHeader = prototype._storeHeader;
  prototype._storeHeader = function (...args) {
    // Node's own Date header reads the real clock.
    this.sendDate = false;
    storeHeader.apply(this, args);
  };
  replace(http.Server.prototype, serverMethods);
  replace(https.Server.prototype, serverMethods);
  replace(globalThis, { fetch });
}

export function renewAgent(): void {
  const options = { keepAlive: true, scheduling: 'lifo', timeout: 5000 } as const;
  http.globalAgent = new http.Agent(options);
  https.globalAgent = new https.Agent(options);
}
