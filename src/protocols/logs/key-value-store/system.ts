/** The parts of a replicated store's system that do not depend on its protocol: parameters and the fault model. */
import { integer } from '../../../model/data/parameters.ts';

export const storeParameters = {
  clients: integer(2, { min: 1, max: 100, description: 'clients, named c1, c2, ...' }),
  operations: integer(4, {
    min: 0,
    max: 1000,
    description: 'operations per client, cycling through append, put and get',
  }),
  keys: integer(1, {
    min: 1,
    max: 100,
    description: 'the number of keys that the operations cycle through',
  }),
  sessions: {
    kind: 'parameter',
    default: true,
    description: 'clients register sessions, so that a retried request is executed only once',
  },
  sessionsKept: integer(100, {
    min: 1,
    max: 10_000,
    description: 'sessions that the servers keep; the least recently used expires',
  }),
} as const;

/** The values that fuzzing tries: more clients, longer histories, and sessions that expire. */
export const fuzzedStoreParameters = {
  clients: [3],
  operations: [12, 20],
  sessionsKept: [1],
} as const;

/** The network and the default scope of a check. */
export const storeFaultModel = {
  network: { order: 'unordered', loss: true, duplication: true },
  scope: { crashes: 1, failedWrites: 1, duplication: false },
} as const;
