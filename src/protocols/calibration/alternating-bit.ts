/**
 * The alternating-bit protocol over lossy queues (Bartlett, Scantlebury and Wilkinson, A Note on Reliable Full-Duplex
 * Transmission, 1969; tlaplus/Examples, AlternatingBit.tla). Any message in a queue may be lost, with one step per
 * position. A state constraint bounds the queues: a send into a full queue counts as a step, but its target state is
 * not expanded.
 */
import { assign, emit, setup } from 'xstate';
import { constant } from '../../model/data/distribution.ts';
import { integer } from '../../model/data/parameters.ts';
import { type Effect, type Received, send } from '../../model/machine/effects.ts';
import { defineProcess } from '../../model/machine/process.ts';
import { defineSystem } from '../../model/system/system.ts';

type Bit = 0 | 1;
type Datum = { readonly type: 'DATUM'; readonly bit: Bit; readonly datum: number };
type Ack = { readonly type: 'ACK'; readonly bit: Bit };

interface Sender {
  readonly bit: Bit;
  /** The bit that was acknowledged last. */
  readonly ack: Bit;
  readonly sent: number;
}

export const bitSender = setup({
  types: {
    context: {} as Sender,
    input: {} as Pick<Sender, 'bit' | 'sent'>,
    events: {} as
      | Received<Ack>
      | { readonly type: 'SEND_NEW'; readonly datum: number }
      | { readonly type: 'RESEND' },
    emitted: {} as Effect<Datum>,
  },
  guards: { isAcknowledged: ({ context }) => context.ack === context.bit },
  actions: {
    transmit: emit(({ context: { bit, sent } }) =>
      send('receiver', { type: 'DATUM', bit, datum: sent }),
    ),
  },
}).createMachine({
  id: 'bit-sender',
  context: ({ input }) => ({ ...input, ack: input.bit }),
  on: {
    ACK: { actions: assign({ ack: ({ event }) => event.bit }) },
    SEND_NEW: {
      guard: 'isAcknowledged',
      actions: [
        assign(({ context, event }) => ({
          bit: context.bit === 0 ? (1 as const) : (0 as const),
          sent: event.datum,
        })),
        'transmit',
      ],
    },
    RESEND: { guard: ({ context }) => context.ack !== context.bit, actions: 'transmit' },
  },
});

interface Receiver {
  readonly bit: Bit;
  readonly received: number;
}

export const bitReceiver = setup({
  types: {
    context: {} as Receiver,
    input: {} as Receiver,
    events: {} as Received<Datum> | { readonly type: 'SEND_ACK' },
    emitted: {} as Effect<Ack>,
  },
}).createMachine({
  id: 'bit-receiver',
  context: ({ input }) => input,
  on: {
    DATUM: { actions: assign(({ event }) => ({ bit: event.bit, received: event.datum })) },
    SEND_ACK: {
      actions: emit(({ context }) => send('sender', { type: 'ACK', bit: context.bit })),
    },
  },
});

/** The duration of a step. Neither process ever stops, so without a delay simulated time would never advance. */
const stepDelay = constant(20);

export const alternatingBit = defineSystem({
  name: 'calibration/alternating-bit',
  description: 'The alternating-bit protocol over lossy queues of bounded length.',
  parameters: {
    values: integer(2, { min: 1, max: 4, description: 'different data' }),
    capacity: integer(2, { min: 1, max: 6, description: 'the maximum length of a queue' }),
  },
  nodes: ({ values }) => ({
    sender: defineProcess({
      machine: bitSender,
      input: { bit: 0, sent: 0 },
      choices: [
        ...Array.from({ length: values }, (_, datum) => ({
          event: { type: 'SEND_NEW' as const, datum },
          after: stepDelay,
        })),
        { event: { type: 'RESEND' }, after: stepDelay },
      ],
    }),
    receiver: defineProcess({
      machine: bitReceiver,
      input: { bit: 0, received: 0 },
      choices: [{ event: { type: 'SEND_ACK' }, after: stepDelay }],
    }),
  }),
  starts: ({ values }) =>
    ([0, 1] as const).flatMap((bit) =>
      Array.from({ length: values ** 2 }, (_, i) => ({
        sender: { bit, sent: i % values },
        receiver: { bit, received: Math.floor(i / values) },
      })),
    ),
  network: { order: 'fifo', loss: true, loses: 'any' },
  // Allow enough copies for one message to fill a whole queue.
  scope: { copies: 7 },
  // The original specification has no crashes.
  fuzz: { excludedFaults: ['crash'] },
  constraint: ({ inFlight, parameters: { capacity } }) =>
    ['sender', 'receiver'].every(
      (node) => inFlight.filter(({ to }) => to === node).length <= capacity,
    ),
  properties: ({ invariant, leadsTo }) => [
    invariant(
      'what is acknowledged was received',
      ({ processes: { sender, receiver } }) =>
        !sender.up ||
        !receiver.up ||
        sender.context.ack !== sender.context.bit ||
        receiver.context.bit === sender.context.bit,
      {
        description:
          'If the sender has received its acknowledgement, its bit equals the receiver’s.',
      },
    ),
    leadsTo(
      'what is sent is received',
      ({ processes: { sender } }) => sender.up && sender.context.ack !== sender.context.bit,
      ({ processes: { sender, receiver } }) =>
        sender.up && receiver.up && receiver.context.received === sender.context.sent,
      { description: 'Every value that is sent is eventually received.' },
    ),
  ],
});
