/** An order that a crash repeats. Make the customer pay once and get one parcel, whatever crashes. */
import { type Clients, defineDesign, job, service } from 'counterpoint/designs';

const idempotent = false;

const services = {
  payment: service({
    state: { charges: 0 },
    operations: { charge: (s) => ++s.charges },
    idempotent,
  }),
  shipping: service({
    state: { parcels: 0 },
    operations: { send: (s) => ++s.parcels },
    idempotent,
  }),
};

function* fulfil({ payment, shipping }: Clients<typeof services>) {
  yield* payment.charge();
  yield* shipping.send();
}

export const system = defineDesign({
  name: 'durable-order',
  services,
  processes: (clients) => ({
    // job(body) starts again after a crash. workflow(inputs, body), from the same module, replays its log.
    order: job(() => fulfil(clients)),
  }),
  properties: ({ invariant, eventually }) => [
    invariant('charged at most once', ({ payment }) => payment.charges <= 1),
    invariant('sent at most once', ({ shipping }) => shipping.parcels <= 1),
    eventually('paid and sent', ({ payment, shipping }) => payment.charges * shipping.parcels > 0),
  ],
});
