/** A saga that lacks a conditional step. Insure every item that is worth more than 100 before it is sent. */
import {
  type Clients,
  choose,
  defineDesign,
  reject,
  service,
  workflow,
} from 'counterpoint/designs';

function* order(shop: Clients<typeof services>, item: Item) {
  // shop.insurer has the operations insure(id) and cancel(id).
  yield* shop.payments.charge(item.id);
  try {
    yield* shop.carrier.book(item.id);
  } catch (error) {
    yield* shop.payments.refund(item.id);
    throw error;
  }
}

// The services and the properties. There is nothing to change below.

interface Item {
  id: string;
  value: number;
}
type Ids = Record<string, true>;

function add(ids: Ids, id: string): void {
  ids[id] = true;
}
const remove = (ids: Ids, id: string) => delete ids[id];
function book(ids: Ids, id: string): void {
  if (choose([false, true])) reject('no-van');
  add(ids, id);
}

const empty = { state: {} as Ids, idempotent: true } as const;
const services = {
  payments: service({ ...empty, operations: { charge: add, refund: remove } }),
  insurer: service({ ...empty, operations: { insure: add, cancel: remove } }),
  carrier: service({ ...empty, operations: { book } }),
};
const items = [
  { id: 'pen', value: 2 },
  { id: 'watch', value: 200 },
];

export const system = defineDesign({
  name: 'insured-order',
  services,
  processes: (clients) => ({ order: workflow(items, (item) => order(clients, item)) }),
  properties: ({ invariant, reachable, allOrNothing }) => [
    invariant('no watch is sent uninsured', (view) => !view.carrier.watch || !!view.insurer.watch),
    invariant('the pen is never insured', ({ insurer }) => !Object.keys(insurer).includes('pen')),
    allOrNothing('sent or compensated', 'order', ({ id, value }, view) => [
      id in view.payments,
      id in view.carrier,
      ...(value > 100 ? [id in view.insurer] : []),
    ]),
    reachable('both are sent', ({ carrier }) => 'pen' in carrier && 'watch' in carrier),
  ],
});
