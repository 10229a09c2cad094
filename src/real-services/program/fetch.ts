/** `fetch` on the `http` module, with the results and errors of Node's own. */
import crypto from 'node:crypto';
import http from 'node:http';
import https from 'node:https';
import { brotliDecompressSync, unzipSync } from 'node:zlib';
import { replace, unobserved } from './incarnation.ts';
import { immediately } from './timers.ts';

// A program may replace the globals, as Hono does.
const { Request, Response, Headers, FormData, ReadableStream, fetch: nodeFetch } = globalThis;
const maxRedirects = 20;

/** The headers that a redirect drops if it leads to another origin, and if it drops the body. */
const credentials = /^(authorization|proxy-authorization|cookie|host)$/;
const bodyHeaders = /^content-(encoding|language|location|type|length)$/;

const decoders = new Map([
  ['gzip', unzipSync],
  ['x-gzip', unzipSync],
  ['deflate', unzipSync],
  ['br', brotliDecompressSync],
]);

interface Outgoing {
  readonly url: URL;
  readonly method: string;
  readonly headers: Record<string, string>;
  readonly body: Buffer | undefined;
}

/** Node's own `fetch` keeps connections and real timers, unless the program brings the dispatcher. */
export async function fetch(
  input: string | URL | Request,
  init: RequestInit & { readonly dispatcher?: unknown } = {},
): Promise<Response> {
  if (init.dispatcher !== undefined || hasGlobalDispatcher()) return nodeFetch(input, init);
  const { signal: initSignal, ...options } = init;
  const request = new Request(input, options);
  const signal = initSignal ?? (input instanceof Request ? input.signal : undefined);
  let outgoing = withSeededBoundary({
    url: new URL(request.url),
    method: request.method,
    headers: { accept: '*/*', ...Object.fromEntries(request.headers) },
    body: request.body === null ? undefined : Buffer.from(await request.arrayBuffer()),
  });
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
      (response.status === 303 && outgoing.method !== 'HEAD') ||
      (response.status < 303 && outgoing.method === 'POST');
    const url = new URL(location, outgoing.url);
    const isForeign = url.origin !== outgoing.url.origin;
    const kept = Object.entries(outgoing.headers).filter(
      ([name]) => !(isForeign && credentials.test(name)) && !(becomesGet && bodyHeaders.test(name)),
    );
    const headers = Object.fromEntries(kept);
    outgoing = { ...outgoing, url, headers, ...(becomesGet && { method: 'GET', body: undefined }) };
  }
}

/** Node 26 draws the boundary of a form with a `randomInt` that it took before ours was installed. */
function withSeededBoundary(outgoing: Outgoing): Outgoing {
  const type = outgoing.headers['content-type'] ?? '';
  const [boundary] = /formdata-undici-\d{12}/.exec(type) ?? [];
  if (boundary === undefined || outgoing.body === undefined) return outgoing;
  const drawType = () => new Response(new FormData()).headers.get('content-type');
  const [first, second] = [unobserved(drawType), unobserved(drawType)];
  if (first === second) return outgoing;
  const seeded = `formdata-undici-${String(crypto.randomInt(1e11)).padStart(12, '0')}`;
  return {
    ...outgoing,
    headers: { ...outgoing.headers, 'content-type': type.replace(boundary, seeded) },
    body: Buffer.from(outgoing.body.toString('latin1').replaceAll(boundary, seeded), 'latin1'),
  };
}

/** Loading the package undici installs an Agent without options, which changes nothing. */
function hasGlobalDispatcher(): boolean {
  const [dispatcher] = [2, 1].flatMap(
    (version) => Reflect.get(globalThis, Symbol.for(`undici.globalDispatcher.${version}`)) ?? [],
  );
  if (dispatcher === undefined) return false;
  const { name, prototype } = dispatcher.constructor;
  const key = Object.getOwnPropertySymbols(dispatcher).find((one) => one.description === 'options');
  if (name !== 'Agent' || dispatcher.dispatch !== prototype.dispatch || !key) return true;
  return Object.values(dispatcher[key]).some((value) => value !== undefined && value !== Infinity);
}

function send({ url, method, headers, body }: Outgoing, signal: AbortSignal | undefined) {
  signal?.throwIfAborted();
  const protocol = url.protocol === 'https:' ? https : http;
  return new Promise<Response>((resolve, reject) => {
    let fail = (cause: Error): void => reject(new TypeError('fetch failed', { cause }));
    let abort = (): void => reject(signal?.reason);
    const request = protocol.request(url, { method, headers }, (incoming) => {
      const stream = new ReadableStream({
        type: 'bytes',
        start(controller) {
          fail = (cause) => controller.error(new TypeError('terminated', { cause }));
          abort = () => controller.error(signal?.reason);
          readBody(incoming, controller, fail);
        },
        cancel: () => void request.destroy(),
      });
      let response: Response | undefined;
      const respond = (): void => {
        response ??= responseOf(incoming, method === 'HEAD' ? null : stream);
        resolve(response);
      };
      // A complete response frees its connection first, so that the next request can use it.
      incoming.on('end', respond).on('error', (error) => fail(causeOf(error)));
      immediately(() => incoming.readableEnded || respond());
    });
    const onAbort = (): void => {
      abort();
      request.destroy();
    };
    signal?.addEventListener('abort', onAbort, { once: true });
    request.on('close', () => signal?.removeEventListener('abort', onAbort));
    // The `http` module gives the length only for methods that usually have a body.
    if (body !== undefined && !request.useChunkedEncodingByDefault)
      request.setHeader('content-length', body.length);
    request.on('error', (error) => fail(causeOf(error))).end(body);
  });
}

/** A compressed body is decoded once it is complete. */
function readBody(
  incoming: http.IncomingMessage,
  controller: ReadableByteStreamController,
  fail: (cause: Error) => void,
): void {
  const decode = decoders.get(incoming.headers['content-encoding']?.toLowerCase() ?? '');
  const chunks: Buffer[] = [];
  const guarded = (action: () => void): void => {
    try {
      action();
    } catch (error) {
      fail(error as Error);
    }
  };
  const enqueue = (bytes: Buffer): void => {
    if (bytes.length > 0) controller.enqueue(new Uint8Array(bytes));
  };
  incoming.on('data', (chunk: Buffer) =>
    decode ? chunks.push(chunk) : guarded(() => enqueue(chunk)),
  );
  incoming.on('end', () =>
    guarded(() => {
      if (decode && chunks.length > 0) enqueue(decode(Buffer.concat(chunks)));
      controller.close();
      controller.byobRequest?.respond(0);
    }),
  );
}

/** The `http` module reports an orderly close as a reset too, but without a system call. */
function causeOf(error: NodeJS.ErrnoException): Error {
  if (error.code !== 'ECONNRESET' || error.syscall !== undefined) return error;
  const fields = { name: 'SocketError', code: 'UND_ERR_SOCKET' };
  return Object.assign(new Error('other side closed'), fields);
}

function responseOf(
  { statusCode = 200, statusMessage = '', rawHeaders }: http.IncomingMessage,
  body: ReadableStream | null,
): Response {
  const headers = new Headers();
  for (let index = 0; index < rawHeaders.length; index += 2)
    headers.append(rawHeaders[index] as string, rawHeaders[index + 1] as string);
  const hasBody = ![204, 205, 304].includes(statusCode);
  const init = { status: statusCode, statusText: statusMessage, headers };
  return new Response(hasBody ? body : null, init);
}
