/** A server whose paths each show one way in which a process lives or dies. */
import { createServer, type ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const shared = globalThis as { visits?: number };
let visits = 0;

const routes: Record<string, (response: ServerResponse) => unknown> = {
  '/count'(response) {
    shared.visits = (shared.visits ?? 0) + 1;
    response.end(`${++visits} ${shared.visits}`);
  },
  async '/slow'(response) {
    try {
      await sleep(1000);
      response.end('done');
    } finally {
      console.log('finally');
    }
  },
  '/redirect': (response) => response.writeHead(302, { location: '/count' }).end(),
  '/error': (response) => response.writeHead(500).end(),
  '/hang': () => {},
  '/exit': () => process.exit(3),
  async '/throw'() {
    throw new Error('a bug');
  },
};

createServer((request, response) => routes[request.url ?? '']?.(response)).listen(80);

if (process.env.FAILS !== undefined) throw new Error('a setting is missing');
if (process.env.GIVES_UP !== undefined) {
  console.log('starting\n\u001b[31mERROR\u001b[39m a setting is missing');
  process.exit(1);
}
