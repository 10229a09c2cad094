/** The scripted service, which creates its table when it starts. */
import pg from 'pg';

const db = new pg.Client({ host: 'db', user: 'app' }).on('error', () => {});
await db.connect();
await db.query('create table if not exists t as select 0::float as n');
await import('./scripted.mjs');
