/** HTTP without state that outlives a crash: a new agent for each start, and a `fetch` that uses it. */
import http from 'node:http';
import https from 'node:https';
import { gunzipSync } from 'node:zlib';
import { replace } from './incarnation.ts';

// A program may replace the globals, as Hono does.
const { Request, Response, Headers } = globalThis;
const maxRedirects = 20;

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
  replace(globalThis, { fetch });
}

export function renewAgent(): void {
  const options = { keepAlive: true, scheduling: 'lifo', timeout: 5000 } as const;
  http.globalAgent = new http.Agent(options);
  https.globalAgent = new https.Agent(options);
}

interface Outgoing {
  readonly url: URL;
  readonly method: string;
  readonly headers: Record<string, string>;
  readonly body: Buffer | undefined;
}

/** Node's own `fetch` keeps connections and real timers of its own. This one resolves once the body is complete. */
async function fetch(input: string | URL | Request, init: RequestInit = {}): Promise<Response> {
  const { signal: initSignal, ...options } = init;
  const request = new Request(input, options);
  const signal = initSignal ?? (input instanceof Request ? input.signal : undefined);
  let outgoing: Outgoing = {
    url: new URL(request.url),
    method: request.method,
    headers: { accept: '*/*', ...Object.fromEntries(request.headers) },
    body: request.body === null ? undefined : Buffer.from(await request.arrayBuffer()),
  };
  for (let redirects = 0; ; redirects++) {
    const response = await send(outgoing, signal);
    const location = response.headers.get('location');
    const isRedirect = [301, 302, 303, 307, 308].includes(response.status) && location !== null;
    if (!isRedirect || request.redirect === 'manual') {
      replace(response, { url: outgoing.url.href, redirected: redirects > 0 });
      return response;
    }
    if (request.redirect === 'error' || redirects === maxRedirects)
      throw new TypeError('fetch failed', { cause: new Error('unexpected redirect') });
    const becomesGet =
      response.status === 303 || (response.status < 303 && outgoing.method === 'POST');
    const url = new URL(location, outgoing.url);
    outgoing = { ...outgoing, url, ...(becomesGet && { method: 'GET', body: undefined }) };
  }
}

function send({ url, method, headers, body }: Outgoing, signal: AbortSignal | undefined) {
  signal?.throwIfAborted();
  const protocol = url.protocol === 'https:' ? https : http;
  return new Promise<Response>((resolve, reject) => {
    const fail = (cause: unknown): void => reject(new TypeError('fetch failed', { cause }));
    const request = protocol.request(url, { method, headers }, (incoming) => {
      const chunks: Buffer[] = [];
      incoming.on('data', (chunk: Buffer) => chunks.push(chunk)).on('error', fail);
      incoming.on('end', () => resolve(responseOf(incoming, Buffer.concat(chunks))));
    });
    const abort = (): void => {
      reject(signal?.reason);
      request.destroy();
    };
    signal?.addEventListener('abort', abort, { once: true });
    request.on('close', () => signal?.removeEventListener('abort', abort));
    request.on('error', fail).end(body);
  });
}

function responseOf(
  { statusCode, statusMessage, rawHeaders }: http.IncomingMessage,
  bytes: Buffer,
) {
  const headers = new Headers();
  for (let index = 0; index < rawHeaders.length; index += 2)
    headers.append(rawHeaders[index] as string, rawHeaders[index + 1] as string);
  const isCompressed = headers.get('content-encoding') === 'gzip';
  const body = bytes.length === 0 ? null : isCompressed ? gunzipSync(bytes) : bytes;
  return new Response(body as Buffer<ArrayBuffer> | null, {
    status: statusCode ?? 200,
    statusText: statusMessage ?? '',
    headers,
  });
}
