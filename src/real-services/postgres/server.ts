/** Starts a private PostgreSQL server from the installed binaries, with only a Unix socket. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { UserError } from '../../model/data/errors.ts';
import { outputOf, startPrivateServer } from '../node/private-server.ts';

export interface Server {
  /** The folder of the socket, which clients take as the host. The superuser is `postgres`. */
  readonly folder: string;
  readonly socketPath: string;
  /** Sends a signal to one of this server's backends. */
  signal(pid: number, signal: 'SIGSTOP' | 'SIGCONT'): void;
  stop(): Promise<void>;
}

/** The oldest version with `pg_current_snapshot` and `DROP DATABASE ... WITH (FORCE)`. */
const oldestVersion = 13;

const lockFile = 'data/postmaster.pid';

/** Nothing runs in the background or in parallel, and nothing is synced: the folder is temporary. */
const quietSettings = {
  listen_addresses: '',
  fsync: 'off',
  synchronous_commit: 'off',
  full_page_writes: 'off',
  wal_level: 'minimal',
  max_wal_senders: '0',
  checkpoint_timeout: '1d',
  autovacuum: 'off',
  jit: 'off',
  max_parallel_workers: '0',
  max_parallel_workers_per_gather: '0',
  synchronize_seqscans: 'off',
  shared_buffers: '32MB',
  dynamic_shared_memory_type: 'mmap',
  timezone: 'UTC',
  log_min_messages: 'fatal',
  log_min_error_statement: 'panic',
};

export async function startServer(
  settings: Readonly<Record<string, string>> = {},
): Promise<Server> {
  const binaries = findBinaries();
  if (binaries === undefined)
    throw new UserError(
      process.platform === 'win32'
        ? 'a PostgreSQL node needs Linux or macOS; on Windows, run the command in WSL'
        : `a PostgreSQL node needs the server programs initdb and postgres, version ${oldestVersion} or later; install them (apt install postgresql, or brew install postgresql), or add their folder to the PATH`,
      'real-service-failed',
    );
  const options = Object.entries({ ...quietSettings, ...settings }).flatMap(([name, value]) => [
    '-c',
    `${name}=${value}`,
  ]);
  const [initdb, postgres] = [join(binaries, 'initdb'), join(binaries, 'postgres')];
  const { folder, stop } = await startPrivateServer({
    title: 'PostgreSQL',
    folderPrefix: 'counterpoint-pg-',
    prepare: [initdb, ...'-D data -U postgres -A trust -E UTF8 --locale C --no-sync'.split(' ')],
    command: (folder) => [postgres, '-D', 'data', '-k', folder, '-p', '5432', ...options],
    // Paused backends could not exit. SIGTERM ends a server that does not handle SIGQUIT yet.
    kill: 'pkill -CONT -P "$server"; kill -TERM "$server"; kill -QUIT "$server"',
    isReady: (read) => /^ready/m.test(read(lockFile)),
  });
  const serverPid = Number.parseInt(readFileSync(join(folder, lockFile), 'utf8'), 10);
  return {
    folder,
    socketPath: join(folder, '.s.PGSQL.5432'),
    signal(pid, signal) {
      if (parentOf(pid) !== serverPid)
        throw new Error(`invariant broken: process ${pid} is no backend of the private server`);
      process.kill(pid, signal);
    },
    stop,
  };
}

/** The folder with `initdb` and `postgres`: on the PATH, named by `pg_config`, or the newest of an installer. */
export function findBinaries(): string | undefined {
  if (process.platform === 'win32') return undefined;
  return [
    ...(process.env.PATH ?? '').split(delimiter),
    outputOf('pg_config', '--bindir'),
    ...installedFolders(),
  ].find(
    (folder) =>
      folder.startsWith('/') &&
      existsSync(join(folder, 'initdb')) &&
      Number(/\d+/.exec(outputOf(join(folder, 'postgres'), '--version'))?.[0]) >= oldestVersion,
  );
}

/** Where Debian, Homebrew and Postgres.app keep their versions, none of which is on the PATH by default. */
export function installedFolders(root = '/'): string[] {
  const homebrew = [
    process.env.HOMEBREW_PREFIX,
    'opt/homebrew',
    'usr/local',
    'home/linuxbrew/.linuxbrew',
  ];
  return [
    ...versionsIn(join(root, 'usr/lib/postgresql'), /^\d/),
    ...homebrew.flatMap((prefix) =>
      prefix ? versionsIn(join(root, prefix, 'opt'), /^postgresql(@|$)/) : [],
    ),
    ...versionsIn(join(root, 'Applications/Postgres.app/Contents/Versions'), /^\d/),
  ];
}

function versionsIn(folder: string, pattern: RegExp): string[] {
  try {
    return readdirSync(folder)
      .filter((name) => pattern.test(name))
      .sort((a, b) => b.localeCompare(a, 'en', { numeric: true }))
      .map((name) => join(folder, name, 'bin'));
  } catch {
    return [];
  }
}

function parentOf(pid: number): number {
  if (process.platform !== 'linux') return Number(outputOf('ps', '-o', 'ppid=', '-p', `${pid}`));
  const status = readFileSync(`/proc/${pid}/stat`, 'utf8');
  return Number(status.slice(status.lastIndexOf(')')).split(' ')[2]);
}
