/** Compares the protocol table with the papers, in deployments other than the default. */
import { describe, expect, test } from 'vitest';
import { measureProtocolCosts } from '../../src/studies/commit/protocol-costs.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { measureProtocols } from '../../src/studies/protocols/measure-protocols.ts';

const rowsOf = (settings: Record<string, unknown>, requests: number) =>
  measureProtocols(deploymentFrom(settings), { requests, failovers: 5 }, 1).data.rows;

test('commit protocols are timed and counted alike: Paxos Commit needs one more delay than 2PC', () => {
  // Gray and Lamport 2006, figure 4; 3N and 5N messages: Bernstein, Hadzilacos and Goodman 1987, 7.4 and 7.5.
  // Forced writes are N + 1 for 2PC and N + F + 1 for Paxos Commit in the same figure.
  expect(
    measureProtocolCosts(1).map((row) => [row.answerMs, row.messages, row.forcedWrites]),
  ).toEqual([
    [30, 9, 4],
    [50, 15, 4],
    [40, 14, 5],
  ]);
});

describe('five nodes, 7 ms apart, with fsyncs of 3 ms', () => {
  const rows = rowsOf({ nodes: 5, p50Ms: 7, p99Ms: 7, fsyncMs: 3 }, 20);

  test('tolerate and survive what the literature says', () => {
    expect(
      rows.map((row) => [row.protocol, row.tolerated, row.leaderCrash, row.partition]),
    ).toEqual([
      ['Two-phase commit', 0, 'blocks', 'blocks'],
      ['Three-phase commit', 4, 'continues', 'disagrees'],
      ['Paxos Commit', 2, 'continues', 'continues'],
      ['Multi-Paxos', 2, 'continues', 'continues'],
      ['Raft', 2, 'continues', 'continues'],
      ['Saga', 0, 'blocks', 'blocks'],
    ]);
  });

  test('send as many messages as the formulas give', () => {
    // Paxos Commit: (N + 1)(F + 3) - 4 in the paper, plus 2 here because the leader shares no node with an acceptor.
    expect(rows.map(({ messages }) => messages)).toEqual([3 * 5, 5 * 5, 6 * 5 - 4 + 2, 8, 8, 6]);
  });

  test('take as long as their round trips and sequential fsyncs', () => {
    expect(rows.map(({ roundTrips }) => roundTrips)).toEqual([1, 2, 1.5, 1, 1, 3]);
    for (const { protocol, roundTrips, sequentialFsyncs, p50Ms } of rows)
      expect(p50Ms?.value, protocol).toBeCloseTo(14 * roundTrips + 3 * sequentialFsyncs, 2);
  });

  test('fail over after one or two timeouts, or not at all', () => {
    for (const { leaderCrash, failoverMs } of rows)
      if (leaderCrash === 'blocks') expect(failoverMs).toBeNull();
      else expect(Math.round((failoverMs?.value ?? 0) / 1000)).toBeOneOf([1, 2]);
  });
});

test('loss aborts commits, and a log without group commit is limited by its disk', () => {
  const rows = rowsOf({ lossPercent: 5, fsyncMs: 10, perSecond: 300 }, 250);
  const rowOf = (name: string) => rows.find(({ protocol }) => protocol === name);
  // At least one of six messages is lost in 1 - 0.95^6 = 26 % of the transactions.
  expect((rowOf('Two-phase commit')?.failed ?? 0) / 250).toBeCloseTo(0.26, 1);
  expect(rowOf('Two-phase commit')?.isLoaded).toBe(false);
  // One fsync of 10 ms for each command: about 100 per second.
  expect(rowOf('Multi-Paxos')?.sustainedPerSecond).toBeGreaterThan(80);
  expect(rowOf('Multi-Paxos')?.sustainedPerSecond).toBeLessThan(120);
  expect(rowOf('Raft')).toMatchObject({ failed: 0, sustainedPerSecond: null });
});
