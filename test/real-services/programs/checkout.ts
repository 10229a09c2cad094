/** A shop whose paths each have one way to go wrong. Its env selects how it starts and stops. */
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const { ON_SIGTERM, START_MS, NEEDS_BANK, PORT = 80 } = process.env;

const charge = (options: RequestInit = {}) =>
  fetch('http://bank/charge', { method: 'POST', body: '{}', ...options });

const routes: Record<string, () => Promise<number>> = {
  health: async () => 200,
  charge: async () => (await charge()).status,
  unauthorised: async () => 401,
  slow: () => sleep(300, 200),
  /** Repeats a charge that has timed out, without an idempotency key. */
  async timeout() {
    await charge({ signal: AbortSignal.timeout(5000) }).catch((error) => {
      if (error.name !== 'TimeoutError') throw error;
      return charge();
    });
    return 201;
  },
  /** Takes a refused retry as proof that nothing was charged, although the first attempt may have been. */
  refused() {
    const attempt = () => charge({ headers: { 'idempotency-key': 'a' } });
    return attempt()
      .catch(() => sleep(50).then(attempt))
      .then(
        () => 201,
        (error) => (error.cause?.code === 'ECONNREFUSED' ? 402 : 500),
      );
  },
  /** Charges again after two timers in a row, beside a poller that never rests. */
  async reminder() {
    setInterval(() => {}, 1000);
    void sleep(15_000).then(() => sleep(7000).then(() => charge()));
    return (await charge()).status;
  },
};

const server = createServer(async ({ url = '' }, response) => {
  console.log('request');
  const status = await routes[url.split('/')[1] ?? '']?.().catch(() => 500);
  response.writeHead(status ?? 404).end(status === 401 ? 'a token is missing' : '');
});

const handlers: Record<string, () => void> = {
  drain() {
    setInterval(() => {}, 100).unref();
    server.close();
  },
  ignore() {},
  throw() {
    throw new Error('no time to stop');
  },
  raise() {
    process.removeAllListeners('SIGTERM').kill(process.pid, 'SIGTERM');
  },
};
if (ON_SIGTERM !== undefined) process.on('SIGTERM', () => handlers[ON_SIGTERM]?.());

if (START_MS !== undefined) await sleep(Number(START_MS));
if (NEEDS_BANK !== undefined)
  await sleep(20).then(() => fetch('http://bank/ping', { method: 'POST' }));
server.listen(Number(PORT), '127.0.0.1', () => process.send?.(server.address()));
