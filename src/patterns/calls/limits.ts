/**
 * What the steps seen so far prove about limits whose state a search omits. A bulkhead or bounded queue rejects nothing
 * if too few requests can be there at once. A breaker that sees only transient errors and counted faults closes again.
 * Both are assumed until a step refutes them, which outdates the search; see caches.ts.
 */
import type { ResolvedBreakerOptions } from '../resilience/breaker-machine.ts';
import type { BulkheadOptions } from '../resilience/bulkhead.ts';
import type { Policy } from '../resilience/policy.ts';
import type { TimeoutOptions } from '../resilience/timeout.ts';
import { actorOf, type Call, type CallerModel, type CallFaults, type Failure } from './model.ts';
import { eachAttempt, isEndless } from './semantics/attempts.ts';
import type { CallerState, OpenCall } from './semantics/caller-state.ts';
import { bulkheadAbove, timeoutsToExhaust } from './semantics/policies.ts';
import { abandons, type CallerStep } from './semantics/step.ts';

/** A bulkhead, a breaker, or a failure of a service with a `capacity`. */
type Limit = Policy | Failure;

interface Load {
  readonly capacity: number;
  /** The most attempts that each caller awaits at once. */
  readonly awaited: Map<string, number>;
  /** The same for each slot of a handler, by its node. */
  readonly ofSlots: Map<string, Map<string, number>>;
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
  /** The services behind each breaker. A probe that waits there keeps it from closing. */
  readonly #guarded = new Map<Limit, Set<string>>();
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
  ): readonly CallerStep[] {
    const attempts = from.open.flatMap(eachAttempt);
    for (const open of attempts) {
      const { policies, service, gates } = open.call;
      for (const [layer, limit] of [...policies, ...service.failures].entries()) {
        if (gates?.some((gate) => gate.layer === layer)) continue;
        if ('kind' in limit && limit.kind === 'circuit-breaker')
          this.#noteBreaker(open, layer, steps);
        const load = this.#loadOf(limit);
        if (load === undefined) continue;
        const count = attempts.filter(({ call }) => hasLimit(call, limit)).length;
        noteAwaited(load, caller, count);
        for (const step of steps) noteAbandoned(load, caller, open, layer, step);
      }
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
    for (const [breaker, services] of this.#guarded)
      if ([...services].some((id) => this.#blocked.has(id))) this.#reach(breaker);
    for (const [limit, { capacity, awaited, abandoned, feelsFaults }] of this.#loads) {
      const all = [...awaited.values()].reduce((sum, count) => sum + count, 0);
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

  #noteBreaker(open: OpenCall, layer: number, steps: readonly CallerStep[]): void {
    const { policies, service, key } = open.call;
    const breaker = policies[layer] as Policy;
    this.#guarded.set(breaker, (this.#guarded.get(breaker) ?? new Set<string>()).add(service.id));
    const mayRecur = (step: CallerStep): boolean => {
      if (step.key !== key) return step.cost === undefined && abandons(step, open);
      if (step.type === 'timeout') return isFree(step, open) && step.whileBlocked !== true;
      if (step.type === 'respond' || step.limit === breaker) return false;
      const isTransient = step.isFailure === true && step.limit === undefined;
      return step.result !== undefined && 'error' in step.result && !isTransient;
    };
    const mayLoseProbe =
      (breaker.options as ResolvedBreakerOptions).probe === null &&
      (bulkheadAbove(policies, layer) >= 0 ||
        policies.some(({ options }) => (options as TimeoutOptions).cancelLosers === false));
    if (mayLoseProbe || service.isPool || steps.some(mayRecur)) this.#reach(breaker);
  }
}

const hasLimit = ({ policies, service }: Call, limit: Limit): boolean =>
  'kind' in limit ? policies.includes(limit) : service.failures.includes(limit);

/** With declared durations, the loss before a timeout has been counted. */
const isFree = ({ cost, isLost }: CallerStep, { idle }: OpenCall): boolean =>
  cost === undefined && isLost !== true && idle !== 'lost' && idle !== 'unanswered';

/** The slots of a reduced model stand for their node, which other searches see as a whole. */
function noteAwaited(load: Load, { id, node }: CallerModel, count: number): void {
  const counts = node ? (load.ofSlots.get(node.id) ?? new Map<string, number>()) : load.awaited;
  counts.set(id, Math.max(count, counts.get(id) ?? 0));
  if (node === undefined) return;
  load.ofSlots.set(node.id, counts);
  noteAwaited(
    load,
    node,
    [...counts.values()].reduce((sum, one) => sum + one),
  );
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
  if (!isFree(step, open)) return;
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
