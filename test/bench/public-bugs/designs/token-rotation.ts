// A page sends three requests with one refresh token, which only one can rotate. `--set fixed=false`:
// the others are signed out. The fix caches the successor for the 60 s of grace, and gives it to them.
// A race remains: a loser can look before the winner has cached it.
import { all, cache, database, defineDesign, handler, job } from 'counterpoint/designs';

export const system = defineDesign({
  name: 'token-rotation',
  parameters: { fixed: true },
  services: {
    db: database<{ tokens: { id: string; isRotated: boolean } }>({
      tokens: { unique: ['id'], rows: [{ id: 'old', isRotated: false }] },
    }),
    successors: cache<string>({ ttlMs: 60_000 }),
  },
  processes({ db, successors }, { fixed }) {
    const refresh = handler(
      function* (id: string) {
        const [live] = yield* db.select('tokens', { id, isRotated: false });
        if (live && (yield* db.update('tokens', live, { isRotated: true })) === 1) {
          yield* db.insert('tokens', { id: 'new', isRotated: false });
          if (fixed) yield* successors.set({ key: id, value: 'new' });
          return 'new';
        }
        return (fixed ? yield* successors.get(id) : undefined) ?? 'signed out';
      },
      { concurrency: 3 },
    );
    const page = job(() => all([refresh('old'), refresh('old'), refresh('old')]), {
      restarts: false,
    });
    return { refresh, page };
  },
  scope: { callsWithinMs: 200, startsWithinMs: 'any' },
  properties: ({ invariant }) => [
    invariant(
      'the user stays signed in',
      ({ page }) => page.status !== 'completed' || !page.output.includes('signed out'),
    ),
  ],
});
