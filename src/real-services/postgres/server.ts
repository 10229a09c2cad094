/**
 * Starts a private PostgreSQL server from the installed binaries, in a temporary folder and with only a Unix socket.
 * The server and its folder go away when this thread ends, however it ends.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { chownSync, existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { UserError } from '../../model/data/errors.ts';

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

/**
 * Runs the server until its own input closes, which also happens if we are killed. Paused backends are continued first,
 * since they could not exit. SIGTERM ends a server that does not handle SIGQUIT yet.
 */
const supervisor = `
  folder=$1; initdb=$2; shift 2
  if "$initdb" -D data -U postgres -A trust -E UTF8 --locale C --no-sync >log 2>&1 </dev/null; then
    "$@" >>log 2>&1 </dev/null & server=$!
  else
    : >failed
  fi
  read -r _
  if [ -n "$server" ]; then
    pkill -CONT -P "$server"; kill -TERM "$server"; kill -QUIT "$server"; wait "$server"
  fi
  rm -rf "$folder"`;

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
  // The path of a Unix socket has at most 103 bytes on macOS.
  const folder = mkdtempSync(join(tmpdir().length < 60 ? tmpdir() : '/tmp', 'counterpoint-pg-'));
  const user = unprivilegedUser();
  if (user !== undefined) chownSync(folder, user.uid, user.gid);
  const options = Object.entries({ ...quietSettings, ...settings }).flatMap(([name, value]) => [
    '-c',
    `${name}=${value}`,
  ]);
  const command = [
    join(binaries, 'postgres'),
    '-D',
    'data',
    '-k',
    folder,
    '-p',
    '5432',
    ...options,
  ];
  const child = spawn(
    'sh',
    ['-c', supervisor, 'sh', folder, join(binaries, 'initdb'), ...command],
    {
      cwd: folder,
      // No PG* variable reaches the server, and Ctrl-C does not reach the supervisor.
      env: { PATH: process.env.PATH, LC_ALL: 'C' },
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
      ...user,
    },
  );
  const exited = new Promise<void>((resolve) => child.on('close', () => resolve()));
  const stop = (): Promise<void> => {
    child.ref();
    child.stdin.destroy();
    return exited;
  };
  const serverPid = await whenReady(folder).catch(async (error) => {
    await stop();
    throw error;
  });
  child.unref();
  (child.stdin as Socket).unref();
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

/** The folder with `initdb` and `postgres`: on the PATH, named by `pg_config`, or Debian's newest. */
export function findBinaries(): string | undefined {
  if (process.platform === 'win32') return undefined;
  const debian = '/usr/lib/postgresql';
  const versions = existsSync(debian) ? readdirSync(debian) : [];
  return [
    ...(process.env.PATH ?? '').split(delimiter),
    outputOf('pg_config', '--bindir'),
    ...versions.sort((a, b) => Number(b) - Number(a)).map((name) => join(debian, name, 'bin')),
  ].find(
    (folder) =>
      folder.startsWith('/') &&
      existsSync(join(folder, 'initdb')) &&
      Number(/\d+/.exec(outputOf(join(folder, 'postgres'), '--version'))?.[0]) >= oldestVersion,
  );
}

const outputOf = (command: string, ...args: string[]): string =>
  spawnSync(command, args, { encoding: 'utf8' }).stdout?.trim() ?? '';

/** PostgreSQL refuses to run as root. */
function unprivilegedUser(): { readonly uid: number; readonly gid: number } | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const id = (flag: string) => Number(execFileSync('id', [flag, 'nobody'], { encoding: 'utf8' }));
  return { uid: id('-u'), gid: id('-g') };
}

/** Waits until the server accepts connections, and returns its process id. */
async function whenReady(folder: string): Promise<number> {
  const read = (name: string): string => readIfPresent(join(folder, name));
  for (let attempt = 0; attempt < 12_000; attempt++) {
    const lockFile = read('data/postmaster.pid');
    if (/^ready/m.test(lockFile)) return Number.parseInt(lockFile, 10);
    if (existsSync(join(folder, 'failed')) || read('log').includes('FATAL')) break;
    await sleep(20);
  }
  const lastLine = read('log').trim().split('\n').at(-1);
  throw new UserError(
    `the private PostgreSQL server did not start: ${lastLine}`,
    'real-service-failed',
  );
}

/** Does not test for the file first: `initdb` creates and deletes the lock file several times. */
function readIfPresent(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '';
    throw error;
  }
}

function parentOf(pid: number): number {
  if (process.platform !== 'linux') return Number(outputOf('ps', '-o', 'ppid=', '-p', `${pid}`));
  const status = readFileSync(`/proc/${pid}/stat`, 'utf8');
  return Number(status.slice(status.lastIndexOf(')')).split(' ')[2]);
}
