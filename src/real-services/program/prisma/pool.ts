/** A pool of `pg` with the limits and the error codes of the one in Prisma's native engine. */
import type { EventEmitter } from 'node:events';
import { type Statement, typedArguments } from './parameters.ts';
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

/** Make the errors of Prisma's own classes, which programs test with `instanceof`. */
export interface Errors {
  ofStart(code: string | undefined, message: string): Error;
  ofRequest(code: string, message: string, meta?: object): Error;
  /** What the adapter gets in place of the error of a statement. */
  readonly ofServer?: (error: Error) => Error;
}

const isFromServer = (error: unknown): boolean => 'severity' in Object(error);

function connectionFailure(
  error: Error,
  errors: Errors,
  { host, pool }: ReturnType<typeof parseUrl>,
) {
  if (!/timeout exceeded|due to connection timeout/.test(error.message))
    return errors.ofRequest('P1001', `Can't reach database server at \`${host}\``);
  const timeout = pool.connectionTimeoutMillis / 1000;
  return errors.ofRequest(
    'P2024',
    `Timed out fetching a new connection from the connection pool. (Current connection pool timeout: ${timeout}, connection limit: ${pool.max})`,
    { connection_limit: pool.max, timeout },
  );
}

/**
 * The URL is read at the first use, since a program may load its environment after it has made the client. The first
 * connection belongs to the start of the engine, also if a query opens it.
 */
export function createPool(pg: Pg, settings: () => ReturnType<typeof parseUrl>, errors: Errors) {
  let pool: PgPool | undefined;
  let hasStarted = false;
  class Client extends pg.Client {
    constructor() {
      super(settings().connection);
      this.on('error', ignore);
    }
  }
  async function connect(): Promise<Connection> {
    pool ??= new pg.Pool({ ...settings().pool, Client }).on('error', ignore);
    const connection = await pool.connect().catch((error: NodeJS.ErrnoException) => {
      const cause: NodeJS.ErrnoException = isFromServer(error)
        ? error
        : connectionFailure(error, errors, settings());
      throw hasStarted ? cause : errors.ofStart(cause.code, cause.message);
    });
    hasStarted = true;
    return lend(connection, errors);
  }
  // The adapter demands an instance of this class.
  return Object.assign(new pg.Pool(), {
    connect,
    async query(...args: unknown[]) {
      const connection = await connect();
      return connection.query(...args).finally(() => connection.release());
    },
    /** Does nothing once the engine has started. */
    async start(): Promise<void> {
      if (!hasStarted) (await connect()).release();
    },
    /** A later query opens new connections. */
    close(): void {
      void pool?.end();
      pool = undefined;
      hasStarted = false;
    },
  });
}

/** The adapter keeps a connection whose COMMIT or ROLLBACK has failed, which would drain the pool. */
function lend(connection: Connection, errors: Errors): Connection {
  let isLent = true;
  function release(isBroken?: unknown): void {
    if (!isLent) return;
    isLent = false;
    connection.off('error', release).release(isBroken);
  }
  connection.on('error', release);
  const query = (statement: Statement, values?: readonly unknown[]) =>
    connection.query(...typedArguments(statement, values)).catch((error: Error) => {
      if (/^(COMMIT|ROLLBACK)$/.test(statement.text)) release(true);
      if (isFromServer(error)) throw errors.ofServer?.(error) ?? error;
      throw isLent ? error : errors.ofRequest('P1017', 'Server has closed the connection.');
    });
  return { query, release, on: ignore, removeListener: ignore } as unknown as Connection;
}
