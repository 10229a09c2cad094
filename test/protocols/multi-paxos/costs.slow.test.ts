/**
 * Compares the messages, forced writes and delays of Multi-Paxos with the published formulas
 * (test/calibration/paxos-costs.json). Counted are 2a and 2b for each slot, 1a and 1b for a leader change, and the
 * forced writes of all servers. Commits are piggybacked on later 2a messages and heartbeats. Heartbeats and client
 * messages are not included.
 */
import { describe, expect, test } from 'vitest';
import { constant, type Run, run } from '../../../src/index.ts';
import { multiPaxos } from '../../../src/protocols/index.ts';
import { evaluate } from '../../calibration/formula.ts';
import oracle from '../../calibration/paxos-costs.json' with { type: 'json' };

function cost(id: string) {
  const found = oracle.costs.find((cost) => cost.id === id);
  if (found === undefined) throw new Error(`no cost ${id}`);
  return found;
}

function runFaultFree(servers: number, commands: number, writeMs = 5): Run {
  const parameters = { servers, commands, clients: 1, firstLeader: true };
  const settings = { latency: constant(10), forceLatency: constant(writeMs) };
  const result = run(multiPaxos, { seed: 1, scenario: 'fault-free', parameters, ...settings });
  expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
  return result;
}
const sent = ({ metrics }: Run, type: string): number => metrics.messagesByType[type]?.sent ?? 0;

const steady = cost('multiPaxosSteadyState');
const change = cost('multiPaxosLeaderChange');

describe.each([2, 3, 4, 5, 7, 9])('n = %i', (n) => {
  test(`a slot costs ${steady.messages} messages and ${steady.forcedWrites} forced writes`, () => {
    const [one, five] = [runFaultFree(n, 1), runFaultFree(n, 5)];
    for (const [slots, result] of [
      [1, one],
      [5, five],
    ] as const) {
      const messages = evaluate(steady.messages ?? '', { n }) * slots;
      expect(sent(result, '2a') + sent(result, '2b')).toBe(messages);
    }
    const perSlot = (five.metrics.writes.forced - one.metrics.writes.forced) / 4;
    expect(perSlot).toBe(evaluate(steady.forcedWrites ?? '', { n }));
  });

  test(`a leader change costs ${change.messages} messages and ${change.forcedWrites} forced writes`, () => {
    const result = runFaultFree(n, 1);
    expect(sent(result, '1a') + sent(result, '1b')).toBe(evaluate(change.messages ?? '', { n }));
    const forced = result.metrics.writes.forced - evaluate(steady.forcedWrites ?? '', { n });
    expect(forced).toBe(evaluate(change.forcedWrites ?? '', { n }));
  });

  test(`the leader has learnt after ${steady.delaysToLearn} delays, a client after 4`, () => {
    const { maxMs, minMs } = runFaultFree(n, 5, 0).metrics.operations.latency;
    expect([minMs, maxMs]).toEqual([10 * ((steady.delaysToLearn ?? 0) + 2), 40]);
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
