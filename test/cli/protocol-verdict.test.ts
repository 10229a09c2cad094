/** The bounds and the parameters of a protocol's verdict. The expected words follow sections 7, 8 and 13 of the semantics. */
import { expect, test } from 'vitest';
import { createMachine } from 'xstate';
import {
  type CheckOptions,
  check,
  defineProcess,
  defineSystem,
  instantiate,
  variant,
} from '../../src/index.ts';
import type { NetworkOptions } from '../../src/model/system/network.ts';
import { describeParameters } from '../../src/reports/verdict/parameters-text.ts';
import { describeProtocolBounds } from '../../src/reports/verdict/protocol-bounds.ts';

const idle = defineSystem({
  name: 'idle',
  parameters: { servers: 3, terms: 2, candidates: 'any', preVote: false, leases: false },
  nodes: () => ({ node: defineProcess({ machine: createMachine({}) }) }),
  properties: [],
});

test.each<[NetworkOptions, CheckOptions, string]>([
  [
    { order: 'set' },
    {},
    'no crash or partition; messages can be lost, duplicated and reordered; timers',
  ],
  [{ order: 'duplicating' }, {}, 'can be duplicated and reordered, but not lost; timers'],
  [
    { order: 'fifo' },
    { scope: { copies: 2 } },
    'not lost or duplicated or reordered on a link; up to 2 copies',
  ],
  [{ loss: true, reliable: ['ACK'] }, {}, 'lost (except ACK) and reordered, but not duplicated'],
  [
    {},
    { scope: { partitions: 1 } },
    'but not duplicated; they are lost only if the receiver is down',
  ],
  [
    { loss: true, reliable: ['ACK'] },
    { scope: { crashes: 1 } },
    'any can be lost if its receiver is down',
  ],
  [{}, { scope: { crashes: 2, restarts: 0 } }, 'up to 2 crashes; no restart or partition;'],
  [
    {},
    { scope: { diskLosses: 1, lostForces: 2, failedWrites: 1 } },
    'up to 1 restart, 1 lost disk, 2 lost fsyncs and 1 failed write;',
  ],
  [{}, { timing: 'synchronous' }, 'only when no message can arrive'],
  [
    {},
    {
      timing: 'timed',
      scope: { tickMs: 5, ticks: 9, latency: '2..', forceLatency: 1, drift: '1/10', skew: 1 },
    },
    'ticks of 5 ms, up to tick 9; a message takes 2 or more ticks, and an fsync 1 tick; clocks drift by up to 1/10; clocks start up to 1 tick apart',
  ],
])('the bounds of the network %j with %j', (network, options, words) => {
  const system = variant(idle, 'network', { network });
  expect(describeProtocolBounds(check(system, options), system)).toContain(words);
});

test('a proof lists its sizes and what its variant sets, and any other result only the changes', () => {
  const system = variant(idle, 'one', { parameters: { candidates: 's1' } });
  const { parameters } = instantiate(system, { leases: true });
  expect(
    [true, false].map((areBounds) => describeParameters(parameters, system, areBounds)),
  ).toEqual([
    'servers=3 terms=2 candidates=s1 leases=true, otherwise default parameters',
    'leases=true, otherwise default parameters',
  ]);
});
