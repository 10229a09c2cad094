import { verify, constant } from '../dist/index.js';
import { defineDesign, service, job, worker, workflow, handler, sleep, race, all, block, reject, withPolicies, database, queue, lease } from '../dist/designs/index.js';
import { retry, timeout, failover, fallback, circuitBreaker, bulkhead, hedge } from '../dist/patterns/index.js';
const log = service({ state: { lines: [] }, operations: { add(s, l) { s.lines.push(l); }, wait(s) { if (!s.lines.length) block(); }, ping() {} }, readOnly: ['wait', 'ping'] });
const P = {};
const probe = (name, want, d) => (P[name] = [want, () => defineDesign({ name: 'p', services: { log }, scope: { crashes: 0 }, ...d })]);
probe('catchMemory', 'violated', { processes: ({ log }) => { const o = { node: 'n', memory: { order: '' } }; return {
  a: job(function* (_, m) { try { yield* log.add(1); } catch { m.order += 'f'; } }, o),
  b: job(function* (_, m) { yield* log.wait(); m.order += 's'; }, o) }; },
  properties: ({ invariant }) => [invariant('i', ({ a }) => a.memory.order !== 'sf')] });
probe('takeStarves', 'holds', { scope: { crashes: 0, timeouts: 0 }, processes: ({ log }) => { const h = handler(() => log.ping(), { concurrency: 2 }); return { h, w: worker(() => h()), f: workflow([1], () => h()) }; },
  properties: ({ eventually }) => [eventually('e', ({ f }) => f[0].status !== 'running')] });
probe('startStarves', 'holds', { scope: { crashes: 0, timeouts: 0 }, processes: ({ log }) => { const h = handler(() => log.ping()); return { h, j: job(() => log.add(1), { node: 'h' }), w: worker(() => h()) }; },
  properties: ({ eventually }) => [eventually('e', ({ log }) => log.lines.length > 0)] });
for (const [n, o] of [['racePlain', {}], ['raceHost', { restarts: false }]]) probe(n, 'violated', { scope: { crashes: 0, timeouts: 0 }, processes: ({ log }) => ({ j: job(function* () { yield* race([log.add('a'), sleep(10)]); yield* log.add('b'); }, o) }),
  properties: ({ invariant }) => [invariant('i', ({ log }) => log.lines.join('') !== 'ba')] });
probe('raceHandler', 'violated', { scope: { crashes: 0, timeouts: 0 }, processes: ({ log }) => { const h = handler(function* () { yield* race([log.add('a'), sleep(10)]); yield* log.add('b'); }); return { h, j: job(() => h()) }; },
  properties: ({ invariant }) => [invariant('i', ({ log }) => log.lines.join('') !== 'ba')] });
probe('swapBuffer', 'violated or mistake', { scope: { crashes: 0, timeouts: 0 }, processes: ({ log }) => { const o = { node: 'n', memory: { buffer: [], sent: 0 } }; return {
  a: job(function* (_, m) { m.buffer.push(yield* log.ping()); }, o),
  b: worker(function* (_, m) { yield* sleep(10); const batch = m.buffer; m.buffer = []; m.sent += batch.length; }, o) }; },
  properties: ({ invariant }) => [invariant('i', ({ a }) => a.status !== 'completed' || a.memory.sent + a.memory.buffer.length === 1)] });
probe('ownObject', 'violated or mistake', { scope: { crashes: 0, timeouts: 0 }, processes: ({ log }) => { const o = { node: 'n', memory: { cur: null } }; return {
  a: job(function* (_, m) { const t = { stop: false }; m.cur = t; yield* log.add(1); return t.stop; }, o),
  b: job(function* (_, m) { yield* log.wait(); m.cur.stop = true; }, o) }; },
  properties: ({ invariant }) => [invariant('i', ({ a }) => a.output !== true)] });
for (const [n, ms, want] of [['twoTakes', 250, 'holds'], ['twoTakesLess', 249, 'violated']]) probe(n, want, { scope: { crashes: 0, timeouts: 0, callsWithinMs: 50 }, processes: () => { const h = handler(function* () { return 1; }, { concurrency: 2 }); return { h, a: job(() => h()), b: job(() => h()) }; },
  properties: ({ endsWithin }) => [endsWithin('e', 'a', ms)] });
probe('fifoDeadline', 'holds', { scope: { crashes: 0, timeouts: 0, callsWithinMs: 10 }, processes: () => { const h = handler(() => sleep(20)); return { h, a: job(() => h()), w: worker(() => h()) }; },
  properties: ({ invariant }) => [invariant('e', ({ a }) => a.status !== 'failed')] });
probe('failover', 'violated', { processes: ({ log }) => { const g = handler(() => log.add('g')), h = handler(() => log.add('h')); const c = withPolicies(g, [failover({ targets: [g, h] }), timeout({ after: constant(50) })]); return { g, h, a: job(() => c()) }; },
  properties: ({ invariant }) => [invariant('i', ({ log }) => log.lines.length < 2)] });
probe('failoverNames', 'violated', { processes: ({ log }) => { const g = handler(() => log.add('g')), h = handler(() => log.add('h')); const c = withPolicies(g, [failover({ targets: ['g.handle', 'h.handle'] }), timeout({ after: constant(50) })]); return { g, h, a: job(() => c()) }; },
  properties: ({ invariant }) => [invariant('i', ({ log }) => log.lines.length < 2)] });
probe('hedge', 'violated', { processes: ({ log }) => { const h = handler(() => log.add('h'), {concurrency: 2}); const c = withPolicies(h, [hedge({ after: constant(50) })]); return { h, a: job(() => c()) }; },
  properties: ({ invariant }) => [invariant('i', ({ log }) => log.lines.length < 2)] });
probe('dedupeCrash', 'violated', { scope: { crashes: 1 }, processes: ({ log }) => { const h = handler(function* (id, m) { if (m.seen[id]) return; m.seen[id] = true; yield* log.add(id); }, { concurrency: 2, memory: { seen: {} } }); return { h, f: workflow(['a'], h) }; },
  properties: ({ invariant }) => [invariant('i', ({ log }) => log.lines.length < 2)] });
probe('dedupeNoCrash', 'holds', { processes: ({ log }) => { const h = handler(function* (id, m) { if (m.seen[id]) return; m.seen[id] = true; yield* log.add(id); }, { concurrency: 2, memory: { seen: {} } }); return { h, f: workflow(['a', 'b'], h) }; }, scope: { crashes: 0, timeouts: 1 },
  properties: ({ invariant }) => [invariant('i', ({ log }) => new Set(log.lines).size === log.lines.length)] });
probe('cancel', 'violated', { scope: { crashes: 0, timeouts: 0 }, processes: ({ log }) => { const h = handler(() => log.add('do')); return { h, f: workflow(['a'], function* () { try { yield* h(); } catch { yield* log.add('undo'); } }, { cancellable: true }) }; },
  properties: ({ invariant }) => [invariant('i', ({ log }) => log.lines.join() !== 'undo,do')] });
for (const [iso, want] of [['read-committed', 'violated'], ['serializable', 'holds']]) probe('tx-' + iso, want, { services: { db: database({ c: { rows: [{ id: 1, n: 0 }] } }) }, scope: { crashes: 0, timeouts: 0 }, processes: ({ db }) => { const h = handler(() => db.transaction(function* (tx) { const [r] = yield* tx.select('c', { id: 1 }); yield* tx.update('c', { id: 1 }, { n: r.n + 1 }); }, iso), { concurrency: 2 }); return { h, a: job(() => h()), b: job(() => h()) }; },
  properties: ({ invariant }) => [invariant('i', ({ a, b, db }) => a.status !== 'completed' || b.status !== 'completed' || db.c[0].n === 2)] });
probe('deadlockWorker', 'violated', { scope: { crashes: 0, timeouts: 0 }, processes: () => { const h = handler(function* (d) { return d ? yield* h(0) : 0; }); return { h, w: worker(() => h(1)) }; }, properties: ({ invariant }) => [invariant('i', ({ h }) => h.running < 2)] });
probe('busyWorker', 'holds', { scope: { crashes: 1, timeouts: 1 }, processes: ({ log }) => { const g = handler(() => log.ping()); const h = handler(() => g(), { concurrency: 2 }); return { g, h, w: worker(() => h()) }; }, properties: ({ invariant }) => [invariant('i', ({ h }) => h.running < 3)] });
probe('slowHandler', 'violated', { scope: { crashes: 0, timeouts: 0, callsWithinMs: 10 }, processes: () => { const h = handler(() => sleep(600)); return { h, a: job(() => h()), b: job(() => h()) }; }, properties: ({ invariant }) => [invariant('i', ({ a }) => a.status !== 'failed')] });
probe('pauseHandler', 'violated', { scope: { crashes: 0, timeouts: 0, callsWithinMs: 10, pauses: 1 }, processes: () => { const h = handler(() => sleep(6)); return { h, a: job(() => h()) }; }, properties: ({ invariant }) => [invariant('i', ({ a }) => a.status !== 'failed')] });
probe('breaker', 'holds', { processes: ({ log }) => { const h = handler(function* (_, m) { if (!m.done) { yield* log.ping(); m.done = true; } }, { memory: { done: false } }); const c = withPolicies(h, [retry({ attempts: 2 }), circuitBreaker(), bulkhead({ limit: 1 })]); return { h, w: worker(function* () { yield* sleep(50); yield* c(); }) }; }, scope: { crashes: 1, timeouts: 1 }, properties: ({ eventually }) => [eventually('e', ({ h }) => h.memory.done)] });
probe('queuedCrash', 'violated', { scope: { crashes: 1, timeouts: 0 }, processes: ({ log }) => { const g = handler(() => log.ping()); const h = handler(function* () { try { yield* g(); } catch { yield* log.add('x'); } }); return { g, h, a: job(() => h()) }; }, properties: ({ invariant }) => [invariant('i', ({ log }) => !log.lines.length)] });
probe('stuckFlag', 'violated', { processes: ({ log }) => ({ w: worker(function* (_, m) { yield* sleep(10); if (m.busy) return; m.busy = true; yield* log.ping(); m.busy = false; }, { memory: { busy: false } }) }), properties: ({ infinitelyOften }) => [infinitelyOften('e', ({ w }) => !w.memory.busy)] });
probe('noRestartEnds', 'holds', { scope: { crashes: 2, timeouts: 0, callsWithinMs: 10, restartsWithinMs: 100 }, processes: ({ log }) => ({ a: job(() => log.ping(), { restarts: false }) }), properties: ({ endsWithin }) => [endsWithin('e', 'a', 250)] });
probe('clone', 'holds', { processes: ({ log }) => ({ a: job(function* (_, m) { const c = structuredClone(m.l), d = structuredClone(m); yield* log.ping(); return c.length + d.l.length; }, { memory: { l: [{ n: 1 }] } }) }), properties: ({ invariant }) => [invariant('i', ({ a }) => (a.output ?? 2) === 2)] });
const only = process.argv.slice(2);
for (const [name, [want, make]] of Object.entries(P)) {
  if (only.length && !only.includes(name)) continue;
  const t = process.cpuUsage().user;
  try { const { verdict, result } = verify(make(), { maxStates: 40000, maxSeconds: 15 });
    console.log(verdict === want ? 'ok  ' : 'BAD ', name, verdict, 'want', want, result.distinct, ((process.cpuUsage().user - t) / 1e6).toFixed(1) + 's');
    if (verdict !== want) for (const p of result.properties) if (p.verdict !== 'holds') console.log('    ', p.name, p.reason ?? '', (p.calls?.steps ?? []).slice(0, 24).join('\n        '), JSON.stringify(result.remarks?.map((r) => r.message)));
  } catch (e) { console.log('ERR ', name, 'want', want, e.message.slice(0, 300)); }
}
