/**
 * What the steps seen so far prove about limits whose state a search omits. A bulkhead or bounded queue rejects nothing
 * if too few requests can be there at once. A breaker stops rejecting; see breaker-recovery.ts.
 * Both are assumed until a step refutes them, which outdates the search; see caches.ts.
 */
import type { BulkheadOptions } from '../resilience/bulkhead.ts';
import type { Policy } from '../resilience/policy.ts';
import { keptBy, mayMissProbe } from './breaker-recovery.ts';
import { actorOf, type Call, type CallerModel, type CallFaults, type Failure } from './model.ts';
import { eachAttempt, isEndless } from './semantics/attempts.ts';
import type { CallerState, OpenCall } from './semantics/caller-state.ts';
import { timeoutsToExhaust } from './semantics/policies.ts';
import { abandons, type CallerStep, isFreeFor } from './semantics/step.ts';

/** A bulkhead, a breaker, or a failure of a service with a `capacity`. */
type Limit = Policy | Failure;

interface Awaited {
  /** The most attempts that each caller awaits at once. */
  readonly awaited: Map<string, number>;
  /** The same for each slot of a handler, by its node. */
  readonly ofSlots: Map<string, Map<string, number>>;
}

interface Guarded extends Awaited {
  /** A probe that waits at one of them keeps the breaker from closing. */
  readonly services: Set<string>;
  mayStayHalfOpen: boolean;
}

interface Load extends Awaited {
  readonly capacity: number;
  /** The most attempts that each call abandons without a fault. Some need a request that waits at a service. */
  readonly abandoned: Map<
    string,
    { readonly count: number; readonly ifBlocked: string | undefined }
  >;
  /** Whether a fault can leave a request behind. */
  feelsFaults: boolean;
}

export class Limits {
  /** How often an assumption has been refuted. */
  revisions = 0;
  readonly #loads = new Map<Limit, Load>();
  readonly #guarded = new Map<Limit, Guarded>();
  readonly #blocked = new Set<string>();
  readonly #reached = new Set<Limit>();
  readonly #assumed = new Set<Limit>();

  /** Whether the limit may keep rejecting calls. */
  isReached(limit: Limit): boolean {
    return this.#reached.has(limit) || !(this.#loads.has(limit) || this.#guarded.has(limit));
  }

  /** The steps without impossible rejections, and with those that may go on forever marked. */
  possible(
    caller: CallerModel,
    from: CallerState,
    steps: readonly CallerStep[],
    { durations }: CallFaults,
  ): readonly CallerStep[] {
    const attempts = from.open.flatMap(eachAttempt);
    const countAt = (limit: Limit) => attempts.filter(({ call }) => hasLimit(call, limit)).length;
    for (const open of attempts) {
      const { policies, service, gates } = open.call;
      for (const [layer, limit] of [...policies, ...service.failures].entries()) {
        if (gates?.some((gate) => gate.layer === layer)) continue;
        const load = this.#loadOf(limit);
        if (load === undefined) continue;
        noteAwaited(load, caller, countAt(limit));
        for (const step of steps) noteAbandoned(load, caller, open, layer, step);
      }
    }
    const real = steps.filter(
      ({ limit }) => !limit || !this.#loads.has(limit) || this.isReached(limit),
    );
    for (const open of attempts)
      for (const [layer, policy] of open.call.policies.entries()) {
        if (policy.kind !== 'circuit-breaker') continue;
        noteAwaited(this.#noteBreaker(policy, open, real), caller, countAt(policy));
        if (mayMissProbe(open.call, layer, durations)) this.#reach(policy);
      }
    return steps.flatMap((step) => {
      const { limit } = step;
      if (limit === undefined) return step;
      // The pool of a handler has state, and a request that it cannot admit has no fairness anyway.
      if (this.isReached(limit))
        return step.isFailure && step.call.service.isPool ? step : { ...step, mayLast: true };
      this.#assumed.add(limit);
      return this.#loads.has(limit) ? [] : step;
    });
  }

  noteBlocked({ service }: Call): void {
    this.#blocked.add(service.id);
  }

  /** Tests the assumptions against all that has been noted. */
  revise({ crashes, failover }: CallFaults, timeouts: number): void {
    for (const [breaker, { services, mayStayHalfOpen, awaited }] of this.#guarded)
      if (
        [...services].some((id) => this.#blocked.has(id)) ||
        (mayStayHalfOpen && sumOf(awaited) > 1)
      )
        this.#reach(breaker);
    for (const [limit, { capacity, awaited, abandoned, feelsFaults }] of this.#loads) {
      const all = sumOf(awaited);
      const restarts = crashes + (failover ? timeouts : 0);
      let most =
        all + (feelsFaults ? restarts * all + timeouts * Math.max(...awaited.values()) : 0);
      for (const { count, ifBlocked } of abandoned.values())
        if (ifBlocked === undefined || this.#blocked.has(ifBlocked)) most += count * (1 + restarts);
      if (most > capacity) this.#reach(limit);
    }
  }

  #reach(limit: Limit): void {
    this.#reached.add(limit);
    if (this.#assumed.delete(limit)) this.revisions++;
  }

  #loadOf(limit: Limit): Load | undefined {
    const isPolicy = 'kind' in limit;
    const capacity = isPolicy ? (limit.options as BulkheadOptions).limit : limit.capacity;
    if (capacity !== undefined && !this.#loads.has(limit))
      this.#loads.set(limit, {
        capacity,
        awaited: new Map(),
        ofSlots: new Map(),
        abandoned: new Map(),
        feelsFaults: !isPolicy,
      });
    return this.#loads.get(limit);
  }

  #noteBreaker(breaker: Policy, open: OpenCall, steps: readonly CallerStep[]): Guarded {
    const guarded: Guarded = this.#guarded.get(breaker) ?? {
      services: new Set(),
      awaited: new Map(),
      ofSlots: new Map(),
      mayStayHalfOpen: false,
    };
    this.#guarded.set(breaker, guarded);
    guarded.services.add(open.call.service.id);
    const kept = steps.map((step) => keptBy(step, open, breaker));
    guarded.mayStayHalfOpen ||= kept.includes('half-open');
    if (kept.includes('open')) this.#reach(breaker);
    return guarded;
  }
}

const hasLimit = ({ policies, service }: Call, limit: Limit): boolean =>
  'kind' in limit ? policies.includes(limit) : service.failures.includes(limit);

const sumOf = (counts: ReadonlyMap<string, number>): number =>
  [...counts.values()].reduce((sum, count) => sum + count, 0);

/** The slots of a reduced model stand for their node, which other searches see as a whole. */
function noteAwaited(load: Awaited, { id, node }: CallerModel, count: number): void {
  const counts = node ? (load.ofSlots.get(node.id) ?? new Map<string, number>()) : load.awaited;
  counts.set(id, Math.max(count, counts.get(id) ?? 0));
  if (node === undefined) return;
  load.ofSlots.set(node.id, counts);
  noteAwaited(load, node, sumOf(counts));
}

function noteAbandoned(
  load: Load,
  caller: CallerModel,
  open: OpenCall,
  layer: number,
  step: CallerStep,
): void {
  const { key, policies, service } = open.call;
  const isOwn = step.key === key;
  const isLeft = isOwn
    ? (step.timeoutLayer ?? Infinity) < layer || open.siblings.length > 0
    : abandons(step, open);
  if (!isLeft || step.type === 'crash' || step.limit !== undefined) return;
  load.feelsFaults = true;
  if (!isFreeFor(step, open)) return;
  // The copy of a hedge is a fault too, unless the request waits.
  const ifBlocked =
    step.whileBlocked || (isOwn && step.type !== 'timeout') ? service.id : undefined;
  const attempts = Math.max(timeoutsToExhaust(policies), 1 + open.hedges);
  const name = `${caller.id} ${key} ${ifBlocked}`;
  const count = isEndless(actorOf(caller, key), open.call) ? Infinity : attempts;
  load.abandoned.set(name, {
    count: Math.max(count, load.abandoned.get(name)?.count ?? 0),
    ifBlocked,
  });
}
