import { defineDesign, job, lease, reject, service } from 'counterpoint/designs';

const ledger = (checksToken: boolean) =>
  service({
    state: { numbers: [] as number[], newestToken: 0 },
    operations: {
      nextNumber(state, token: number) {
        state.newestToken = Math.max(state.newestToken, token);
        return state.numbers.length + 1;
      },
      add(state, { number, token }: { number: number; token: number }) {
        if (checksToken && token < state.newestToken) reject('stale-token');
        state.numbers.push(number);
      },
    },
  });

export const system = defineDesign({
  name: 'invoices',
  parameters: { checksToken: false },
  services: ({ checksToken }) => ({ lock: lease({ ttlMs: 200 }), ledger: ledger(checksToken) }),
  processes({ lock, ledger }) {
    const issue = job(function* () {
      const token = yield* lock.acquire();
      const number = yield* ledger.nextNumber(token);
      yield* ledger.add({ number, token });
      yield* lock.release(token);
    });
    return { first: issue, second: issue };
  },
  properties: ({ invariant, reachable }) => [
    invariant(
      'unique numbers',
      ({ ledger: { numbers } }) => new Set(numbers).size === numbers.length,
    ),
    reachable('two invoices', ({ ledger }) => ledger.numbers.length === 2),
  ],
});
