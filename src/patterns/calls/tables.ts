/**
 * Interns the states of each service and each caller as integers, and memoises their steps. So the user's code runs once
 * for each state of a service and request, and once for each position of a program and response.
 */

import { Interner } from '../../checker/rows/interner.ts';
import { deepFreeze } from '../../model/data/plain-data.ts';
import type { Result } from './call-data.ts';
import { type CallerState, callerKey, dataKey, requestKey } from './caller-state.ts';
import { type Arrival, callerRules } from './caller-steps.ts';
import { CallFairness } from './fairness.ts';
import type { Call, CallerModel, CallFaults, CallModel, ServiceModel } from './model.ts';
import { Needs } from './needs.ts';
import type { CallerStep } from './step.ts';

/** The label of a transition. `kind` is its fairness kind. */
export type Step = { readonly kind: number } & (
  | CallerEdge
  | {
      readonly of: 'service';
      readonly service: ServiceModel;
      readonly name: string;
      readonly target: number;
    }
  | { readonly of: 'orchestrator'; readonly cost: 'timeouts' | 'crashes' }
  | { readonly of: 'nobody' }
);

export interface CallerEdge {
  readonly of: 'caller';
  readonly kind: number;
  readonly caller: CallerModel;
  readonly from: CallerState;
  readonly step: CallerStep;
  /** The next state of the caller. */
  readonly target: number;
  readonly timeouts: number;
  readonly crashes: number;
  /** The request that must be unable to execute. */
  readonly blocked: Request | undefined;
}

interface Execution {
  readonly state: number;
  /** Twice the id of the result, plus one if the state has changed. */
  readonly outcome: number;
}

/** A distinct request, with its executions in each state of its service. */
export interface Request {
  readonly service: number;
  executionsIn(state: number): readonly Execution[];
}

interface CallerMoves {
  readonly local: readonly CallerEdge[];
  readonly arrivals: readonly {
    readonly request: Request;
    readonly isAbandoned: boolean;
    edgesFor(outcome: number): readonly CallerEdge[];
  }[];
}

/** Memoises a function of a small integer. */
export function byIndex<T>(compute: (index: number) => T): (index: number) => T {
  const values: T[] = [];
  return (index) => (values[index] ??= compute(index));
}

function dataTable<T>() {
  const table = new Interner<T>();
  return { all: table.all, idOf: (data: T) => table.of(dataKey(data), deepFreeze(data)) };
}

export type Tables = ReturnType<typeof createTables>;

/** The service or caller with the most states. */
export function largestPart({ services, callers }: Tables) {
  return [
    ...services.map(({ service, states }) => ({
      kind: 'service',
      name: service.id,
      states: states.all.length,
    })),
    ...callers.map(({ caller: { kind, id }, states }) => ({
      kind,
      name: id,
      states: states.length,
    })),
  ].reduce((largest, part) => (part.states > largest.states ? part : largest));
}

/** With `isExact`, the steps that over-approximate the real system are left out. */
export function createTables(
  model: CallModel,
  faults: CallFaults,
  { hasLosses, isExact }: { readonly hasLosses: boolean; readonly isExact: boolean },
) {
  const fairness = new CallFairness();
  const needs = new Needs();
  const results = dataTable<Result>();
  const requests = new Map<string, Request>();

  const services = model.services.map((service) => {
    const states = dataTable<unknown>();
    states.idOf(service.initial);
    const timers = byIndex((state) =>
      service.timers(states.all[state]).map(({ name, state: next }) => {
        const kind = fairness.ofTimer(service.id, name);
        return { of: 'service', service, name, kind, target: states.idOf(next) } as const;
      }),
    );
    return { service, states, timers };
  });

  function requestOf(call: Call): Request {
    const known = requests.get(requestKey(call));
    if (known !== undefined) return known;
    const service = model.services.indexOf(call.service);
    const { states } = services[service] as (typeof services)[number];
    const executionsIn = byIndex((before) => {
      const executions = call.service.execute(states.all[before], call.request);
      if (executions.length === 0) needs.noteBlocked(call);
      return executions.map(({ state, result }) => {
        const after = state === states.all[before] ? before : states.idOf(state);
        return { state: after, outcome: 2 * results.idOf(result) + (after === before ? 0 : 1) };
      });
    });
    requests.set(requestKey(call), { service, executionsIn });
    return requestOf(call);
  }

  const callers = model.callers.map((caller) => {
    const rules = callerRules(caller, faults);
    const states = new Interner<CallerState>();
    const outcomes = dataTable<unknown>();
    outcomes.idOf(undefined);
    const mayRepeat = (call: Call): boolean => rules.mayRepeat(call) || faults.failover;
    const idOf = (state: CallerState): number => {
      needs.noteState(caller, state, mayRepeat);
      return states.of(callerKey(state), state);
    };
    idOf(rules.initial);
    const edges = (
      from: CallerState,
      steps: readonly CallerStep[],
      hasEffect = false,
    ): readonly CallerEdge[] => {
      return steps
        .filter(({ isApproximate }) => !(isExact && isApproximate))
        .map((step) => ({
          of: 'caller',
          kind: fairness.ofStep(caller, from, step, hasEffect),
          caller,
          from,
          step,
          target: idOf(step.next),
          timeouts: step.cost === 'timeouts' ? 1 : 0,
          crashes: step.cost === 'crashes' ? 1 : 0,
          blocked: step.whileBlocked === true ? requestOf(step.call as Call) : undefined,
        }));
    };
    const moves = byIndex((id): CallerMoves => {
      const state = states.all[id] as CallerState;
      const arrival = ({ call, isAbandoned = false, steps }: Arrival) => ({
        request: requestOf(call),
        isAbandoned,
        edgesFor: byIndex((outcome) =>
          edges(state, steps(results.all[outcome >> 1] as Result), outcome % 2 === 1),
        ),
      });
      return {
        local: edges(state, [
          ...rules.localSteps(state),
          ...(hasLosses ? rules.losses(state) : []),
        ]),
        arrivals: rules.arrivals(state).map(arrival),
      };
    });
    return {
      caller,
      states: states.all,
      outcomes,
      moves,
      afterRestart: byIndex((id) => idOf(rules.afterRestart(states.all[id] as CallerState))),
      outcomeOf: byIndex((id) => {
        const { hasEnded, position } = states.all[id] as CallerState;
        return hasEnded ? outcomes.idOf(position.outcome?.data) : 0;
      }),
    };
  });

  return { services, callers, fairness, needs };
}
