import { defineDesign, service, sleep, workflow } from 'counterpoint/designs';

const catalogue = service({
  operations: { weightOf: (_state, order: number) => order * 100 },
});

const station = service({
  state: { order: 0, labels: {} as Record<number, number>, log: [] as string[] },
  operations: {
    claim(state, order: number) {
      if (state.order !== 0) return false;
      state.order = order;
      return true;
    },
    pack(state, grams: number) {
      state.labels[state.order] = grams;
      state.log.push(`packed ${state.order}`);
      state.order = 0;
    },
  },
  idempotent: true,
});

export const system = defineDesign({
  name: 'packing',
  parameters: { orders: 4 },
  services: { catalogue, station },
  processes({ catalogue, station }, { orders }) {
    function* ship(order: number) {
      const grams = yield* catalogue.weightOf(order);
      while (!(yield* station.claim(order))) yield* sleep(100);
      yield* station.pack(grams);
    }
    return { ship: workflow((order) => order, ship, { executions: orders }) };
  },
  properties: ({ invariant }) => [
    invariant('no mix-up', ({ station }) =>
      Object.entries(station.labels).every(([order, grams]) => grams === Number(order) * 100),
    ),
  ],
});
