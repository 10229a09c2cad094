/** Executes each statement in the variable SQL once a second. */
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const db = new pg.Pool({ connectionString: 'postgres://postgres@db/app' });

for (;;) {
  for (const statement of process.env.SQL.split(/;(?=\s*update)/)) await db.query(statement);
  await sleep(1000);
}
