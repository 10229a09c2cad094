/** A BullMQ worker sends mails. Unless it is idempotent, a job that has stalled sends its mail again. */
import { client, defineRealServices, program, redis } from 'counterpoint/real-services';

export const system = defineRealServices({
  name: 'mail',
  parameters: { idempotent: false },
  nodes: ({ idempotent }) => ({
    queue: redis({ persistence: 'always' }),
    mailer: program(new URL('./mailer.mjs', import.meta.url), { env: { IDEMPOTENT: idempotent } }),
    sender: client(new URL('./sender.mjs', import.meta.url), {
      operations: ['ann', 'bob'].map((input) => ({ type: 'enqueue', input })),
    }),
  }),
  invariants: {
    'each mail is sent once': {
      keys: 'sent',
      holds: (_, { keys: { sent = [] } }) => new Set(sent).size === sent.length,
    },
  },
  endConditions: {
    'no job waits': { keys: 'bull:mail:wait' },
    'no job is active': { keys: 'bull:mail:active' },
  },
  // A lock lasts 30 s, and the worker looks for stalled jobs every 30 s.
  settleWithinMs: 120_000,
});
