/** Whether an order of a design costs as much in a long run as in a short one. */
import { database, defineDesign, service, workflow } from '../../src/designs/index.ts';
import { run } from '../../src/index.ts';

/** Each order makes two calls: to a counter, or to a table in which it inserts a row and updates it. */
const shop = defineDesign({
  name: 'load',
  parameters: { idempotent: false, table: false },
  services: ({ idempotent }) => ({
    db: database<{ orders: { id: number; status: string } }>({ orders: { unique: ['id'] } }),
    tally: service({
      state: { count: 0 },
      operations: { add: (state) => ++state.count },
      idempotent,
    }),
  }),
  processes: ({ db, tally }, { table }) => ({
    order: workflow(
      (number) => number,
      function* (id) {
        yield* table ? db.insert('orders', { id, status: 'new' }) : tally.add();
        yield* table ? db.update('orders', { id }, { status: 'paid' }) : tally.add();
      },
    ),
  }),
  properties: ({ invariant, endsWithin }) => [
    invariant('never negative', ({ tally }) => tally.count >= 0),
    endsWithin('every order ends in time', 'order', 30_000),
  ],
});

const designs = {
  constant: ['a state that does not grow', {}],
  keys: ['an idempotency key for each call', { idempotent: true }],
  table: ['a row for each order', { table: true }],
} as const;

let nextSeed = 1;

/** The CPU seconds of one run with 50 orders a second. */
function secondsFor(orders: number, parameters: { idempotent?: boolean; table?: boolean }): number {
  const before = process.cpuUsage();
  const { verdict, metrics } = run(shop, {
    seed: nextSeed++,
    parameters,
    horizonMs: orders * 40 + 10_000,
    workload: [
      {
        loop: 'open',
        arrivals: { kind: 'poisson', perSecond: 50 },
        mix: [{ operation: { type: 'REQUEST', service: 'order' } }],
        fields: { call: { kind: 'serial' } },
        operations: orders,
      },
    ],
  });
  const { user, system } = process.cpuUsage(before);
  if (verdict !== 'holds' || metrics.marks['flow-completed'] !== orders)
    throw new Error(`the run of ${orders} orders did not complete them all`);
  return (user + system) / 1e6;
}

/**
 * `npm run bench -- orders [constant|keys|table...]`. A first run warms up the JIT compiler. A short run comes before
 * and after the long one, so that a change of the machine's load affects both sizes.
 */
export function orderCost(...names: string[]): void {
  for (const [name, [label, parameters]] of Object.entries(designs)) {
    if (names.length > 0 && !names.includes(name)) continue;
    const [, first = 0, many = 0, second = 0] = [1000, 1000, 10_000, 1000].map((orders) =>
      secondsFor(orders, parameters),
    );
    const few = (first + second) / 2;
    const rate = (orders: number, seconds: number) =>
      Math.round(orders / seconds).toLocaleString('en');
    console.log(
      `a design with ${label}: ${rate(10_000, many)} orders per CPU second with 10,000, and ${rate(1000, few)} with 1,000`,
    );
    const ratio = many / few;
    const aim = `, aim 12 or less: ${ratio <= 12 ? 'reached' : 'NOT reached'}`;
    console.log(`  10,000 cost ${ratio.toFixed(1)} times as much${name === 'constant' ? aim : ''}`);
  }
}
