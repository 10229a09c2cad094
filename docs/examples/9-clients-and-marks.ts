/**
 * 9. Clients and marks: a register whose clients retry after a timeout. It shows operations, a history, an
 * observer, and `settled` and `blocked`.
 *
 *     node --conditions=counterpoint-source --import tsx docs/examples/9-clients-and-marks.ts
 *     npx counterpoint check docs/examples/9-clients-and-marks.ts
 *     npx counterpoint fuzz docs/examples/9-clients-and-marks.ts --runs 20
 */
import { fileURLToPath } from 'node:url';
import type { Effect, Received } from 'counterpoint';
import {
  check,
  constant,
  defineProcess,
  defineSystem,
  integer,
  linearizable,
  mark,
  register,
  replicate,
  run,
  send,
  swarm,
  variant,
  write,
} from 'counterpoint';
import { assertEvent, assign, emit, setup } from 'xstate';

/** A client operation. The history records its type and value. */
type Operation = { type: 'WRITE'; value: number } | { type: 'READ' };
type Message =
  | { type: 'REQUEST'; serial: number; operation: Operation }
  | { type: 'ANSWER'; serial: number; result: number | null };

const client = setup({
  types: {
    context: {} as { serial: number; operation: Operation },
    input: {} as { serial: number },
    events: {} as Received<Message> | Operation,
    emitted: {} as Effect<Message, number>,
  },
  guards: {
    isMine: ({ context, event }) => {
      assertEvent(event, 'ANSWER');
      return event.serial === context.serial;
    },
  },
  actions: {
    take: assign(({ context, event }) => {
      assertEvent(event, ['WRITE', 'READ']);
      return { serial: context.serial + 1, operation: event };
    }),
    forceSerial: emit(({ context }) => write(context.serial, 'forced')),
    ask: emit(({ context }) => send('server', { type: 'REQUEST', ...context })),
    // The mark `invoked` is emitted automatically when an operation starts.
    markReturned: emit(({ event }) => {
      assertEvent(event, 'ANSWER');
      return mark('returned', { result: event.result });
    }),
  },
  delays: { patience: 100 },
}).createMachine({
  id: 'client',
  context: ({ input }) => ({ ...input, operation: { type: 'READ' } }),
  initial: 'idle',
  states: {
    idle: {
      on: {
        WRITE: { target: 'asking', actions: ['take', 'forceSerial'] },
        READ: { target: 'asking', actions: ['take', 'forceSerial'] },
      },
    },
    asking: {
      entry: 'ask',
      on: { ANSWER: { guard: 'isMine', target: 'idle', actions: 'markReturned' } },
      after: { patience: { target: 'asking', reenter: true } },
    },
  },
});

/** The server's durable state: the value, and the last response to each client. */
interface Kept {
  value: number | null;
  answered: Record<string, { serial: number; result: number | null }>;
}

const server = setup({
  types: {
    context: {} as Kept,
    input: {} as Kept,
    events: {} as Received<Extract<Message, { type: 'REQUEST' }>>,
    emitted: {} as Effect<Message, Kept>,
  },
  guards: {
    isNew: ({ context, event }) => event.serial > (context.answered[event.from]?.serial ?? 0),
  },
  actions: {
    execute: assign(({ context, event: { operation, serial, from } }) => {
      const value = operation.type === 'WRITE' ? operation.value : context.value;
      const answer = { serial, result: operation.type === 'WRITE' ? null : value };
      return { value, answered: { ...context.answered, [from]: answer } };
    }),
    force: emit(({ context }) => write(context, 'forced')),
    markExecuted: emit(({ event }) => mark('executed', { by: event.from, serial: event.serial })),
    answer: emit(({ context, event }) => {
      const { serial, result } = context.answered[event.from] ?? { serial: 0, result: null };
      // Inline, `type` keeps its type; in a helper, write send<Message>(...).
      return send(event.from, { type: 'ANSWER', serial, result });
    }),
  },
}).createMachine({
  id: 'server',
  context: ({ input }) => input,
  initial: 'open',
  states: {
    open: {
      on: {
        REQUEST: [
          { guard: 'isNew', actions: ['execute', 'force', 'markExecuted', 'answer'] },
          { actions: 'answer' },
        ],
      },
    },
  },
});

const nothing: Kept = { value: null, answered: {} };

export const system = defineSystem({
  name: 'asked-again',
  parameters: { clients: integer(1, { min: 1, max: 9, description: 'clients c1, c2, ...' }) },
  nodes: ({ clients }) => ({
    server: defineProcess({
      machine: server,
      input: nothing,
      recover: (records) => records.at(-1) ?? nothing,
    }),
    // The serial number must survive a crash, or a new request would look like a duplicate.
    ...replicate('c', clients, (_, index) =>
      defineProcess({
        machine: client,
        input: { serial: 0 },
        recover: (records) => ({ serial: records.at(-1) ?? 0 }),
        delays: { patience: constant(100) },
        operations: [{ type: 'WRITE', value: index }, { type: 'READ' }],
      }),
    ),
  }),
  network: { order: 'unordered', loss: true },
  scope: { crashes: 1 },
  /** Ghost state, folded from the marks: keep it small, since it is part of every state. */
  observe: {
    initial: { last: {} as Record<string, number>, twice: null as string | null },
    on: (observed, { name, data }) => {
      if (name !== 'executed') return observed;
      const { by, serial } = data as { by: string; serial: number };
      const twice = observed.last[by] === serial ? by : observed.twice;
      return { last: { ...observed.last, [by]: serial }, twice };
    },
  },
  properties: [
    // A plain list is enough, since these predicates do not need the types of `processes`.
    linearizable('linearizable', { model: register }),
    {
      kind: 'invariant',
      name: 'executed once',
      holds: ({ observed }) => observed.twice === null,
    },
    {
      kind: 'alwaysPossible',
      name: 'answered',
      goal: ({ all }) => all.every((one) => !one.in('asking')),
    },
  ],
  /** Evaluated at the end of a run: whether no work is pending, and otherwise why it may wait. */
  settled: ({ all }) => all.every((one) => !one.in('asking')),
  blocked: ({ all, isUp, isConnected }) =>
    !isUp('server') ||
    all.some(({ node }) => !isConnected(node, 'server') || !isConnected('server', node))
      ? 'the server cannot be reached'
      : undefined,
  scenarios: {
    'no-faults': { description: 'Nothing fails.' },
    crash: {
      description: 'The server dies before its first answer, and comes back.',
      faults: [
        {
          fault: 'crash',
          node: 'server',
          point: { moment: 'before', nth: 1, message: 'ANSWER' },
          forMs: 80,
        },
      ],
    },
  },
});

// A lesson imports this file in the browser, which has no `process`.
if (typeof process !== 'undefined' && process.argv[1] === fileURLToPath(import.meta.url)) {
  const forgetful = variant(system, 'forgetful', {
    provide: { server: { guards: { isNew: () => true } } },
  });
  for (const one of [system, forgetful]) {
    const { verdict, distinct, properties } = check(one);
    const broken = properties.filter((property) => property.verdict === 'violated');
    console.log(`${one.name}: ${[verdict, ...broken.map(({ name }) => name)].join(', ')}`);
    if (verdict === 'holds') console.log(`  in ${distinct} states`);
  }
  const outcomes = [1, 2, 3, 4, 5].map((seed) => run(system, { seed, ...swarm(system, seed) }));
  console.log(
    `five swarms: ${outcomes.map(({ verdict, outcome }) => `${verdict} ${outcome}`).join(', ')}`,
  );
  console.log(`crash: ${run(system, { seed: 1, scenario: 'crash' }).outcome}`);
}
