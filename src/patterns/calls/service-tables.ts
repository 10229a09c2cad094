/** The states and steps of the services. They do not depend on the faults, so all searches of a model share them. */
import { Interner } from '../../checker/rows/interner.ts';
import type { Result } from '../../model/data/call-data.ts';
import { deepFreeze } from '../../model/data/plain-data.ts';
import type { Call, CallModel } from './model.ts';
import { dataKey, requestKey } from './semantics/caller-state.ts';

export interface Execution {
  readonly state: number;
  /** Twice the id of the result, plus one if the state has changed. */
  readonly outcome: number;
}

/** Memoises a function of a small integer. */
export function byIndex<T>(compute: (index: number) => T): (index: number) => T {
  const values: T[] = [];
  return (index) => (values[index] ??= compute(index));
}

export function dataTable<T>() {
  const table = new Interner<T>();
  return { all: table.all, idOf: (data: T) => table.of(dataKey(data), deepFreeze(data)) };
}

/** Models that differ only in their properties have the same services. */
const shared = new WeakMap<CallModel['services'], ReturnType<typeof createServiceTables>>();

export function serviceTables({ services }: CallModel) {
  const tables = shared.get(services) ?? createServiceTables(services);
  shared.set(services, tables);
  return tables;
}

/** Frees the memory. Later searches of the model start with empty tables. */
export function forgetServiceTables({ services }: CallModel): void {
  shared.delete(services);
}

function createServiceTables(models: CallModel['services']) {
  const results = dataTable<Result>();
  const services = models.map((service) => {
    const states = dataTable<unknown>();
    states.idOf(service.initial);
    const timers = byIndex((state) =>
      service
        .timers(states.all[state])
        .map(({ name, state: next, isAlert }) => ({ name, target: states.idOf(next), isAlert })),
    );
    return { service, states, timers };
  });
  const requests = new Map<string, (state: number) => readonly Execution[]>();

  /** By the state of the call's service. */
  function executionsOf(call: Call): (state: number) => readonly Execution[] {
    const { service, request } = call;
    const { states } = services[models.indexOf(service)] as (typeof services)[number];
    const executionsIn =
      requests.get(requestKey(call)) ??
      byIndex((before) =>
        service.execute(states.all[before], request).map(({ state, result }) => {
          const after = state === states.all[before] ? before : states.idOf(state);
          return { state: after, outcome: 2 * results.idOf(result) + (after === before ? 0 : 1) };
        }),
      );
    requests.set(requestKey(call), executionsIn);
    return executionsIn;
  }

  return { results: results.all, services, executionsOf };
}
