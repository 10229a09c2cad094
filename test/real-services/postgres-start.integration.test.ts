/** The start of the private PostgreSQL server, whose files other processes create and delete while it is awaited. */
import { expect, test, vi } from 'vitest';
import { Connection } from '../../src/real-services/postgres/connection.ts';
import { startServer } from '../../src/real-services/postgres/server.ts';
import { hasTool } from '../prerequisites.ts';

const lockFile = vi.hoisted(() => ({ hasVanished: false }));

vi.mock('node:fs', async (original) => {
  const fs = await original<typeof import('node:fs')>();
  const readFileSync = (path: string, encoding: 'utf8'): string => {
    if (lockFile.hasVanished || !`${path}`.endsWith('postmaster.pid') || !fs.existsSync(path))
      return fs.readFileSync(path, encoding);
    lockFile.hasVanished = true;
    return fs.readFileSync(`${path}.deleted`, encoding);
  };
  return { ...fs, readFileSync };
});

test.runIf(hasTool('postgres'))(
  'the server starts although initdb deletes its lock file just before it is read',
  async ({ onTestFinished }) => {
    const server = await startServer();
    onTestFinished(server.stop);
    const connection = await Connection.open(server, 'postgres');
    expect(await connection.column('select 1')).toEqual(['1']);
    await connection.close();
    expect(lockFile.hasVanished).toBe(true);
  },
);
