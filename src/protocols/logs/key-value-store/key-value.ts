/** A key-value store of strings as a state machine, and its operations `put`, `append` and `get`. */
import type { StateMachine } from './state-machine.ts';

export interface StoreWrite {
  readonly f: 'put' | 'append';
  readonly key: string;
  readonly value: string;
}

export interface StoreQuery {
  readonly f: 'get';
  readonly key: string;
}

/** An operation of a client. It is flat so that a workload can generate the key and the value. */
export type StoreOperation =
  | { readonly type: 'PUT' | 'APPEND'; readonly key: string; readonly value: string }
  | { readonly type: 'GET'; readonly key: string };

type StoreState = Readonly<Record<string, string>>;

/** The key-value state machine. A `get` can be served by `read`, or go through the log like a write. */
export const keyValueStore: StateMachine = {
  initial: {},
  apply(state, command) {
    const store = state as StoreState;
    const operation = command as unknown as StoreWrite | StoreQuery;
    const text = valueOfKey(store, operation.key);
    if (operation.f === 'get') return { state, result: text };
    const next = operation.f === 'append' ? text + operation.value : operation.value;
    return { state: { ...store, [operation.key]: next }, result: null };
  },
  read: (state, query) => valueOfKey(state as StoreState, (query as unknown as StoreQuery).key),
};

function valueOfKey(store: StoreState, key: string): string {
  return Object.hasOwn(store, key) ? (store[key] as string) : '';
}

/** The state machine's command for an operation. */
export function storeCommand(operation: StoreOperation): StoreWrite | StoreQuery {
  const { key } = operation;
  switch (operation.type) {
    case 'GET':
      return { f: 'get', key };
    case 'PUT':
      return { f: 'put', key, value: operation.value };
    case 'APPEND':
      return { f: 'append', key, value: operation.value };
  }
}

/** A client's default operations: it puts, appends to and gets each key in turn. */
export function storeOperations(
  client: string,
  count: number,
  keys: number,
): readonly StoreOperation[] {
  return Array.from({ length: count }, (_, index): StoreOperation => {
    const key = `k${(index % keys) + 1}`;
    const value = `${client}.${index + 1} `;
    const kind = (index + Number(client.slice(1))) % 3;
    if (kind === 0) return { type: 'GET', key };
    return { type: kind === 1 ? 'APPEND' : 'PUT', key, value };
  });
}
