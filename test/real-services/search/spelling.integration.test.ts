/** The points of a search, and the bugs that it finds, do not depend on names, types of ids or the wording of SQL. */
import { describe, expect, test } from 'vitest';
import type { AnySystem } from '../../../src/index.ts';
import {
  client,
  defineRealServices,
  postgres,
  program,
  redis,
} from '../../../src/real-services/index.ts';
import type { RealServicesSearch } from '../../../src/real-services/search/capability.ts';
import { maxRounds } from '../../../src/real-services/search/rounds.ts';
import { hasTool } from '../../prerequisites.ts';
import { deepSized } from '../../sizes.ts';
import { explore, programFile } from './outcomes.ts';

const uuid = 'md5(n::text)::uuid';

/** The next event repairs a fault between the two statements, so only one in the last round leaves a wrong total. */
function totals({ rows = 3, ids = 'n', columns = ['id', 'done', 'total'], isWrapped = false }) {
  const [id, done, total] = columns;
  const take = `update events set ${done} = true
    where ${id} = (select ${id} from events where not ${done} order by 1 limit 1) returning ${id}::text`;
  const refresh = `update totals set ${total} = (select count(*) from events where ${done})`;
  const statements = isWrapped ? ['select take()', 'select refresh()'] : [take, refresh];
  return defineRealServices({
    name: 'totals',
    lookAheadMs: 4000 * rows,
    settleWithinMs: 2000 * rows,
    timersUpToMs: 2000,
    nodes: {
      db: postgres(`create table events as select ${ids} as ${id}, false as ${done} from generate_series(1, ${rows}) n;
        create table totals as select 0 as ${total};
        create function take() returns setof text language sql as $$ ${take} $$;
        create function refresh() returns void language sql as $$ ${refresh} $$`),
      worker: program(programFile('batches'), { env: { STATEMENTS: JSON.stringify(statements) } }),
    },
    endConditions: { counted: `select from totals where ${total} <> ${rows}` },
  });
}

/** The disturbances that follow from the undisturbed run, without running them. */
function plansOf(system: AnySystem) {
  const search = (system.search as RealServicesSearch).divide(system, {}, { denseRuns: 0 });
  const plans: { name: string; atMs: number }[] = [];
  const seconds = new Set<number>();
  for (let task = search.tasks[0]; task && task.stage !== 'random'; task = search.tasks[0]) {
    for (const { kind, at, atMs } of 'plan' in task ? task.plan.deviations : []) {
      plans.push({ name: `${kind} ${at}`, atMs });
      seconds.add(Math.round(atMs / 1000));
    }
    search.add(task.stage === 'orders' ? search.execute(task) : { runs: 1 });
  }
  const plansUntil = (ms: number) =>
    plans.flatMap(({ name, atMs }) => (atMs < ms ? name : [])).sort();
  return { plansUntil, seconds, report: search.result().schedules };
}

describe.runIf(hasTool('postgres'))('a loop over rows', () => {
  let plain: ReturnType<typeof plansOf> | undefined;

  test.each([
    { ids: uuid },
    { ids: 'n + 7000000000000' },
    { columns: ['k1', 'attempts', 'updated_at'] },
    { isWrapped: true },
  ])('has the same disturbances with %j, in each round and in one idle poll', (variation) => {
    // In the idle poll, a bare UPDATE of no row has a commit, and a function has none.
    const untilMs = variation.isWrapped ? 3500 : Infinity;
    const { plansUntil, seconds } = plansOf(totals(variation));
    plain ??= plansOf(totals({}));
    expect(plansUntil(untilMs)).toEqual(plain.plansUntil(untilMs));
    expect(seconds).toEqual(new Set([1, 2, 3, 4]));
  });

  test('is broken by one fault in its last round', () => {
    expect(explore(totals({ rows: 2, ids: uuid })).schedules?.foundIn).toBe('fault');
  });

  test('is disturbed in its first rounds and its last, and the others are counted', () => {
    const rows = maxRounds + 4;
    const { seconds, report } = plansOf(totals({ rows, ids: uuid }));
    expect([maxRounds, rows - 1, rows].map((at) => seconds.has(at))).toEqual([true, false, true]);
    expect(report?.undisturbedRounds).toBe(3);
  });
});

const keys = [
  ['job:1', 'job:2'],
  ['job:s3-lease', 'job:s3-cursor'],
  ['lease', 'cursor'],
] as const;

test.runIf(hasTool('redis')).each(keys.slice(0, deepSized(3, 2)))(
  'a slow holder of %s overwrites %s',
  (LEASE, CURSOR) => {
    const worker = program(programFile('cursor'), { env: { LEASE, CURSOR } });
    const system = defineRealServices({
      name: 'cursor',
      lookAheadMs: 500_000,
      timersUpToMs: 30_000,
      nodes: { cache: redis({ persistence: 'always' }), a: worker, b: worker },
      invariants: { forward: { keys: '*', holds: (_, view) => !view.keys.rewound } },
    });
    expect(explore(system).schedules?.foundIn).toBe('late message');
  },
);

test.runIf(hasTool('redis'))('a later request takes over a lease, whatever its key is', () => {
  const names = [
    ['lock:1', 'cache:1'],
    ['s3:1', 'v2:1'],
    ['order:alice', 'order:bob'],
  ] as const;
  const [first, ...others] = names.slice(0, deepSized(3, 2)).map(([LEASE, OTHER]) => {
    const user = client(programFile('caller'), {
      operations: [{ type: 'visit', input: ['claim'] }],
    });
    const app = program(programFile('claims'), { env: { LEASE, OTHER } });
    const system = defineRealServices({
      name: 'claims',
      lookAheadMs: 400_000,
      timersUpToMs: 5000,
      nodes: { cache: redis({ persistence: 'always' }), app, a: user, b: user },
      invariants: { once: { keys: '*', holds: (_, view) => view.keys.credits !== '2' } },
    });
    const { schedules, ends } = explore(system);
    return { foundIn: schedules?.foundIn, runs: ends.length };
  });
  expect(first?.foundIn).toBe('late message');
  for (const other of others) expect(other).toEqual(first);
});
