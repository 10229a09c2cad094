/** A migration tool whose argument says what to do, and the operations of a client on its tables. */
import pg from 'pg';

const pool = new pg.Pool({ connectionString: 'postgres://db/shop' });

const commands: Record<string, () => Promise<unknown>> = {
  async create() {
    await pool.query('create table items (id serial, added timestamptz default now())');
    await pool.query('create table orders (total int)');
    process.exit(0);
  },
  /** It leaves its pool open, and a timer that never ends. */
  async seed() {
    setInterval(() => {}, 1000).unref();
    await new Promise((resolve) => setTimeout(resolve, 5000));
    await pool.query('insert into items default values');
  },
  async fail() {
    console.error('the lock table is taken');
    process.exitCode = 1;
  },
};

await commands[process.argv[2] ?? '']?.();

/** The id of a new item, and whether the seeded one is older. */
export async function add(): Promise<unknown> {
  const { rows } = await pool.query(
    'insert into items default values returning id, added > (select min(added) from items) as later',
  );
  return rows[0];
}

export const order = () => pool.query('insert into orders (amount) values (1)');
