import { client, defineRealServices, postgres, program } from 'counterpoint/real-services';

const file = (path: string) => new URL(path, import.meta.url);
const env = { DATABASE_URL: 'postgres://db/wallet' };

export const system = defineRealServices({
  name: 'wallet',
  setUp: [program(file('./migrate.ts'), { env })],
  nodes: {
    db: postgres(),
    wallet: program(file('./server.ts'), { env, restartAfterMs: 1000 }),
    user: client(file('./user.ts'), {
      prepare: { type: 'logIn', input: 'demo' },
      operations: [
        { type: 'withdraw', input: 70 },
        { type: 'withdraw', input: 70 },
      ],
    }),
  },
  invariants: {
    'never overdrawn': 'select name, balance from account where balance < 0',
    'an accepted payout is stored': {
      sql: 'select id from payout',
      holds: (rows, { results }) =>
        rows.length >= results.filter(({ output }) => output === 201).length,
    },
  },
});
