// A checkout is submitted twice with one idempotency key, whose response is stored at the end.
// `--set fixed=false`: both requests miss it, and both charge. The fix passes the key to the provider.
import { constant } from 'counterpoint';
import {
  cache,
  database,
  defineDesign,
  handler,
  job,
  service,
  withPolicies,
} from 'counterpoint/designs';
import { retry, timeout } from 'counterpoint/patterns';

const provider = service({
  state: { charges: 0 },
  operations: {
    charge: (state) => ++state.charges,
    chargeWithKey: (state, _key: string) => ++state.charges,
  },
  idempotent: { chargeWithKey: (key) => key },
});

export const system = defineDesign({
  name: 'double-submit',
  parameters: { fixed: true },
  services: {
    provider,
    responses: cache<number>(),
    db: database<{ orders: { payment: number } }>({ orders: {} }),
  },
  processes({ provider, responses, db }, { fixed }) {
    const checkout = handler(
      function* (key: string) {
        const known = yield* responses.get(key);
        if (known !== undefined) return known;
        const payment = yield* fixed ? provider.chargeWithKey(key) : provider.charge();
        yield* db.insert('orders', { payment });
        yield* responses.set({ key, value: payment });
        return payment;
      },
      { concurrency: 2 },
    );
    const submit = withPolicies(checkout, [
      retry({ attempts: 2 }),
      timeout({ after: constant(30_000) }),
    ]);
    const click = job(() => submit('cart'), { restarts: false });
    return { checkout, click1: click, click2: click };
  },
  properties: ({ invariant }) => [
    invariant('charged at most once', ({ provider }) => provider.charges <= 1),
    invariant('a confirmed checkout has an order', ({ click1, click2, db }) =>
      [click1, click2].every(({ status }) => status !== 'completed' || db.orders.length > 0),
    ),
  ],
});
