import type { Loops } from 'counterpoint';

/** Poisson arrivals at the handler `api`, each with one of 200 keys. */
export const load = (perSecond: number, untilMs: number): Loops => [
  {
    loop: 'open',
    arrivals: { kind: 'poisson', perSecond },
    mix: [{ operation: { type: 'REQUEST', service: 'api' } }],
    fields: { call: { kind: 'serial' }, input: { kind: 'zipf', keys: 200 } },
    untilMs,
  },
];
