/** Two clients add to a counter under a Redis lock. Unless it is fenced, one that has lost the lock overwrites the other. */
import { client, defineRealServices, redis } from 'counterpoint/real-services';

const adder = (FENCED) =>
  client(new URL('./counter.mjs', import.meta.url), {
    env: { FENCED, LOCK_MS: 5000 },
    operations: [{ type: 'add' }, { type: 'add' }],
  });

export const system = defineRealServices({
  name: 'counter',
  parameters: { fenced: false },
  nodes: ({ fenced }) => ({
    cache: redis({ persistence: 'always' }),
    left: adder(fenced),
    right: adder(fenced),
  }),
  invariants: {
    'no addition is lost': {
      keys: 'count',
      holds: (_, { keys, results }) =>
        Number(keys.count ?? 0) >= results.filter(({ error }) => error === undefined).length,
    },
  },
  endConditions: { 'the lock is free': { keys: 'lock' } },
});
