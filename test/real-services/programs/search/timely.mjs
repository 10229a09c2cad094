/** A service with bugs that need an operation or a poll at a particular time. It keeps its data at the node `store`. */
import { createServer } from 'node:http';

const { BUG } = process.env;
const store = (path) => fetch(`http://store/${path}`, { method: 'POST' }).then((r) => r.json());
const every = (ms, work) => setInterval(() => work().catch(() => {}), ms);

let hasPaid = false;
let hasKept = true;
let [title, renames] = ['old', 0];
const data = { title: 'old', sent: 0, job: 'none', leasedUntil: 0 };

function lease(ms) {
  if (Date.now() < data.leasedUntil) return false;
  data.leasedUntil = Date.now() + ms;
  return true;
}

const routes = {
  // The service.
  async pay() {
    if (hasPaid) return 0;
    hasPaid = true;
    return store('send');
  },
  async rename() {
    title = await store('write');
    renames++;
  },
  title: () => (renames > 0 && title === 'old' && hasKept ? 'stale' : title),
  async claim() {
    if (!(await store('lock')) || (await store('sent')) > 0) return 0;
    return store('send');
  },
  submit: () => store('enqueue'),
  // The store.
  read: () => data.title,
  write: () => Object.assign(data, { title: 'new' }).title,
  sent: () => data.sent,
  send: () => ++data.sent,
  lock: () => lease(2000),
  enqueue: () => Object.assign(data, { job: 'open' }).job,
  take: () => data.job === 'open' && lease(10_000),
  finish: () => Object.assign(data, { job: 'done' }).job,
};

if (BUG === 'refresh')
  every(1000, async () => {
    const before = renames;
    const read = await store('read');
    // The store has lost its data.
    if (before > 0 && read === 'old') hasKept = false;
    title = read;
  });
if (BUG === 'lease')
  every(1000, async () => {
    if (!(await store('take'))) return;
    if ((await store('send')) > 1) process.exit(1);
    await store('finish');
  });

createServer(async (request, response) => {
  try {
    response.end(JSON.stringify((await routes[request.url.slice(1)]()) ?? null));
  } catch {
    response.writeHead(503).end();
  }
}).listen(80);
