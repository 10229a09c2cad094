/** Unchanged programs on Prisma 6, whose native engine is substituted, and on Prisma 7. */
import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { type Fault, run, verify } from '../../src/index.ts';
import { client, defineRealServices, postgres, program } from '../../src/real-services/index.ts';
import { hasTool, prismaPackages } from '../prerequisites.ts';
import { prismaShop, prismaTables } from './programs/prisma-shop.ts';
import { projects } from './projects.ts';
import { resultsOf } from './results.ts';
import { explore } from './search/outcomes.ts';

const project = projects();
const DATABASE_URL = 'postgresql://u:p@db/shop';

const connectors: Record<number, string> = {
  6: 'export const connect = () => new PrismaClient();',
  7: `import { PrismaPg } from '@prisma/adapter-pg';
    export const connect = () => new PrismaClient({ adapter: new PrismaPg({ connectionString: process.env.DATABASE_URL }) });`,
};

/** Empty files stand for the native engines, so that nothing is downloaded. */
function generate(version: number) {
  const folder = project({
    ...prismaShop,
    'package.json': '{ "type": "module" }',
    'db.mjs': `export const { PrismaClient } = await import(process.env.CLIENT ?? './js/index.js'); ${connectors[version]}`,
    'empty.so.node': '',
    'schema.prisma': [
      'generator js {\nprovider = "prisma-client-js"\noutput = "js"\n}',
      'generator ts {\nprovider = "prisma-client"\noutput = "ts"\n}',
      `datasource db {\nprovider = "postgresql"\n${version < 7 ? 'url = env("DATABASE_URL")' : ''}\n}`,
      'model item {\nid Int @id\nstock Int\n}',
    ].join('\n'),
  });
  const empty = folder.file('empty.so.node');
  chmodSync(empty, 0o755);
  symlinkSync(prismaPackages(version), folder.file('node_modules'), 'junction');
  execFileSync(process.execPath, ['node_modules/prisma/build/index.js', 'generate'], {
    cwd: folder.path,
    env: {
      ...process.env,
      CHECKPOINT_DISABLE: '1',
      PRISMA_SCHEMA_ENGINE_BINARY: empty,
      PRISMA_QUERY_ENGINE_LIBRARY: empty,
    },
  });
  return folder;
}

describe.runIf(hasTool('postgres') && hasTool('prisma'))('Prisma', () => {
  let folders: Record<6 | 7, ReturnType<typeof project>>;
  beforeAll(() => {
    folders = { 6: generate(6), 7: generate(7) };
  }, 120_000);

  test.each([6, 7] as const)(
    '%i oversells at read committed, and not when serializable',
    (version) => {
      const { url } = folders[version];
      const shop = (LEVEL: string) =>
        defineRealServices({
          name: 'last-item',
          nodes: {
            db: postgres(prismaTables),
            api: program(url('app.mjs'), { env: { DATABASE_URL, LEVEL } }),
            user: client(url('buyer.mjs'), { operations: [{ type: 'buy' }, { type: 'buy' }] }),
          },
          invariants: { 'never oversold': 'select * from item where stock < 0' },
        });
      const { properties, schedules } = verify(shop('ReadCommitted')).result;
      expect(properties[0]).toMatchObject({ name: 'never oversold', verdict: 'violated' });
      expect(schedules?.activity?.substitutions).toEqual(
        version === 6 ? [expect.stringContaining('WebAssembly engine of Prisma 6')] : undefined,
      );
      const fixed = explore(shop('Serializable'), { maxStates: (schedules?.runs ?? 0) + 5 });
      expect(fixed.schedules?.reason).toMatch(/^the budget/);
    },
  );

  function probe(
    type: string,
    query = '',
    { env = {}, faults = [] as Fault[], folder = folders[6] } = {},
  ) {
    const user = client(folder.url('probes.mjs'), {
      env: { DATABASE_URL: `${DATABASE_URL}?${query}`, ...env },
      operations: [{ type }],
    });
    const system = defineRealServices({
      name: 'probe',
      nodes: { db: postgres(prismaTables), user },
    });
    const done = run(system, { seed: 1, trace: true, faults });
    return done.reason ?? resultsOf(done)[0];
  }

  // The codes are those of Prisma's error reference.
  test.each([
    ['stock', 'sslmode=require&pgbouncer=true', [1, 1]],
    ['stock', 'schema=other', [7, 7]],
    [
      'queue',
      'connection_limit=1&pool_timeout=3',
      [[1, 2, 3, 4], { modelName: 'item', connection_limit: 1, timeout: 3 }],
    ],
    // These three follow `params_to_types` and `postgres/error.rs` in Prisma's crate quaint.
    [
      'types',
      '',
      'bigint,bigint,numeric,text,boolean,timestamptz,bytea,jsonb,bigint[],text[],timestamptz[]',
    ],
    ['raw', '', [{ s: 5, n: 1.5, u: null, e: false }, '42883']],
    ['target', '', ['shelfId', 'abs(stock)']],
    ['override', '', 7],
    ['starve', '', ['ok', 0]],
    ['starve', 'connection_limit=1&pool_timeout=3', ['KnownRequestError P2024', 3]],
    [
      'errors',
      'connection_limit=1',
      ['KnownRequestError P2002', 'KnownRequestError P2028', 'no commit', 1],
    ],
    [
      'stock',
      'socket_timeout=3',
      expect.stringContaining('not simulated: the option socket_timeout=3'),
    ],
  ])('6: %s with ?%s', (type, query, expected) => {
    expect(probe(type, query)).toEqual(expected);
  });

  test('6 reports an outage with its own codes, and recovers', () => {
    const faults: Fault[] = [{ fault: 'kill', node: 'db', atMs: 1000, forMs: 3000 }];
    expect(probe('outage', 'connection_limit=1', { faults })).toEqual([
      'KnownRequestError P1017',
      'KnownRequestError P1001',
      'InitializationError P1001',
      'PrismaClientInitializationError',
      'ok',
      'KnownRequestError P1001',
      1,
    ]);
  });

  test('6 runs a client that is generated as an ES module in TypeScript', () => {
    expect(probe('stock', '', { env: { CLIENT: './ts/client.ts' } })).toEqual([1, 1]);
  });

  test('6 names the command that installs a missing adapter', () => {
    const folder = project(prismaShop);
    for (const name of ['js', 'db.mjs'])
      cpSync(folders[6].file(name), folder.file(name), { recursive: true });
    mkdirSync(folder.file('node_modules/@prisma'), { recursive: true });
    symlinkSync(
      `${prismaPackages(6)}/@prisma/client`,
      folder.file('node_modules/@prisma/client'),
      'junction',
    );
    expect(() => probe('stock', '', { folder })).toThrow(
      'npm install --save-dev @prisma/adapter-pg@6.19.0 pg',
    );
  });
});
