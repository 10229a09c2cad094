// Two services call each other, and each has one thread. With `--set queues=true` a request waits for a thread, so each
// thread can wait for the other forever. The fix rejects a request if no thread is free.
import { constant } from 'counterpoint';
import { defineDesign, handler, job, type Steps } from 'counterpoint/designs';

export const system = defineDesign({
  name: 'nested-calls',
  parameters: { queues: false, threads: 1 },
  services: {},
  processes(_, { queues, threads }) {
    const pool = { concurrency: threads, queue: queues ? null : 0, time: constant(20) };
    const users = handler(function* (query: 'row' | 'with-orders'): Steps<string> {
      return query === 'row' ? 'a user' : yield* orders('row');
    }, pool);
    const orders = handler(function* (query: 'row' | 'with-user'): Steps<string> {
      return query === 'row' ? 'an order' : yield* users('row');
    }, pool);
    return {
      users,
      orders,
      profile: job(() => users('with-orders')),
      invoice: job(() => orders('with-user')),
    };
  },
  scope: { timeouts: 1 },
  properties: ({ leadsTo, reachable }) => [
    leadsTo(
      'every thread is freed',
      ({ users, orders }) => users.running + orders.running > 0,
      ({ users, orders }) => users.running + orders.running === 0,
    ),
    reachable('both pages load', ({ profile, invoice }) =>
      [profile, invoice].every(({ status }) => status === 'completed'),
    ),
  ],
});
