/** Claims one row of an outbox in each second. With SENDS=false, it retries the first row forever. */
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const db = new pg.Pool({ connectionString: 'postgres://postgres@db/app' });
const claim = `update outbox set sent = $1, attempts = attempts + 1
  where id = (select id from outbox where not sent order by id limit 1 for update skip locked) returning *`;

for (;;) {
  await db.query(claim, [process.env.SENDS]);
  await sleep(1000);
}
