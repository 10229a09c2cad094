// Two settlements draw on one customer's credit blocks. `--set fixed=false`: SELECT FOR UPDATE
// locks them in any order, the two deadlock, and the victim's charge is lost. The fix locks them in
// the order of their ids, and also retries a victim.
import { CallError, database, defineDesign, job } from 'counterpoint/designs';

export const system = defineDesign({
  name: 'settlement',
  parameters: { fixed: true },
  services: {
    db: database<{
      holds: { call: string };
      blocks: { id: number; credit: number };
      ledger: { call: string };
    }>({
      holds: { unique: ['call'], rows: [{ call: 'a' }, { call: 'b' }] },
      blocks: {
        unique: ['id'],
        rows: [
          { id: 1, credit: 1 },
          { id: 2, credit: 5 },
        ],
      },
      ledger: {},
    }),
  },
  processes({ db }, { fixed }) {
    const settle = job(function* (call) {
      for (let attempt = 1; ; attempt++) {
        try {
          return yield* db.transaction(function* (tx) {
            if ((yield* tx.delete('holds', { call })) === 0) return;
            const blocks = yield* tx.selectForUpdate('blocks', {}, fixed ? { orderBy: 'id' } : {});
            const { id, credit } = blocks.find(({ credit }) => credit > 0)!;
            yield* tx.update('blocks', { id }, { credit: credit - 1 });
            yield* tx.insert('ledger', { call });
          });
        } catch (error) {
          const isVictim = error instanceof CallError && error.code === 'deadlock';
          if (attempt === 2 || (isVictim && !fixed)) throw error;
        }
      }
    });
    return { a: settle, b: settle };
  },
  properties: ({ invariant }) => [
    invariant(
      'the books balance',
      ({ db }) => db.blocks.reduce((sum, { credit }) => sum + credit, 0) + db.ledger.length === 6,
    ),
    invariant('no charge is lost to a deadlock', ({ a, b }) =>
      [a, b].every((job) => job.status !== 'failed' || job.error !== 'deadlock'),
    ),
  ],
});
