/** Raft's timers under XState's own interpreter, which starts an additional timer for each delayed `raise`. */

import { expect, test } from 'vitest';
import { createActor, SimulatedClock } from 'xstate';
import type { ServerInput } from '../../../src/protocols/logs/raft/core/state.ts';
import { server } from '../../../src/protocols/logs/raft/server.ts';

const input: ServerInput = {
  self: 's2',
  servers: ['s1', 's2', 's3'],
  lastTerm: 9,
  standing: [],
  heartbeats: true,
  batch: 10,
  pipelining: true,
  preVote: false,
  checkQuorum: true,
  leaseMs: 0,
  snapshotEvery: 0,
  catchUpRounds: 1,
  durable: { term: 1, votedFor: null, log: [] },
  initial: null,
};
const heartbeat = {
  type: 'AppendEntries',
  term: 1,
  previous: { index: 0, term: 0 },
  entries: [],
  commit: 0,
  round: 0,
  from: 's1',
} as const;

test('a follower starts an election one election timeout after the last heartbeat', () => {
  const clock = new SimulatedClock();
  const actor = createActor(server, { clock, input }).start();
  const currentState = (): unknown => {
    const { value, context } = actor.getSnapshot();
    return [clock.now(), value, context.hearsLeader];
  };
  for (let heartbeats = 0; heartbeats < 8; heartbeats++) {
    clock.increment(50);
    actor.send(heartbeat);
  }
  clock.increment(149);
  expect(currentState()).toEqual([549, 'follower', true]);
  clock.increment(1);
  expect(currentState()).toEqual([550, 'candidate', false]);
});
