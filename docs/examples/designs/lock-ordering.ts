// Two transfers lock both of their accounts in one statement. With `--set ordered=false` it takes them in any order,
// so each can get one and wait for the other.
import { database, defineDesign, job } from 'counterpoint/designs';

const rows = [1, 2].map((id) => ({ id, balance: 10 }));

export const system = defineDesign({
  name: 'lock-ordering',
  parameters: { ordered: true },
  services: { db: database({ accounts: { unique: ['id'], rows } }) },
  processes({ db }, { ordered }) {
    const transfer = (from: number, to: number) =>
      job(() =>
        db.transaction(function* (tx) {
          yield* tx.selectForUpdate('accounts', {}, ordered ? { orderBy: 'id' } : {});
          yield* tx.update('accounts', { id: from }, { balance: { increment: -1 } });
          yield* tx.update('accounts', { id: to }, { balance: { increment: 1 } });
        }),
      );
    return { there: transfer(1, 2), back: transfer(2, 1) };
  },
  properties: ({ invariant }) => [
    invariant('no transfer deadlocks', ({ there, back }) =>
      [there, back].every((one) => one.status !== 'failed' || one.error !== 'deadlock'),
    ),
  ],
});
