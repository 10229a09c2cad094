/** Runs the statements of `STATEMENTS` every second, each only if the one before has returned a row. */
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const pool = new pg.Pool({ host: 'db', user: 'app' }).on('error', () => {});
for (;;) {
  await sleep(1000);
  try {
    for (const statement of JSON.parse(process.env.STATEMENTS))
      if ((await pool.query(statement)).rowCount === 0) break;
  } catch {}
}
