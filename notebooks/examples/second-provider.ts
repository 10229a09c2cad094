/** A failover to a second payment provider charges twice. Make the customer pay once. */
import { constant } from 'counterpoint';
import {
  type Clients,
  defineDesign,
  reject,
  service,
  withPolicies,
  workflow,
} from 'counterpoint/designs';
import { timeout } from 'counterpoint/patterns';

function* pay({ first, second }: Clients<typeof services>) {
  try {
    yield* first.charge(); // It can fail with `timeout`.
  } catch {
    yield* second.charge();
  }
}

const provider = service({
  state: { isCharged: false, isVoid: false },
  operations: {
    charge(state) {
      if (state.isVoid) reject('void');
      state.isCharged = true;
    },
    /** Undoes the charge if there is one, and rejects it if it comes later. */
    voidPayment(state) {
      state.isCharged = false;
      state.isVoid = true;
    },
  },
  idempotent: true,
});
const services = { first: provider, second: provider };

export const system = defineDesign({
  name: 'second-provider',
  services,
  processes({ first, second }) {
    const charge = withPolicies(first.charge, [timeout({ after: constant(100) })]);
    return { order: workflow(['pen'], () => pay({ first: { ...first, charge }, second })) };
  },
  properties: ({ invariant, eventually, reachable }) => [
    invariant('never charged twice', ({ first, second }) => !(first.isCharged && second.isCharged)),
    eventually('the order is paid', ({ order, first, second }) =>
      order.every(({ status }) => status === 'completed' && (first.isCharged || second.isCharged)),
    ),
    reachable('the first provider is used', ({ first }) => first.isCharged),
    reachable('the second provider is used', ({ second }) => second.isCharged),
  ],
});
