/** Whether an order of a design costs as much in a long run as in a short one, and what it costs in SimPy. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { run } from '../../src/index.ts';
import type { AnySystem } from '../../src/model/system/system.ts';
import { collections, oneEntry, ordersAt, saga, shipping, twoCalls } from './load-designs.ts';

const designs = {
  constant: ['a state that does not grow', twoCalls({}), 50],
  keys: ['an idempotency key for each call', twoCalls({ idempotent: true }), 50],
  table: ['a row for each order', twoCalls({ table: true }), 50],
  waiting: ['orders that all wait at once', twoCalls({ waitMs: 600_000 }), 50],
  saga: ['the saga of the tutorial', saga, 50],
  shipping: ['a database and a queue', shipping, 20],
} as const;

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** Runs the orders. The result gives the CPU seconds between the ends of two, where 0 is the start; both are multiples of 20. */
function timed(system: AnySystem, orders: number, perSecond: number, restMs = 10_000) {
  const ends = [cpuSeconds()];
  let ended = 0;
  const { verdict } = run(system, {
    seed: 1,
    horizonMs: (2000 * orders) / perSecond + restMs,
    workload: ordersAt(perSecond, orders),
    listener: {
      effect(effect) {
        if (effect.type === 'mark' && effect.name === 'flow-ended' && ++ended % 20 === 0)
          ends.push(cpuSeconds());
      },
    },
  });
  if (verdict !== 'holds' || ended !== orders)
    throw new Error(`the run of ${orders} orders is ${verdict}, and ${ended} have ended`);
  return (from: number, to: number) => (ends[to / 20] as number) - (ends[from / 20] as number);
}

const rounded = (value: number) => Math.round(value).toLocaleString('en');

const againstAim = (ratio: number, aim: number) =>
  `${ratio.toFixed(2)}, aim ${aim} or less: ${ratio <= aim ? 'reached' : 'NOT reached'}`;

/** `npm run bench -- orders [NAME...]`. The first thousand warm up the JIT compiler, so growth is taken from the second. */
export function orderCost(...names: string[]): void {
  const peer = simPyRate();
  console.log(
    `SimPy, two calls with idempotency keys: ${peer ? `${rounded(peer)} orders per CPU second` : 'no data; install SimPy for python3, or set PYTHON'}`,
  );
  for (const [name, [label, system, perSecond]] of Object.entries(designs)) {
    if (names.length > 0 && !names.includes(name)) continue;
    const seconds = timed(system, 10_000, perSecond, name === 'waiting' ? 700_000 : undefined);
    const rate = 10_000 / seconds(0, 10_000);
    const megabytes = rounded(process.resourceUsage().maxRSS / 1024);
    console.log(`${label}: ${rounded(rate)} orders per CPU second, peak of ${megabytes} MB so far`);
    if (name !== 'waiting')
      console.log(
        `  the eighth thousand against the second: ${againstAim(seconds(7000, 8000) / seconds(1000, 2000), 1.5)}`,
      );
    if (name === 'keys' && peer)
      console.log(`  against the time of SimPy: ${againstAim(peer / rate, 5)}`);
  }
}

function simPyRate(): number | undefined {
  const script = fileURLToPath(new URL('two-calls.py', import.meta.url));
  const { status, stdout } = spawnSync(process.env.PYTHON ?? 'python3', [script, '10000']);
  return status === 0 ? 10_000 / Number(stdout) : undefined;
}

/** `npm run bench -- entries [NAME...]`. The purity checks, which read all data, fall mostly on the first 512 orders. */
export function entryCost(...names: string[]): void {
  for (const kind of collections) {
    if (names.length > 0 && !names.includes(kind)) continue;
    const costs = (size: number) => {
      const system = oneEntry(kind, size);
      const seconds = timed(system, 1000, 20);
      let late = seconds(600, 1000);
      // A backlog stays small only in short runs.
      if (kind === 'backlog' && size === 20)
        late = Array.from({ length: 20 }, () => timed(system, 40, 20)(20, 40)).reduce(
          (a, b) => a + b,
        );
      return { late, all: seconds(0, 1000) };
    };
    const [, many, few] = [costs(20), costs(10_000), costs(20)];
    console.log(
      `a ${kind} of 10,000 entries against 20, orders 601 to 1,000: ${againstAim(many.late / few.late, 2.5)}`,
    );
    console.log(
      `  all 1,000 orders, with the start of the run: ${(many.all / few.all).toFixed(2)}`,
    );
  }
}
