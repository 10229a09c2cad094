/** A pool of `pg` with the limits and the error codes of the one in Prisma's native engine. */
import type { EventEmitter } from 'node:events';
import type { parseUrl } from './url.ts';

interface Connection extends EventEmitter {
  query(...args: unknown[]): Promise<unknown>;
  release(isBroken?: unknown): void;
}

interface PgPool extends EventEmitter {
  connect(): Promise<Connection>;
  end(): Promise<void>;
}

export interface Pg {
  readonly Pool: new (options?: object) => PgPool;
  readonly Client: new (options: object) => EventEmitter;
}

const ignore = (): void => {};

/** Prisma passes on the code of an error that its adapter throws. */
const failure = (code: string, message: string) => Object.assign(new Error(message), { code });

const isFromServer = (error: unknown): boolean => 'severity' in Object(error);

/** The URL is read at the first use, since a program may load its environment after it has made the client. */
export function createPool(pg: Pg, settings: () => ReturnType<typeof parseUrl>) {
  let pool: PgPool | undefined;
  class Client extends pg.Client {
    constructor() {
      super(settings().connection);
      this.on('error', ignore);
    }
  }
  async function connect(): Promise<Connection> {
    pool ??= new pg.Pool({ ...settings().pool, Client }).on('error', ignore);
    return pool.connect().then(lend, (error: Error) => {
      if (isFromServer(error)) throw error;
      throw /timeout exceeded|due to connection timeout/.test(error.message)
        ? failure('P2024', 'Timed out fetching a new connection from the connection pool.')
        : failure('P1001', `Can't reach database server at \`${settings().host}\``);
    });
  }
  // The adapter demands an instance of this class.
  return Object.assign(new pg.Pool(), {
    connect,
    async query(...args: unknown[]) {
      const connection = await connect();
      return connection.query(...args).finally(() => connection.release());
    },
    /** A later query opens new connections. */
    close(): void {
      void pool?.end();
      pool = undefined;
    },
  });
}

/** The adapter keeps a connection whose COMMIT or ROLLBACK has failed, which would drain the pool. */
function lend(connection: Connection): Connection {
  let isLent = true;
  function release(isBroken?: unknown): void {
    if (!isLent) return;
    isLent = false;
    connection.off('error', release).release(isBroken);
  }
  connection.on('error', release);
  const query = (statement: { readonly text: string }, values: unknown) =>
    connection.query(statement, values).catch((error: unknown) => {
      if (/^(COMMIT|ROLLBACK)$/.test(statement.text)) release(true);
      throw isLent || isFromServer(error)
        ? error
        : failure('P1017', 'Server has closed the connection.');
    });
  return { query, release, on: ignore, removeListener: ignore } as unknown as Connection;
}
