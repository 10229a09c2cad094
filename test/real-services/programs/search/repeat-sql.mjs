/** Executes the statement in the variable SQL once a second. */
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const db = new pg.Pool({ connectionString: 'postgres://postgres@db/app' });

for (;;) {
  await db.query(process.env.SQL);
  await sleep(1000);
}
