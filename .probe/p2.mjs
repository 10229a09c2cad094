import { verify, constant } from '../dist/index.js';
import { defineDesign, service, job, worker, workflow, handler, sleep, race, all, block, reject, withPolicies, database, queue, lease } from '../dist/designs/index.js';
import { retry, timeout, failover, fallback, circuitBreaker, bulkhead, hedge } from '../dist/patterns/index.js';
const log = service({ state: { lines: [] }, operations: { add(s, l) { s.lines.push(l); }, wait(s) { if (!s.lines.length) block(); }, ping() {} }, readOnly: ['wait', 'ping'] });
const P = {};
const probe = (name, want, d) => (P[name] = [want, () => defineDesign({ name: 'p', services: { log }, scope: { crashes: 0 }, ...d })]);

const two = (start, pool) => () => { const u = handler(function* (q) { return q ? yield* o(0) : 1; }, pool); const o = handler(function* (q) { return q ? yield* u(0) : 1; }, pool); return { u, o, a: start(() => u(1)), b: start(() => o(1)) }; };
const triv = ({ invariant }) => [invariant('i', ({ u }) => u.running < 9)];
const none = { crashes: 0, timeouts: 0 };
probe('deadTwo', 'violated', { scope: none, processes: two(worker, {}), properties: triv });
probe('deadTwoTimed', 'violated', { scope: { ...none, callsWithinMs: 10 }, processes: two(worker, {}), properties: triv });
probe('deadTwoFixed', 'holds', { scope: none, processes: two(worker, { queue: 0 }), properties: triv });
probe('deadTwoFixedTimed', 'holds', { scope: { ...none, callsWithinMs: 10 }, processes: two(worker, { queue: 0 }), properties: triv });
probe('deadTwoWide', 'violated', { scope: none, processes: two(worker, { concurrency: 2 }), properties: triv });
probe('sets', 'holds', { scope: { crashes: 1, timeouts: 1 }, processes: two(worker, { queue: 0 }), properties: triv });
probe('pushAwait', 'holds', { processes: ({ log }) => { const h = handler(function* (x, m) { m.seen.push(yield* (function* () { yield* log.ping(); return x; })()); }, { concurrency: 2, memory: { seen: [] } }); return { h, a: job(() => h('a')), b: job(() => h('b')) }; }, properties: ({ invariant }) => [invariant('i', ({ a, b, h }) => a.status !== 'completed' || b.status !== 'completed' || h.memory.seen.length === 2)] });
for (const [n, early, want] of [['ackEarly', true, 'violated'], ['ackLate', false, 'holds']]) probe(n, want, { scope: { crashes: 1, timeouts: 0 }, processes: ({ log }) => { const o = { memory: { buffer: [] } }; const h = handler(function* (x, m) { if (early) m.buffer.push(x); else yield* log.add(x); }, o);
  return { h, flush: worker(function* (_, m) { yield* sleep(100); const batch = m.buffer; m.buffer = []; for (const x of batch) yield* log.add(x); }, { ...o, node: 'h' }), f: workflow(['a'], h) }; },
  properties: ({ leadsTo }) => [leadsTo('l', ({ f }) => f[0].status === 'completed', ({ log }) => log.lines.length > 0)] });
for (const [n, t, want] of [['flush0', 0, 'holds'], ['flush1', 1, 'violated']]) probe(n, want, { scope: { crashes: 0, timeouts: t }, processes: ({ log }) => { const o = { memory: { buffer: [] } }; const h = handler(function* (x, m) { m.buffer.push(x); }, o);
  return { h, flush: worker(function* (_, m) { yield* sleep(100); const batch = m.buffer; m.buffer = []; for (const x of batch) yield* log.add(x); }, { ...o, node: 'h' }), f: workflow(['a'], h) }; },
  properties: ({ leadsTo }) => [leadsTo('l', ({ f }) => f[0].status === 'completed', ({ log }) => log.lines.length > 0)] });
probe('fallback', 'violated', { scope: none, processes: ({ log }) => { const h = handler(() => log.add('h')); const c = withPolicies(h, [fallback({ value: { kind: 'value', value: 'no' } }), timeout({ after: constant(50) })]); return { h, a: job(() => c()) }; }, properties: ({ invariant }) => [invariant('i', ({ a, log }) => a.output !== 'no' || !log.lines.length)] });
probe('allFails', 'violated', { scope: none, processes: ({ log }) => { const h = handler(() => log.add('do')), g = handler(function* () { reject('no'); }); return { h, g, a: job(function* () { try { yield* all([h(), g()]); } catch { yield* log.add('undo'); } }, { restarts: false }) }; }, properties: ({ invariant }) => [invariant('i', ({ log }) => log.lines.join() !== 'undo,do')] });
for (const [n, p, want] of [['flag0', 0, 'holds'], ['flag1', 1, 'violated']]) probe(n, want, { scope: { ...none, callsWithinMs: 10, pauses: p }, processes: ({ log }) => { const o = { node: 'n', memory: { ok: false } }; return { a: job(function* (_, m) { yield* log.ping(); m.ok = true; }, o), b: job(function* (_, m) { yield* sleep(100); return m.ok; }, o) }; }, properties: ({ invariant }) => [invariant('i', ({ b }) => b.output !== false)] });
probe('beyond', 'holds', { processes: ({ log }) => ({ w: worker(function* (_, m) { yield* sleep(1); try { yield* log.ping(); m.n = 0; } catch { m.n = Math.min(3, m.n + 1); } }, { memory: { n: 0 } }) }), properties: ({ invariant }) => [invariant('i', ({ w }) => w.memory.n < 3)] });
probe('slowForever', 'violated', { scope: { ...none, callsWithinMs: 10 }, processes: () => { const h = handler(() => sleep(200)); const c = withPolicies(h, [retry({ attempts: null }), timeout({ after: constant(50) })]); return { h, a: job(() => c()) }; }, properties: ({ invariant }) => [invariant('i', ({ h }) => h.running < 2)] });
probe('slowForeverUntimed', 'violated', { scope: none, processes: () => { const h = handler(() => sleep(200)); const c = withPolicies(h, [retry({ attempts: null }), timeout({ after: constant(50) })]); return { h, a: job(() => c()) }; }, properties: ({ invariant }) => [invariant('i', ({ h }) => h.running < 2)] });
probe('nine', 'holds', { scope: none, processes: () => { const h = handler(() => sleep(2), { concurrency: 100 }); return { h, a: job(() => all([h(), h()])) }; }, properties: ({ invariant }) => [invariant('i', ({ h }) => h.running < 3)] });
const only = process.argv.slice(2);
for (const [name, [want, make]] of Object.entries(P)) {
  if (only.length && !only.includes(name)) continue;
  const t = process.cpuUsage().user;
  try { const { verdict, result } = verify(make(), { maxSeconds: 20 });
    console.log(verdict === want ? 'ok  ' : 'BAD ', name, verdict, 'want', want, result.distinct, result.symbolic ? 'sets' : '', result.properties.map(p => p.name + (p.anyTimeouts ? '*' : '')).join(), name === 'beyond' ? JSON.stringify(result.remarks) : '', ((process.cpuUsage().user - t) / 1e6).toFixed(1) + 's');
    if (verdict !== want) for (const p of result.properties) if (p.verdict !== 'holds') console.log('    ', p.name, p.reason ?? '', (p.calls?.steps ?? []).slice(0, 24).join('\n        '), JSON.stringify(result.remarks?.map((r) => r.message)));
  } catch (e) { console.log('ERR ', name, 'want', want, e.message.slice(0, 300)); }
}
