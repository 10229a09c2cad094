/** The figures of a crash are those of the protocol, and not of the moment, the pace or the length of the trials. */
import { expect, test } from 'vitest';
import { type AnyEventObject, assign, createMachine, emit, enqueueActions, setup } from 'xstate';
import { defineProcess, defineSystem, mark, replicate, send, write } from '../../src/index.ts';
import { hasValue } from '../../src/studies/benchmark/figure.ts';
import { deep } from '../sizes.ts';
import { numberOf, rowOf, said, west } from './comparisons.ts';
import { stateless } from './stateless.ts';

const replica = createMachine({
  types: {} as { events: AnyEventObject },
  on: {
    STORE: {
      actions: [
        emit(write('x', 'forced')),
        emit(({ event }) => send('c', { type: 'ACK', id: event.id })),
      ],
    },
  },
});

test.each([1, 2, 3, 4, 5])(
  'a single write to %d of five servers survives the crash of the others',
  (quorum) => {
    const { figures } = rowOf('a', stateless({ servers: 5, quorum, isOnce: true }), { nodes: 5 });
    expect(numberOf(figures.survivedCrashes)).toBe(5 - quorum);
    expect(numberOf(figures.crashSettledMs) < 10).toBe(quorum < 5);
    expect(JSON.stringify(figures.partitionSettledMs).includes('majority')).toBe(
      quorum > 1 && quorum < 5,
    );
  },
);

test.each([1, 2, 3])(
  'with the seed %d, a single request that asks the next server settles after its timeout',
  (seed) => {
    const { figures } = rowOf('a', stateless({ timeoutMs: 1000, isOnce: true }), {}, { seed });
    expect(Math.abs(numberOf(figures.crashSettledMs) - 1000)).toBeLessThan(10);
    expect(numberOf(figures.survivedCrashes)).toBe(2);
  },
);

test.each([
  { failsFast: false, idleTimerMs: 10_000 },
  { failsFast: true, idleTimerMs: 1000 },
  { failsFast: true, idleTimerMs: 10_000 },
])('with %j, the outage is the timeout of the client', (options) => {
  const { crashOutageMs } = rowOf('a', stateless({ timeoutMs: 100, ...options })).figures;
  expect(Math.abs(numberOf(crashOutageMs) - 103)).toBeLessThan(6);
});

test.each([10, 30, 100])('a server stops for good when its lease of %d ticks ends', (ticks) => {
  const holder = createMachine({
    types: {} as { context: { left: number } },
    context: { left: ticks },
    initial: 'up',
    states: {
      up: {
        entry: emit(send('s1', { type: 'RENEW' })),
        after: {
          100: {
            target: 'up',
            reenter: true,
            actions: assign(({ context }) => ({ left: context.left - 1 })),
          },
        },
      },
    },
    on: {
      GRANT: { actions: assign({ left: ticks }) },
      PUT: { guard: ({ context }) => context.left > 0, actions: emit(mark('returned')) },
    },
  });
  const witness = createMachine({
    on: { RENEW: { actions: emit(send(['s2', 's3'], { type: 'GRANT' })) } },
  });
  const system = defineSystem({
    name: 'leased',
    benchmark: { timeoutMs: 1000, sites: () => [['s1'], ['s2'], ['s3']] },
    nodes: () =>
      replicate('s', 3, (id) =>
        id === 's1'
          ? defineProcess({ machine: witness })
          : defineProcess({ machine: holder, operations: [{ type: 'PUT' }] }),
      ),
  });
  const { crashOutageMs, survivedCrashes } = rowOf('a', system).figures;
  expect(crashOutageMs).toMatchObject({ reason: expect.stringContaining('no service') });
  expect(numberOf(survivedCrashes)).toBe(0);
});

deep.test.each([1, 2, 3, 4])(
  'with the seed %d, jitter and an unused retry decide no outage',
  (seed) => {
    const rows = [{}, { timeoutMs: 1000 }].map((retry) =>
      rowOf(
        'a',
        stateless({ quorum: 2, ...retry }),
        { p50Ms: 1, p99Ms: 10 },
        { seed, quick: false },
      ),
    );
    expect(said('Outage', ...rows)).toMatch(/^No clear difference/);
    for (const { figures } of rows) expect(numberOf(figures.crashOutageMs)).toBeLessThan(25);
  },
);

test('a single request that gives up, or retries slowly, has figures that say so', () => {
  const failing = rowOf(
    'a',
    stateless({ quorum: 3, timeoutMs: 1000, failsFast: true, isOnce: true }),
  );
  expect(failing.figures.survivedCrashes.note).toMatch(/abort/);
  const { crashSettledMs } = rowOf('a', stateless({ timeoutMs: 30_000, isOnce: true })).figures;
  expect(crashSettledMs).toMatchObject({
    reason: expect.stringMatching(/^blocks for 12,000\sms or more/),
  });
});

test('the interval of an outage that only the next request ends reaches down to the latency', () => {
  const machine = createMachine({
    types: {} as { context: { at: number }; events: AnyEventObject },
    context: { at: 0 },
    on: {
      PUT: {
        actions: [
          assign(({ context }) => ({ at: (context.at % 3) + 1 })),
          emit(({ context, event }) => send(`s${context.at}`, { type: 'STORE', id: event.call })),
        ],
      },
      ACK: { actions: emit(({ event }) => mark('returned', { call: event.id })) },
    },
  });
  const nodes = () => ({
    ...replicate('s', 3, () => defineProcess({ machine: replica })),
    c: defineProcess({ machine, operations: [{ type: 'PUT', call: 'a' }] }),
  });
  const { figures, caveats } = rowOf('a', defineSystem({ name: 'balancer', nodes }));
  expect(hasValue(figures.crashOutageMs) && figures.crashOutageMs.low).toBeLessThan(5);
  // A third of its requests are lost for good.
  expect(caveats.map(({ kind }) => kind)).toContain('intermittentCrash');
});

deep.test.each([
  [{ strikes: 10 }, 1003],
  [{ strikes: 20 }, 2003],
  [{ strikes: 100 }, 10_003],
  [{ sleepMs: 2000 }, 2103],
  [{ sleepMs: 2000, refuses: true }, 2103],
])('a client with %j is served after %d ms, and survives two crashes', (options, ms) => {
  const system = {
    ...stateless({ timeoutMs: 100, failsFast: true, ...options }),
    benchmark: { timeoutMs: 1000 },
  };
  const { crashOutageMs: outage, survivedCrashes } = rowOf('a', system).figures;
  for (const bound of hasValue(outage) ? [outage.low, outage.high] : [0])
    expect(Math.abs(bound / ms - 1)).toBeLessThan(0.05);
  expect(numberOf(survivedCrashes)).toBe(2);
});

test('a single request that counts its retries gets time for each crash', () => {
  const system = stateless({ servers: 5, timeoutMs: 1000, strikes: 5, isOnce: true });
  expect(numberOf(rowOf('a', system, { nodes: 5 }).figures.survivedCrashes)).toBe(4);
});

test('an outage that was cut off does not lose to a longer one', () => {
  const rows = [{ timeoutMs: 15_000 }, { timeoutMs: 10_000, strikes: 3 }].map((retry) =>
    rowOf('a', stateless(retry)),
  );
  expect(said('Outage', ...rows)).toMatch(/not ranked.*end before 30/);
});

test('no outage has a winner by a short client timer, or against a copy that is not measured', () => {
  const distant = [200, 600].map((timeoutMs) =>
    rowOf('a', stateless({ timeoutMs }), { regions: west }),
  );
  expect(said('Outage', ...distant)).toMatch(/not ranked.*timers/);
  const system = stateless({ timeoutMs: 1000, isOnce: true });
  const { settled: _, blocked: __, ...bare } = system;
  expect(said('Outage', rowOf('a', system), rowOf('b', bare))).toMatch(
    /not ranked.*no figure for b/,
  );
});

test('a system is not settled while a message in flight will give it new work', () => {
  const holder = createMachine({
    initial: 'free',
    states: {
      free: { on: { RESERVE: { target: 'waiting', actions: emit(send('c', { type: 'OK' })) } } },
      waiting: { after: { 5000: 'free' }, on: { CONFIRM: 'free' } },
    },
  });
  const machine = createMachine({
    initial: 'idle',
    states: {
      idle: { on: { PUT: { target: 'waiting', actions: emit(send('s3', { type: 'RESERVE' })) } } },
      waiting: {
        after: { 300: { target: 'done', actions: emit(mark('failed')) } },
        on: {
          OK: {
            target: 'done',
            actions: [emit(send('s3', { type: 'CONFIRM' })), emit(mark('returned'))],
          },
        },
      },
      done: {},
    },
  });
  const system = defineSystem({
    name: 'holding',
    benchmark: { sites: () => [['s1'], ['s2'], ['s3']] },
    nodes: () => ({
      ...replicate('s', 3, () => defineProcess({ machine: holder })),
      c: defineProcess({ machine, operations: [{ type: 'PUT' }] }),
    }),
    settled: ({ all }) => all.every((one) => !one.in('waiting')),
  });
  const { crashSettledMs } = rowOf('a', system, { p50Ms: 20, p99Ms: 20 }).figures;
  // The client's crash strands the holder in two of three hops, and RESERVE is in flight in the first.
  expect(numberOf(crashSettledMs)).toBeGreaterThan(4900);
});

test('a primary whose window fills after a crash does not survive it', () => {
  const backup = createMachine({ on: { COPY: { actions: emit(send('s3', { type: 'ACK' })) } } });
  const primary = createMachine({
    types: {} as { context: { open: number } },
    context: { open: 0 },
    on: {
      PUT: {
        guard: ({ context }) => context.open < 8,
        actions: [
          assign(({ context }) => ({ open: context.open + 2 })),
          emit(send(['s1', 's2'], { type: 'COPY' })),
          emit(mark('returned')),
        ],
      },
      ACK: { actions: assign(({ context }) => ({ open: context.open - 1 })) },
    },
  });
  const system = defineSystem({
    name: 'window',
    benchmark: { sites: () => [['s1'], ['s2'], ['s3']] },
    nodes: () =>
      replicate('s', 3, (id) =>
        id === 's3'
          ? defineProcess({ machine: primary, operations: [{ type: 'PUT' }] })
          : defineProcess({ machine: backup }),
      ),
  });
  expect(numberOf(rowOf('a', system).figures.survivedCrashes)).toBe(0);
});

test('a wide interval neither wins nor ties two outages that differ', () => {
  const row = rowOf('a', stateless({ quorum: 2 }));
  const rows = [
    [100, 100],
    [1000, 1000],
    [1500, 0],
  ].map(([value = 0, low = 0]) => ({
    ...row,
    figures: { ...row.figures, crashOutageMs: { value, low, high: value } },
  }));
  expect(said('Outage', ...rows)).toMatch(/not ranked.*too uncertain/);
});

/** A concurrent client that turns to the next server after so many timeouts of 500 ms, and then fails the call or sends it again. */
function gateway(strikes: number, retries: boolean) {
  const machine = setup({
    types: {} as { context: { late: number; open: string[] }; events: AnyEventObject },
    actions: {
      ask: enqueueActions(({ context, event, enqueue }) => {
        const [id, at] = [event.call ?? event.id, Math.floor(context.late / strikes)];
        enqueue.emit(send(`s${(at % 3) + 1}`, { type: 'STORE', id }));
        enqueue.raise({ type: 'LATE', id, at }, { delay: 500 });
      }),
      open: assign(({ context, event }) => ({ open: [...context.open, event.call] })),
      close: assign(({ context, event }) => ({
        open: context.open.filter((id) => id !== event.id),
      })),
      count: assign(({ context: { late }, event }) => ({
        late: late + Number(event.at === Math.floor(late / strikes)),
      })),
      accept: emit(({ event }) => mark('returned', { call: event.id })),
      refuse: emit(({ event }) => mark('failed', { call: event.id })),
    },
    guards: { isOpen: ({ context, event }) => context.open.includes(event.id) },
  }).createMachine({
    context: { late: 0, open: [] },
    on: {
      PUT: { actions: ['open', 'ask'] },
      ACK: { guard: 'isOpen', actions: ['close', 'accept'] },
      LATE: { guard: 'isOpen', actions: retries ? ['count', 'ask'] : ['count', 'close', 'refuse'] },
    },
  });
  const nodes = () => ({
    ...replicate('s', 3, () => defineProcess({ machine: replica })),
    c: defineProcess({ machine, operations: [{ type: 'PUT', call: 'a' }] }),
  });
  return defineSystem({ name: 'gateway', nodes });
}

deep.test.each(
  [1, 5].flatMap((strikes) =>
    [false, true].flatMap((retries) => [
      { strikes, retries, set: { p50Ms: 5, p99Ms: 25 } },
      { strikes, retries, set: { regions: west } },
    ]),
  ),
)('the outage of a concurrent client is near its timeout, with %j', ({ strikes, retries, set }) => {
  const { crashOutageMs: outage } = rowOf('a', gateway(strikes, retries), set).figures;
  expect(hasValue(outage) && outage.low).toBeGreaterThan(450);
  expect(numberOf(outage)).toBeLessThan(750);
});

test('a concurrent client that counts twenty timeouts is served across regions', () => {
  const { figures } = rowOf('a', gateway(20, false), { regions: west });
  expect(numberOf(figures.crashOutageMs)).toBeLessThan(1500);
  expect(numberOf(figures.survivedCrashes)).toBe(2);
});

const hasty = (name: string, options: Parameters<typeof stateless>[0]) =>
  rowOf(name, {
    ...stateless({ timeoutMs: 20, failsFast: true, ...options }),
    benchmark: { timeoutMs: 1000 },
  });

deep.test(
  'a breaker that only close requests trip has both outages, and neither wins nor loses between them',
  () => {
    const row = hasty('breaker', { strikes: 3, burst: { of: 'errors', count: 3, sleepMs: 5000 } });
    expect(Math.abs(numberOf(row.figures.crashOutageMs) - 5063)).toBeLessThan(20);
    expect(Math.abs((row.sparseOutageMs ?? 0) - 603)).toBeLessThan(5);
    expect(said('Outage', row, hasty('slow', { strikes: 50 }))).toMatch(
      /not ranked.*rate of requests/,
    );
    expect(said('Outage', row, hasty('quick', {}))).not.toMatch(/rate of requests/);
  },
);

test.each([500, 5000])(
  'a rate limiter that sleeps for %d ms is in no outage and no idle cost',
  (sleepMs) => {
    const { figures } = hasty('a', {
      strikes: 5,
      refuses: true,
      burst: { of: 'requests', count: 10, sleepMs },
    });
    const { crashOutageMs: outage } = figures;
    expect(hasValue(outage) && outage.low).toBeLessThan(110);
    expect(numberOf(figures.fsyncs)).toBe(1);
  },
);

test('a model that takes only 36 requests keeps its outage and its crashes survived', () => {
  const { figures } = rowOf('a', stateless({ servers: 5, quorum: 3, maxRequests: 36 }), {
    nodes: 5,
  });
  expect(numberOf(figures.crashOutageMs)).toBeLessThan(20);
  expect(numberOf(figures.survivedCrashes)).toBe(2);
});
