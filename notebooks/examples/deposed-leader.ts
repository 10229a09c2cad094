/** A deposed leader's call arrives late. Fence it, so that no order is both shipped and refunded. */
import { defineDesign, job, reject, service } from 'counterpoint/designs';

interface Warehouse {
  /** The highest epoch that the warehouse has seen. */
  epoch: number;
  isShipped: boolean;
}

function fence(state: Warehouse, epoch: number): void {
  if (epoch < state.epoch) reject('deposed');
  state.epoch = epoch;
}

const warehouse = service({
  state: { epoch: 0, isShipped: false } as Warehouse,
  operations: {
    ship(state, epoch: number) {
      fence(state, epoch);
      state.isShipped = true;
    },
    isShipped(state, _epoch: number) {
      return state.isShipped;
    },
  },
});

const payment = service({
  state: { isRefunded: false },
  operations: {
    refund(state) {
      state.isRefunded = true;
    },
  },
});

export const system = defineDesign({
  name: 'deposed-leader',
  services: { warehouse, payment },
  processes: ({ warehouse, payment }) => ({
    oldLeader: job(() => warehouse.ship(1)),
    newLeader: job(function* () {
      if (!(yield* warehouse.isShipped(2))) yield* payment.refund();
    }),
  }),
  properties: ({ invariant, reachable }) => [
    invariant(
      'never both shipped and refunded',
      ({ warehouse, payment }) => !(warehouse.isShipped && payment.isRefunded),
    ),
    reachable('an order can be shipped', ({ warehouse }) => warehouse.isShipped),
    reachable('an order can be refunded', ({ payment }) => payment.isRefunded),
  ],
});
