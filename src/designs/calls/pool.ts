/**
 * The pool of a handler, as a service of the call level. A caller's request is admitted to a slot, and its response is
 * collected under a ticket. The handler's node takes the request and leaves the response. A queue is the blocked requests.
 */
import { describeCall } from '../../model/data/call-text.ts';
import type { Call, ServiceModel } from '../../patterns/calls/model.ts';
import { failuresOf } from '../../patterns/calls/semantics/failures.ts';
import { resolveOptions } from '../../patterns/services/options.ts';
import { snapshotOf } from '../data.ts';
import type { Handler } from '../process.ts';
import type { Result } from '../store.ts';

interface Slot {
  /** Absent if nobody waits for the response. */
  readonly ticket?: string | undefined;
  /** Present until the node has taken it. */
  readonly request?: { readonly input: unknown } | undefined;
}

interface Pool {
  readonly slots: Readonly<Record<string, Slot>>;
  readonly responses: Readonly<Record<string, Result>>;
}

export type PoolRequest =
  | { readonly action: 'admit'; readonly input: unknown; readonly ticket?: string }
  | { readonly action: 'collect' | 'withdraw'; readonly ticket: string }
  | { readonly action: 'take'; readonly from: number; readonly to?: number }
  | { readonly action: 'reset' }
  | { readonly action: 'respond'; readonly slot: string; readonly result: Result };

type Way = { readonly state: Pool; readonly result: Result };

export function poolModel(name: string, { capacity }: Handler): ServiceModel {
  const options = resolveOptions(name, capacity);
  const done = { output: null };

  function ways(pool: Pool, request: PoolRequest): readonly Way[] {
    const slots = Object.entries(pool.slots);
    const withSlot = (slot: string, content?: Slot) =>
      ({ ...pool, slots: { ...pool.slots, [slot]: content } }) as Pool;
    switch (request.action) {
      case 'admit': {
        if (slots.length >= options.concurrency)
          return options.queue === 0 ? [{ state: pool, result: { error: 'full' } }] : [];
        const { input, ticket } = request;
        let free = 1;
        while (free in pool.slots) free++;
        // A caller uses a ticket again only when it no longer waits for the earlier response.
        const { [ticket ?? '']: _, ...responses } = pool.responses;
        const others = slots.map(([at, slot]) => [
          at,
          slot.ticket === ticket ? { request: slot.request } : slot,
        ]);
        const admitted = Object.fromEntries([...others, [free, { ticket, request: { input } }]]);
        return [{ state: { slots: admitted, responses }, result: { ...done, fate: 'admitted' } }];
      }
      case 'collect': {
        const { [request.ticket]: result, ...responses } = pool.responses;
        if (result !== undefined) return [{ state: { ...pool, responses }, result }];
        const isRunning = slots.some(([, { ticket }]) => ticket === request.ticket);
        return isRunning ? [] : [{ state: pool, result: { ...done, fate: 'lost' } }];
      }
      case 'withdraw':
        return slots
          .filter(([, { ticket }]) => ticket === request.ticket)
          .map(([at, { request }]) => ({ state: withSlot(at, { request }), result: done }));
      case 'take': {
        const { from, to = Infinity } = request;
        return slots.flatMap(([slot, { ticket, request }]) =>
          request === undefined || Number(slot) < from || Number(slot) > to
            ? []
            : { state: withSlot(slot, { ticket }), result: { output: { slot, ...request } } },
        );
      }
      case 'respond': {
        const ticket = pool.slots[request.slot]?.ticket;
        const responses = { ...pool.responses, ...(ticket && { [ticket]: request.result }) };
        return [{ state: { ...withSlot(request.slot), responses }, result: done }];
      }
      case 'reset':
        return [{ state: { ...pool, slots: {} }, result: done }];
    }
  }

  return {
    id: name,
    isPool: true,
    initial: { responses: {}, slots: {} } satisfies Pool,
    failures: options.queue === 0 ? [] : failuresOf(options),
    execute: (pool, request) =>
      ways(pool as Pool, request as PoolRequest).map((way) => ({
        state: way.state === pool ? pool : snapshotOf(way.state, `the pool of ${name}`),
        result: way.result,
      })),
    timers: () => [],
    visible: () => null,
  };
}

export const poolCall = (
  pool: ServiceModel,
  key: string,
  request: PoolRequest,
  text: string,
): Call => ({
  key,
  service: pool,
  request,
  text,
  policies: [],
  keys: 'none',
  executesDuplicates: true,
  isReadOnly: false,
});

/** A call of a handler by the caller with this id. By itself it is a request whose response nobody waits for. */
export function handlerCall(pool: ServiceModel, caller: string, key: string, input: unknown): Call {
  const call = (request: PoolRequest) => poolCall(pool, key, request, describeCall(pool.id, input));
  return {
    ...call({ action: 'admit', input }),
    halves(attempt) {
      const ticket = `${caller} ${key} ${attempt}`;
      return {
        request: call({ action: 'admit', input, ticket }),
        response: call({ action: 'collect', ticket }),
        withdrawal: call({ action: 'withdraw', ticket }),
      };
    },
  };
}
