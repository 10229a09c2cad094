/** Each probe opens its own server on loopback, and returns what a program can observe. It runs on Node and in the simulator. */
import crypto from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { setInterval as every, setTimeout as sleep } from 'node:timers/promises';
import { brotliCompressSync, gzipSync } from 'node:zlib';

const host = '127.0.0.1';
const listen = async (server) =>
  once(server.listen(0, host), 'listening').then(() => server.address().port);
const web = async (handler, options = {}) => {
  const server = http.createServer(options, handler);
  const port = await listen(server);
  return { server, port, url: `http://${host}:${port}/` };
};
const tcp = async (handler, options = {}) => {
  const server = net.createServer(options, handler);
  return { server, port: await listen(server) };
};
const fault = (error) => [error.name, error.message, error.cause?.code ?? error.code].join('|');
const within = (ms, promise) => Promise.race([promise, sleep(ms, 'pending')]);
const events = async (emitter, names, ms = 400) => {
  const seen = [];
  for (const name of names.split(' '))
    emitter.on(name, (value) => seen.push(name === 'error' ? value.code : name));
  await sleep(ms);
  return seen.join();
};
const phases = (request) =>
  request.then(
    (r) =>
      r.text().then(
        (text) => `body ${text}`,
        (e) => `text() throws ${fault(e)}`,
      ),
    (e) => `fetch throws ${fault(e)}`,
  );
const ignore = () => {};

export const fetchPlain = async () => phases(fetch((await web((_, r) => r.end('ok'))).url));
export const fetchPeerCloses = async () =>
  phases(fetch((await web((q) => q.socket.destroy())).url));
export const fetchPeerResets = async () =>
  phases(fetch((await web((q) => q.socket.resetAndDestroy())).url));
export const fetchCutBody = async () =>
  phases(
    fetch(
      (
        await web((q, r) => {
          r.write('a');
          setTimeout(() => q.socket.destroy(), 200);
        })
      ).url,
    ),
  );
export const fetchTimeout = async () =>
  phases(fetch((await web(ignore)).url, { signal: AbortSignal.timeout(200) }));
export const fetchTimeoutInBody = async () =>
  phases(fetch((await web((_, r) => r.write('a'))).url, { signal: AbortSignal.timeout(500) }));
export const fetchStream = async () =>
  within(
    800,
    fetch((await web((_, r) => r.write('data: 1\n\n'))).url).then((r) => r.status),
  );
export const fetchGzip = async () =>
  phases(
    fetch((await web((_, r) => r.setHeader('content-encoding', 'gzip').end(gzipSync('ok')))).url),
  );
export const fetchBrotli = async () =>
  phases(
    fetch(
      (await web((_, r) => r.setHeader('content-encoding', 'br').end(brotliCompressSync('ok'))))
        .url,
    ),
  );
export const fetchHeaders = async () =>
  phases(fetch((await web((q, r) => r.end(Object.keys(q.headers).sort().join()))).url));
export const fetchPostBody = async () =>
  phases(
    fetch((await web(async (q, r) => r.end(`[${await q.toArray()}]`))).url, {
      method: 'POST',
      body: '{"id":1}',
    }),
  );
export const fetchDeleteBody = async () =>
  phases(
    fetch((await web((q, r) => q.toArray().then((body) => r.end(`[${body}]`)))).url, {
      method: 'DELETE',
      body: '{"id":1}',
    }),
  );
export const fetchRedirect = async () =>
  phases(
    fetch(
      (
        await web((q, r) =>
          q.url === '/' ? r.writeHead(303, { location: '/b' }).end() : r.end(q.method),
        )
      ).url,
      { method: 'POST', body: 'x' },
    ),
  );
export async function fetchRedirectAuthorization() {
  const other = await web((q, r) => r.end(String(q.headers.authorization)));
  return phases(
    fetch((await web((_, r) => r.writeHead(302, { location: other.url }).end())).url, {
      headers: { authorization: 'x' },
    }),
  );
}
export const dateHeader = async () =>
  (await fetch((await web((_, r) => r.end())).url)).headers.has('date');
export async function abortReachesServer() {
  let seen;
  const { url } = await web((q, r) => {
    seen = Promise.all([events(q, 'aborted error close', 900), events(r, 'finish close', 900)]);
  });
  await fetch(url, { signal: AbortSignal.timeout(400) }).catch(ignore);
  return seen;
}
export const httpHangUp = async () =>
  events(
    http.get((await web((q) => q.socket.destroy())).url),
    'socket finish response error close',
  );
export const httpTimeout = async () =>
  events(http.get((await web(ignore)).url, { timeout: 100 }), 'timeout error close');
export async function httpCutBody() {
  const [response] = await once(
    http.get(
      (
        await web((q, r) => {
          r.write('a');
          setTimeout(() => q.socket.destroy(), 100);
        })
      ).url,
    ),
    'response',
  );
  return events(response, 'data aborted error end close');
}
export async function keepAliveReset() {
  let count = 0;
  const { url } = await web((q, r) => (count++ ? q.socket.destroy() : r.end()));
  await (await once(http.get(url), 'response'))[0].toArray();
  await sleep(50);
  const second = http.get(url);
  return [await events(second, 'response error close'), second.reusedSocket];
}
export async function keepAliveTimeout() {
  const { port } = await web((_, r) => r.end(), { keepAliveTimeout: 100 });
  const socket = net.connect(port, host);
  socket.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n');
  return events(socket, 'data end close', 1800);
}
export async function closeWaitsForRequests() {
  const order = [];
  const { server, url } = await web((_, r) => {
    server.close(() => order.push('closed'));
    setTimeout(() => {
      order.push('answered');
      r.setHeader('connection', 'close').end();
    }, 100);
  });
  await fetch(url);
  await sleep(300);
  return order;
}
export async function closeAllConnections() {
  const { server, url } = await web(() => setTimeout(() => server.closeAllConnections(), 20));
  return events(http.get(url), 'error close');
}
export async function halfClose() {
  const { port } = await tcp(
    (s) => s.resume().on('end', () => setTimeout(() => s.end('late'), 50)),
    { allowHalfOpen: true },
  );
  return events(net.connect(port, host).end('a'), 'connect ready finish data end close');
}
export const peerEnds = async () =>
  events(
    net.connect((await tcp((s) => s.end('a'))).port, host),
    'connect data end finish error close',
  );
export const peerResets = async () =>
  events(
    net.connect((await tcp((s) => setTimeout(() => s.resetAndDestroy(), 100))).port, host).resume(),
    'end error close',
  );
export async function writeToClosedPeer() {
  const socket = net
    .connect({ port: (await tcp((s) => s.destroy())).port, host, allowHalfOpen: true })
    .resume();
  for (const ms of [100, 200, 300]) setTimeout(() => socket.write('a'), ms);
  return events(socket, 'end error close', 600);
}
export async function backpressure() {
  const socket = net.connect((await tcp((s) => s.pause())).port, host);
  await once(socket, 'connect');
  return within(
    500,
    new Promise((resolve) => socket.write(Buffer.alloc(12e6), () => resolve('flushed'))),
  );
}
export async function largeWriteIsSplit() {
  let chunks = 0;
  net
    .connect((await tcp((s) => s.on('data', () => chunks++))).port, host)
    .end(Buffer.alloc(200_000));
  await sleep(400);
  return chunks > 1;
}
export async function pausedReader() {
  const { port } = await tcp((s) => s.end('abc'));
  const socket = net.connect(port, host);
  await sleep(200);
  return String(await socket.toArray());
}
export const portInUse = async () =>
  events(net.createServer().listen((await tcp(ignore)).port, host), 'listening error');
export async function peersHaveOwnPorts() {
  const peers = new Set();
  const { port } = await tcp((s) => peers.add(`${s.remoteAddress}:${s.remotePort}`));
  for (const _ of [1, 2]) net.connect(port, host);
  await sleep(300);
  return peers.size;
}
export async function maxConnections() {
  let accepted = 0;
  const { server, port } = await tcp(() => accepted++);
  server.maxConnections = 1;
  for (const _ of [1, 2]) net.connect(port, host).on('error', ignore);
  await sleep(300);
  return [
    accepted,
    await new Promise((resolve) => server.getConnections((_, count) => resolve(count))),
  ];
}
export async function reconnectSameSocket() {
  const { port } = await tcp((s) => s.end('a'));
  const socket = net.connect(port, host).resume();
  await once(socket, 'close');
  return events(socket.connect(port, host), 'connect data error close');
}
export async function byteCounts() {
  const socket = net.connect((await tcp((s) => s.pipe(s))).port, host);
  socket.write('abc');
  await once(socket, 'data');
  return [socket.bytesWritten, socket.bytesRead];
}
export async function idleTimeout() {
  return events(
    net.connect((await tcp(ignore)).port, host).setTimeout(100),
    'connect timeout close',
  );
}
export async function taskOrder() {
  const order = [];
  setTimeout(() => {
    setTimeout(() => order.push('timeout'));
    setImmediate(() => order.push('immediate'));
  }, 1);
  await sleep(200);
  return order;
}
export async function tickBeforePromise() {
  const order = [];
  setTimeout(() => {
    Promise.resolve().then(() => order.push('promise'));
    process.nextTick(() => order.push('tick'));
  }, 1);
  await sleep(200);
  return order;
}
export async function timerOverflowAndRefresh() {
  const order = [];
  setTimeout(() => order.push('overflow'), 2 ** 31);
  const timer = setTimeout(() => order.push('fired'), 50);
  await sleep(200);
  timer.refresh();
  await sleep(200);
  return order;
}
export async function intervalIterator() {
  const start = Date.now();
  let count = 0;
  for await (const _ of every(400))
    if (++count === 3) break;
    else await sleep(300);
  return Math.round((Date.now() - start) / 600) * 600;
}
export async function unhandledRejection() {
  const seen = once(process, 'unhandledRejection');
  Promise.reject(new Error('x'));
  return within(
    200,
    seen.then(([error]) => error.message),
  );
}
export async function closeEndsIdleConnections() {
  const { server, url } = await web((_, r) => r.end());
  await (await once(http.get(url), 'response'))[0].toArray();
  return within(300, new Promise((resolve) => server.close(() => resolve('closed'))));
}
export async function fetchCancel() {
  let closed;
  const { url } = await web((_, r) => {
    closed = once(r, 'close').then(() => 'closed');
    r.write('a');
  });
  const reader = (await fetch(url)).body.getReader();
  const { value } = await reader.read();
  await reader.cancel();
  return [value.length, await within(300, closed)];
}
export async function fetchEmptyBodies() {
  const { url } = await web((q, r) => r.writeHead(Number(q.url.slice(1))).end());
  const responses = await Promise.all([200, 204].map((status) => fetch(url + status)));
  return responses.map(({ body }) => body === null);
}
export const disposedTimers = async () => {
  const fired = [];
  for (const arm of [setTimeout, setInterval, setImmediate])
    arm(() => fired.push(arm.name))[Symbol.dispose]();
  return sleep(20, fired);
};
/** The readings that disagree with Date. Not every Node has the last two. */
export const otherClocks = () => {
  const format = new Intl.DateTimeFormat('en', {
    dateStyle: 'long',
    timeStyle: 'short',
    hour12: false,
  });
  const parse = (text) => Date.parse(text.replace(' at 24', ' 00').replace(' at ', ' '));
  const uuid = crypto.randomUUIDv7?.().match(/^(\w{8})-(\w{4})-7\w{3}-[89ab]\w{3}-\w{12}$/);
  return Object.entries({
    format: parse(format.format()),
    formatToParts: parse(
      format
        .formatToParts()
        .map(({ value }) => value)
        .join(''),
    ),
    mark: performance.timeOrigin + performance.mark('now').startTime,
    uuid: uuid === undefined ? Date.now() : Number.parseInt(uuid[1] + uuid[2], 16),
    temporal: globalThis.Temporal?.Now.zonedDateTimeISO().epochMilliseconds ?? Date.now(),
  }).filter(([, ms]) => !(Math.abs(ms - Date.now()) < 100_000));
};
export const userTiming = async () => {
  performance.mark('a');
  await sleep(1000);
  performance.mark('b');
  await sleep(1000);
  const intervals = [['a'], ['a', 'b'], [{ start: 'b' }], [{ start: 'a', duration: 5000 }]];
  return [
    ...intervals.map((args) => Math.round(performance.measure('m', ...args).duration / 1000)),
    performance.getEntriesByName('a').length,
  ];
};
export const fetchDispatcher = async () => {
  const dispatcher = {
    dispatch({ method }) {
      throw Object.assign(new Error(), { code: `dispatched ${method}` });
    },
  };
  return phases(fetch((await web((_, r) => r.end('ok'))).url, { dispatcher }));
};
export const fetchMultipart = async () => {
  const body = new FormData();
  body.set('invoice', new Blob(['<invoice/>']), 'a.xml');
  const { url } = await web((q, r) => q.pipe(r));
  return (await (await fetch(url, { method: 'POST', body })).text()).includes('<invoice/>');
};
