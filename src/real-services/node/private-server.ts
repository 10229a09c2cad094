/**
 * Runs an installed server program in a temporary folder, in which it has its Unix socket. The server and its folder go
 * away when this thread ends, however it ends.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { chownSync, existsSync, mkdtempSync, readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { UserError } from '../../model/data/errors.ts';

export interface ServerRecipe {
  /** The product, for messages. */
  readonly title: string;
  readonly folderPrefix: string;
  /** A program with its arguments that must succeed first. Like the server, it runs in the folder. */
  readonly prepare?: readonly string[];
  readonly command: (folder: string) => readonly string[];
  /** Shell commands that end the process `$server`. */
  readonly kill: string;
  /** Whether it accepts connections, from the files in its folder. Its output is in `log`. */
  readonly isReady: (read: (name: string) => string) => boolean;
}

export interface PrivateServer {
  readonly folder: string;
  stop(): Promise<void>;
}

const quoted = (words: readonly string[]): string =>
  words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' ');

/** Runs the server until its own input closes, which also happens if we are killed. */
const supervisor = ({ prepare = ['true'], command, kill }: ServerRecipe, folder: string) => `
  if ${quoted(prepare)} >log 2>&1 </dev/null; then
    ${quoted(command(folder))} >>log 2>&1 </dev/null & server=$!
  else
    : >failed
  fi
  read -r _
  if [ -n "$server" ]; then
    ${kill}; wait "$server"
  fi
  rm -rf ${quoted([folder])}`;

export async function startPrivateServer(recipe: ServerRecipe): Promise<PrivateServer> {
  // The path of a Unix socket has at most 103 bytes on macOS.
  const folder = mkdtempSync(join(tmpdir().length < 60 ? tmpdir() : '/tmp', recipe.folderPrefix));
  const user = unprivilegedUser();
  if (user !== undefined) chownSync(folder, user.uid, user.gid);
  const child = spawn('sh', ['-c', supervisor(recipe, folder)], {
    cwd: folder,
    // No variable that configures a server reaches it, and Ctrl-C does not reach the supervisor.
    env: { PATH: process.env.PATH, LC_ALL: 'C' },
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
    ...user,
  });
  const exited = new Promise<void>((resolve) => child.on('close', () => resolve()));
  const stop = (): Promise<void> => {
    child.ref();
    child.stdin.destroy();
    return exited;
  };
  await whenReady(recipe, folder).catch(async (error) => {
    await stop();
    throw error;
  });
  child.unref();
  (child.stdin as Socket).unref();
  return { folder, stop };
}

export const outputOf = (command: string, ...args: string[]): string =>
  spawnSync(command, args, { encoding: 'utf8' }).stdout?.trim() ?? '';

/** PostgreSQL refuses to run as root, and no other server needs to. */
function unprivilegedUser(): { readonly uid: number; readonly gid: number } | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const id = (flag: string) => Number(execFileSync('id', [flag, 'nobody'], { encoding: 'utf8' }));
  return { uid: id('-u'), gid: id('-g') };
}

async function whenReady({ title, isReady }: ServerRecipe, folder: string): Promise<void> {
  const read = (name: string): string => readIfPresent(join(folder, name));
  for (let attempt = 0; attempt < 12_000; attempt++) {
    if (isReady(read)) return;
    if (existsSync(join(folder, 'failed')) || /FATAL|Permission denied/.test(read('log'))) break;
    await sleep(20);
  }
  const lastLine = read('log').trim().split('\n').at(-1);
  throw new UserError(
    `the private ${title} server did not start: ${lastLine}`,
    'real-service-failed',
  );
}

/** Does not test for the file first: `initdb` creates and deletes its lock file several times. */
function readIfPresent(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '';
    throw error;
  }
}
