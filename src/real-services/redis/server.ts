/** Starts a private Redis or Valkey server from the installed binary, with only a Unix socket. */
import { delimiter, join } from 'node:path';
import { UserError } from '../../model/data/errors.ts';
import { outputOf, startPrivateServer } from '../node/private-server.ts';

export interface Server {
  readonly socketPath: string;
  stop(): Promise<void>;
}

/** The oldest version with `PEXPIRETIME`. */
const oldestVersion = 7;

export async function startServer(
  settings: Readonly<Record<string, string>> = {},
): Promise<Server> {
  const binary = findBinary();
  if (binary === undefined)
    throw new UserError(
      process.platform === 'win32'
        ? 'a Redis node needs Linux or macOS; on Windows, run the command in WSL'
        : `a Redis node needs the program redis-server or valkey-server, version ${oldestVersion} or later; install one (apt install redis-server, or brew install valkey), or add its folder to the PATH`,
      'real-service-failed',
    );
  const socketIn = (folder: string): string => join(folder, 'redis.sock');
  const { folder, stop } = await startPrivateServer({
    title: 'Redis',
    folderPrefix: 'counterpoint-redis-',
    command: (folder) => [
      binary,
      ...Object.entries({ port: '0', unixsocket: socketIn(folder), save: '', ...settings }).flatMap(
        ([name, value]) => [`--${name}`, value],
      ),
    ],
    // A server in an endless script would ignore SIGTERM.
    kill: 'kill -KILL "$server"',
    isReady: (read) => /ready to accept connections/i.test(read('log')),
  });
  return { socketPath: socketIn(folder), stop };
}

/** The first server on the PATH. */
export function findBinary(): string | undefined {
  if (process.platform === 'win32') return undefined;
  return (process.env.PATH ?? '')
    .split(delimiter)
    .filter((folder) => folder.startsWith('/'))
    .flatMap((folder) => [join(folder, 'redis-server'), join(folder, 'valkey-server')])
    .find((path) => Number(/ v=(\d+)/.exec(outputOf(path, '--version'))?.[1]) >= oldestVersion);
}
