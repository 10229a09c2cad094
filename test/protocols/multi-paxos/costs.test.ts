/**
 * Compares the messages, forced writes and delays of Multi-Paxos with the published formulas
 * (test/calibration/paxos-costs.json). Counts 2a and 2b messages for each slot, 1a and 1b messages for a leader change,
 * and the forced writes of all servers. Commits are piggybacked on later 2a messages and heartbeats. Heartbeats and
 * client messages are not included.
 */
import { describe, expect, test } from 'vitest';
import { constant, type Run, run } from '../../../src/index.ts';
import { multiPaxos } from '../../../src/protocols/index.ts';
import { evaluate } from '../../calibration/formula.ts';
import oracle from '../../calibration/paxos-costs.json' with { type: 'json' };

function cost(id: string) {
  const formulas = oracle.costs.find((cost) => cost.id === id);
  if (formulas === undefined) throw new Error(`the calibration data have no cost formula ${id}`);
  return formulas;
}

function runFaultFree(servers: number, commands: number, writeMs = 5): Run {
  const parameters = { servers, commands, clients: 1, firstLeader: true };
  const settings = { latency: constant(10), forceLatency: constant(writeMs) };
  const result = run(multiPaxos, { seed: 1, scenario: 'fault-free', parameters, ...settings });
  expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
  return result;
}
const sent = ({ metrics }: Run, type: string): number => metrics.messagesByType[type]?.sent ?? 0;

const steadyState = cost('multiPaxosSteadyState');
const leaderChange = cost('multiPaxosLeaderChange');

describe.each([2, 3, 4, 5, 7, 9])('n = %i', (n) => {
  test(`a slot costs ${steadyState.messages} messages and ${steadyState.forcedWrites} forced writes`, () => {
    const [oneSlot, fiveSlots] = [runFaultFree(n, 1), runFaultFree(n, 5)];
    for (const [slots, result] of [
      [1, oneSlot],
      [5, fiveSlots],
    ] as const) {
      const messages = evaluate(steadyState.messages ?? '', { n }) * slots;
      expect(sent(result, '2a') + sent(result, '2b')).toBe(messages);
    }
    const perSlot = (fiveSlots.metrics.writes.forced - oneSlot.metrics.writes.forced) / 4;
    expect(perSlot).toBe(evaluate(steadyState.forcedWrites ?? '', { n }));
  });

  test(`a leader change costs ${leaderChange.messages} messages and ${leaderChange.forcedWrites} forced writes`, () => {
    const result = runFaultFree(n, 1);
    expect(sent(result, '1a') + sent(result, '1b')).toBe(
      evaluate(leaderChange.messages ?? '', { n }),
    );
    const forced = result.metrics.writes.forced - evaluate(steadyState.forcedWrites ?? '', { n });
    expect(forced).toBe(evaluate(leaderChange.forcedWrites ?? '', { n }));
  });

  test(`the leader has learnt after ${steadyState.delaysToLearn} delays, a client after 4`, () => {
    const { maxMs, minMs } = runFaultFree(n, 5, 0).metrics.operations.latency;
    expect([minMs, maxMs]).toEqual([10 * ((steadyState.delaysToLearn ?? 0) + 2), 40]);
  });
});

test('equals the published rows', () => {
  for (const { n, multiPaxosSteadyState } of oracle.rows) {
    const result = runFaultFree(n, 3);
    expect((sent(result, '2a') + sent(result, '2b')) / 3).toBe(multiPaxosSteadyState);
  }
});

test('a single server needs no messages', () => {
  const result = runFaultFree(1, 3);
  expect(sent(result, '2a') + sent(result, '1a')).toBe(0);
  expect(result.metrics.writes.forced).toBe(4);
});
