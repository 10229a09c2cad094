/** Charges each order at the bank. `BUG` plants a bug, and `LIMIT` chooses how a slow charge is given up. */
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const { BUG, LIMIT } = process.env;

async function charge(order: string, attempt: number): Promise<void> {
  const key = BUG === 'new-key' ? `${order} ${attempt}` : order;
  const request = fetch('http://bank/charge', {
    method: 'POST',
    headers: { 'idempotency-key': key },
    body: JSON.stringify(order),
    ...(LIMIT !== 'race' && { signal: AbortSignal.timeout(250) }),
  });
  const timeout = async () => Promise.reject(await sleep(250));
  await (LIMIT === 'race' ? Promise.race([request, timeout()]) : request);
}

createServer(async (request, response) => {
  for (let attempt = 1; ; attempt++)
    try {
      await charge(request.url?.slice(1) ?? '', attempt);
      return response.end();
    } catch {
      await sleep(100);
    }
}).listen(80);

// A poller is no timeout.
setInterval(() => {}, 300);
