/** The scenarios that replicated stores share: what their clients see of crashes and losses. */
import { constant, uniform } from '../../../model/data/distribution.ts';
import type { Scenario } from '../../../model/situation/scenario.ts';

export const fixedDelays = {
  latency: constant(10),
  forceLatency: constant(5),
  horizonMs: 5000,
} as const;

/** Operations for scenarios, taken from those that the clients declare. */
export const append = { type: 'APPEND', key: 'k1', value: 'c1.1 ' } as const;
const put = { type: 'PUT', key: 'k1', value: 'c1.2 ' } as const;
export const get = { type: 'GET', key: 'k1' } as const;

export const faultFree = {
  description: 'No faults: two clients put, append to and get one key.',
  ...fixedDelays,
  think: constant(300),
} as const satisfies Scenario;

/**
 * The client receives nothing during `outage`. Each protocol sets the outage to cover the response to the append, whose
 * timing depends on the protocol.
 */
export const lostResponse = (outage: { readonly atMs: number; readonly forMs: number }) =>
  ({
    description:
      'An append is executed but its response is lost: the client retries it, then reads.',
    parameters: { clients: 1 },
    ...fixedDelays,
    operations: [
      { process: 'c1', operation: put, afterMs: 300 },
      { process: 'c1', operation: append, afterMs: 200 },
      { process: 'c1', operation: get, afterMs: 100 },
    ],
    faults: [{ fault: 'partition', groups: [['c1']], direction: 'in', ...outage }],
  }) as const satisfies Scenario;

/**
 * Exposes stale reads: c2 only writes, and c1 only reads. A write would redirect c1 from a deposed leader to the new
 * one.
 */
export const readsBesideWrites = {
  description: 'One client only reads while another one only writes.',
  ...fixedDelays,
  think: uniform(0, 100),
  operations: [
    ...Array.from({ length: 8 }, () => ({ process: 'c1', operation: get })),
    ...Array.from({ length: 6 }, (_, index) => ({
      process: 'c2',
      operation: { type: 'PUT', key: 'k1', value: `c2.${index + 1} ` },
    })),
  ],
} as const satisfies Scenario;

export const lostMessages = {
  description: 'Three in ten messages are lost during the first second.',
  ...fixedDelays,
  faults: [{ fault: 'loss', probability: 0.3, atMs: 0, forMs: 1000 }],
} as const satisfies Scenario;

export const crashes = {
  description: 'Each server is down once, one after the other.',
  parameters: { operations: 8 },
  ...fixedDelays,
  think: constant(100),
  faults: [
    { fault: 'crash', node: 's1', atMs: 500, forMs: 400 },
    { fault: 'crash', node: 's2', atMs: 1000, forMs: 400 },
    { fault: 'crash', node: 's3', atMs: 1500, forMs: 400 },
  ],
} as const satisfies Scenario;
