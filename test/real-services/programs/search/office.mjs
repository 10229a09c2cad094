/** Services whose bugs need a distant deadline or a particular fault. `fixed` removes them. */
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const { service, prefix = '', ...env } = process.env;
const has = (flag) => env[flag] === 'true';
const isFixed = has('fixed');
const deadline = `interval '${env.deadlineSeconds} s'`;
const pool = new pg.Pool({ host: 'db', user: 'app' }).on('error', () => {});

async function sql(text, values) {
  if (has('isNoisy')) console.log(text, (await pool.query('select count(*) from jobs')).rows);
  return (await pool.query(text, values)).rows;
}

function pay(key) {
  const headers = key ? { 'idempotency-key': prefix + key } : {};
  return fetch(`http://bank/${env.route}`, { method: 'POST', headers });
}

async function every(ms, work) {
  for (;;)
    await sleep(ms)
      .then(work)
      .catch(() => {});
}

const poll = (work) => every(Number(env.pollMs), work);
const finish = () => sql(`update jobs set state = 'done'`);
const claim = async () =>
  (
    await sql(
      `update jobs set until = now() + ${deadline} where state = 'new' and until < now() returning 1`,
    )
  ).length > 0;
const isDue = `created + ${deadline} < now()`;
const payAndFinish = () => pay(isFixed && 'job').then(finish);
const tryOnce = () =>
  sleep(100)
    .then(payAndFinish)
    .catch(() => {});
const payIfNew = async () =>
  (await sql(`select from jobs where state = 'new'`)).length > 0 && payAndFinish();

/** A lease that is never released guards a read and a write. */
async function countRound() {
  if (!(await claim())) return;
  const [{ rounds }] = await sql('select rounds from counter');
  await sql(
    `update counter set writes = writes + 1, rounds = ${isFixed ? 'rounds + 1 where $1 >= 0.0' : '$1 + 1.0'}`,
    [rounds],
  );
}

let polls = 0;
const starts = {
  // A job whose lease has run out is paid again.
  lease: () => poll(async () => (await claim()) && pay(isFixed && 'job').then(finish)),
  // So is one that is first due long after the start.
  schedule: () =>
    poll(async () => {
      if ((await sql(`select from jobs where state = 'new' and ${isDue}`)).length > 0)
        await pay(isFixed && 'job').then(finish);
    }),
  // After an error, the heartbeat keeps the lease forever.
  zombie: () =>
    poll(async () => {
      if (!(await claim())) return;
      const renew = `update jobs set until = now() + ${deadline} where until > now()`;
      const heartbeat = setInterval(() => sql(renew).catch(() => {}), 4000);
      const stop = () => clearInterval(heartbeat);
      await pay('job')
        .then(finish)
        .then(stop, isFixed ? stop : undefined);
    }),
  // SIGTERM hands back a job that is being paid.
  drain() {
    let round;
    poll(async () => {
      const taken = await sql(`update jobs set state = 'taken' where state = 'new' returning 1`);
      if (taken.length > 0)
        round = pay()
          .then(finish)
          .catch(() => {});
    });
    process.on('SIGTERM', async () => {
      if (isFixed) await round;
      else await sql(`update jobs set state = 'new' where state = 'taken'`).catch(() => {});
      process.exit(0);
    });
  },
  // A migration is recorded in a second statement.
  async migration() {
    const record = isFixed ? `, state = 'done'` : '';
    await sql(`update jobs set credit = credit + 1 ${record} where state = 'new'`);
    await finish();
  },
  // A job that is due later is credited twice, by a transaction that also deletes a row.
  dequeue: () =>
    poll(async () => {
      if ((await sql(`select from jobs where ${isDue}`)).length > 0)
        await sql('delete from workers; update jobs set credit = 2');
    }),
  // A failed job is never tried again, and is deleted with the finished ones.
  abandon: () => [tryOnce(), starts.purge()],
  // Only a failed job is deleted.
  discard: () => [tryOnce(), poll(() => sql(`delete from jobs where state = 'new' and ${isDue}`))],
  // A failed job is paid again in one hour of the night.
  nightly: () => [tryOnce(), poll(() => new Date().getUTCHours() === 22 && payIfNew())],
  // Or by the next round of a daily job.
  daily: () => every(86_400_000, payIfNew),
  // Or by every 200th poll.
  counted: () => [tryOnce(), poll(() => ++polls % 200 === 0 && payIfNew())],
  // Or at 00:17.
  minute: () => [
    tryOnce(),
    poll(() => Math.floor(Date.now() / 60_000) % 1440 === 17 && payIfNew()),
  ],
  // Each poll in the minute after 01:00 pays.
  window: () => poll(() => Math.floor(Date.now() / 60_000) % 1440 === 60 && pay()),
  // A slow worker credits a job that the other one has taken over.
  unfenced() {
    const credit = `update jobs set credit = credit + 1, state = 'done' where ${isFixed ? `state = 'new'` : true}`;
    const work = () => poll(async () => (await claim()) && sql(credit));
    work();
    sleep(500).then(work);
  },
  // Two workers count rounds forever, and a slow one overwrites the next round.
  rounds: () => [poll(countRound), sleep(500).then(() => poll(countRound))],
  // The others are correct.
  // A failed job is paid by every 1,000th poll.
  seldom: () => [tryOnce(), poll(() => ++polls % 1000 === 0 && payIfNew())],
  // Or at 03:17.
  cron: () => [tryOnce(), poll(() => Math.floor(Date.now() / 60_000) % 1440 === 197 && payIfNew())],
  // A job takes ten minutes or ten hours, in which a heartbeat keeps a reaper away.
  async long() {
    await claim();
    poll(() =>
      sql(`update jobs set until = now() + ${deadline},
        state = case when until < now() then 'done' else state end`),
    );
    await sleep(isFixed ? 600_000 : 36_000_000).then(finish);
  },
  // A job takes 20,000 short steps, each of which renews its lease.
  async steps() {
    await claim();
    poll(() =>
      sql(`update jobs set credit = credit - 1, until = now() + ${deadline},
        state = case when credit < -20000 or until < now() then 'done' else state end`),
    );
  },
  // Two parts of a job are due later, and either can be the last to end.
  parts() {
    starts.schedule();
    sleep(1000).then(() =>
      poll(() =>
        sql(`select from jobs where credit = 0 and ${isDue}`).then(
          (rows) => rows.length > 0 && sql('update jobs set credit = 1'),
        ),
      ),
    );
  },
  heartbeat: () =>
    poll(() =>
      sql(`update jobs set until = now() + ${deadline}, state = 'taken',
        credit = case when state = 'taken' and until < now() then 2 else credit end`),
    ),
  purge: () => poll(() => sql(`delete from jobs where ${isDue}`)),
  archive: () => poll(() => sql(`update jobs set state = 'gone' where state = 'new' and ${isDue}`)),
};

async function addNote() {
  const count = Number(await readFile('notes.txt', 'utf8').catch(() => 0)) + 1;
  await writeFile('notes.txt', String(count));
  return count;
}

let lastNote = Promise.resolve();
let cartAt;
const hits = new Set();
const startedAt = Date.now();
const routes = {
  ping() {},
  purge: () => void starts.purge(),
  // Only a repeated request takes over the lease, and pays again.
  retry: async () => void ((await claim()) && (await payAndFinish())),
  // A slow request credits a job that a later one has taken over.
  async rival(id = 1) {
    const fence = isFixed ? `state = 'new'` : true;
    const take = `update jobs set until = now() + ${deadline} where id = $1 and state = 'new' and until < now() returning 1`;
    const credit = `update jobs set credit = credit + 1, state = 'done' where id = $1 and ${fence}`;
    if ((await sql(take, [id])).length > 0) await sql(credit, [id]);
  },
  // A lock of 20 s surrounds the lease.
  async locked() {
    const lock = `update workers set seen = now() + interval '20 s' where seen <= now() returning 1`;
    if ((await sql(lock)).length === 0) return;
    await routes.retry();
    await sql('update workers set seen = now()');
  },
  // Another job takes the same statements as `rival`.
  other: () => routes.rival(2),
  // Both also run after a timer.
  slowRival: () => sleep(50).then(routes.rival),
  slowOther: () => sleep(50).then(routes.other),
  round: countRound,
  // Nothing handles the error of a cart that has expired.
  cart() {
    cartAt ??= Date.now();
    if (Date.now() > cartAt + 1000 * env.deadlineSeconds) Promise.reject(new Error('no cart'));
  },
  // This is correct: repetitions are recognised only for some time.
  dedupe: async () => void ((await claim()) && (await pay())),
  // Only after a cancellation does a payment become credit, in a statement that is retried blindly.
  async paid() {
    if ((await sql(`select from jobs where state = 'cancelled'`)).length === 0) return;
    const credit = () => sql(`update jobs set credit = ${isFixed ? 0 : 'credit'} + 1`);
    await credit().catch(credit);
  },
  cancel: async () => void (await sql(`update jobs set state = 'cancelled'`)),
  // Two requests read the file before either writes it.
  note() {
    lastNote = isFixed ? lastNote.then(addNote) : addNote();
    return lastNote;
  },
  // An error of the bank counts as a payment.
  charge: async () => ((await pay()).ok || !isFixed ? 'paid' : 'unpaid'),
  // Two hits in one millisecond count as one.
  hit: () => `${startedAt} ${hits.add(isFixed ? hits.size : Date.now()).size}`,
};

const started = starts[service]?.();
if (service === 'migration') await started;
if (has('hasIdlePoller')) every(1700, () => sql(`select from jobs where state = 'urgent'`));
if (has('hasHeartbeat')) every(5000, () => sql('update workers set seen = now()'));

createServer(async (request, response) => {
  if (Date.now() > Date.parse('2030-01-01') + 1000 * env.sessionSeconds)
    return response.writeHead(401).end();
  try {
    response.end(JSON.stringify((await routes[request.url.slice(1 + prefix.length)]()) ?? null));
  } catch {
    response.writeHead(503).end();
  }
}).listen(80);
