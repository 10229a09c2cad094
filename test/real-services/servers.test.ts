/** The PostgreSQL and Redis nodes start and keep data. The integration tier compares them with plain servers. */
import { expect, test } from 'vitest';
import { run } from '../../src/index.ts';
import { client, defineRealServices, postgres, program } from '../../src/real-services/index.ts';
import { Keyspace } from '../../src/real-services/redis/keyspace.ts';
import { Lockstep } from '../../src/real-services/redis/lockstep.ts';
import { hasTool } from '../prerequisites.ts';
import { programFile } from './programs/checkout-system.ts';
import { playInLockstep, stepsOf } from './redis/players.ts';
import { resultsOf } from './results.ts';

test.runIf(hasTool('postgres'))('a session reads what another has written to PostgreSQL', () => {
  const input = ['a insert into t values (6 * 7)', 'b select v from t'];
  const system = defineRealServices({
    name: 'sessions',
    nodes: {
      db: postgres('create table t (v int)'),
      app: client(new URL('./programs/sessions.ts', import.meta.url), {
        operations: [{ type: 'simulate', input }],
      }),
    },
  });
  expect(JSON.stringify(resultsOf(run(system, { seed: 1, trace: true })))).toMatch(/\b42\b/);
});

test.runIf(hasTool('postgres'))('a run starts with the rows of the set-up programs', () => {
  const migrate = programFile('migrate');
  const system = defineRealServices({
    name: 'seeded',
    nodes: { db: postgres(), user: client(migrate, { operations: [{ type: 'add' }] }) },
    setUp: ['create', 'seed'].map((command) => program(migrate, { args: [command] })),
  });
  expect(resultsOf(run(system, { seed: 1, trace: true }))).toMatchObject([{ id: 2 }]);
});

test.runIf(hasTool('redis'))(
  'a key of Redis expires in virtual time',
  async ({ onTestFinished }) => {
    const keyspace = await Keyspace.create();
    onTestFinished(() => keyspace.server.stop());
    const steps = stepsOf('a: set k 1 ex 60 | b: get k | 61000 | b: get k');
    const { received } = await playInLockstep(new Lockstep(keyspace), steps);
    expect(received.b?.map(({ value }) => value)).toEqual(['1', null]);
  },
);
