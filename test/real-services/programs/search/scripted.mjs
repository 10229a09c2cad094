/** Runs the script in the body of a request, on one row and one variable, and responds with all that it has read. */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import pg from 'pg';

const pool = new pg.Pool({ host: 'db', user: 'app' });
pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}));
let memory = 0;

async function perform(db, script, mark) {
  const seen = [0];
  for (const step of script)
    if (step === 'load') seen.push(memory);
    else if (step === 'store') memory = 10 * seen.at(-1) + mark;
    else if (step === 'select' || step === 'lock')
      seen.push(
        (await db.query(`select n from t ${step === 'lock' ? 'for update' : ''}`)).rows[0].n,
      );
    else if (step === 'update') await db.query('update t set n = $1', [10 * seen.at(-1) + mark]);
    else await db.query(step);
  return seen;
}

createServer(async (request, response) => {
  let db;
  try {
    const { script, mark } = await json(request);
    db = await pool.connect();
    response.end(JSON.stringify(await perform(db, script, mark)));
    db.release();
  } catch {
    db?.release(true);
    response.writeHead(503).end();
  }
}).listen(80);
