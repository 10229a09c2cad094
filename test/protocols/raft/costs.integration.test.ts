/** Compares the messages, forced writes and delays of Raft with test/calibration/raft-costs.json. */
import { describe, expect, test } from 'vitest';
import { constant, type Run, run } from '../../../src/index.ts';
import { raft } from '../../../src/protocols/index.ts';
import { evaluate } from '../../calibration/formula.ts';
import costs from '../../calibration/raft-costs.json' with { type: 'json' };

const [commitOneEntry, cleanElection] = costs.items;

/** s1 leads, heartbeats do not interfere, and the client sends its request once the cluster is idle. */
function runSteadyState(
  servers: number,
  commands: number,
  latencyMs = 10,
  writeMs = 5,
  clients = 1,
): Run {
  const parameters = {
    servers,
    clients,
    commands,
    standing: 's1',
    electionMinMs: 150,
    electionMaxMs: 150,
    heartbeatMs: 600_000,
  };
  return run(raft, {
    seed: 1,
    parameters,
    latency: constant(latencyMs),
    forceLatency: constant(writeMs),
    think: constant(400),
    horizonMs: 1000,
    trace: true,
  });
}

describe('an election without competition', () => {
  test.each([1, 2, 3, 4, 5, 7])(`costs ${cleanElection?.messages} messages: n = %d`, (n) => {
    let sent = 0;
    let forced = 0;
    const { trace } = runSteadyState(n, 0);
    for (const { effects } of trace) {
      for (const { type } of effects) {
        if (type === 'send') sent += 1;
        if (type === 'replace') forced += 1;
      }
      if (effects.some((effect) => effect.type === 'mark' && effect.name === 'elected')) break;
    }
    expect(sent).toBe(evaluate(cleanElection?.messages ?? '', { n }));
    expect(forced).toBe(evaluate(cleanElection?.forcedWrites ?? '', { n }));
  });
});

describe('a command at a leader', () => {
  test.each([1, 2, 3, 4, 5, 7])(`costs ${commitOneEntry?.messages} messages: n = %d`, (n) => {
    const [baseline, result] = [runSteadyState(n, 0), runSteadyState(n, 1)];
    const clientMessages = 2;
    expect(result.metrics.operations.returned).toBe(1);
    expect(result.metrics.messages.sent - baseline.metrics.messages.sent - clientMessages).toBe(
      evaluate(commitOneEntry?.messages ?? '', { n }),
    );
    expect(result.metrics.writes.forced - baseline.metrics.writes.forced).toBe(
      evaluate(`${commitOneEntry?.forcedWrites}`, { n }),
    );
  });

  test('equals the published rows', () => {
    for (const { n, commitOneEntryMessages, cleanElectionMessages } of costs.rows) {
      expect(evaluate(commitOneEntry?.messages ?? '', { n })).toBe(commitOneEntryMessages);
      expect(evaluate(cleanElection?.messages ?? '', { n })).toBe(cleanElectionMessages);
    }
  });

  test.each([
    [10, 0, 40],
    [7, 0, 28],
    // The leader's and the followers' forced writes overlap, so only one adds to the latency.
    [10, 5, 45],
    [10, 18, 58],
  ])(
    'gets a response after 4 delays and one forced write: d = %d, w = %d',
    (latencyMs, writeMs, expectedMs) => {
      expect(runSteadyState(3, 1, latencyMs, writeMs).metrics.operations.latency.maxMs).toBe(
        expectedMs,
      );
    },
  );

  test(`over a wide-area network: ${costs.wanCommitLatency.formula}`, () => {
    const roundTrips = { s2: 200, s3: 20, s4: 100, s5: 60 };
    const links = Object.entries({ ...roundTrips, c1: 14 }).flatMap(([node, ms]) =>
      [
        { from: 's1', to: node },
        { from: node, to: 's1' },
      ].map((link) => ({ ...link, latency: constant(ms / 2) })),
    );
    const { metrics } = run(raft, {
      seed: 1,
      parameters: { servers: 5, commands: 3, standing: 's1', heartbeatMs: 75 },
      forceLatency: constant(0),
      think: constant(700),
      horizonMs: 4000,
      links,
    });
    const [, secondFastestMs] = Object.values(roundTrips).toSorted((a, b) => a - b);
    expect(metrics.operations.returned).toBe(3);
    expect([metrics.operations.latency.minMs, metrics.operations.latency.maxMs]).toEqual([
      14 + (secondFastestMs ?? 0),
      14 + (secondFastestMs ?? 0),
    ]);
  });
});

describe('many commands at once', () => {
  test('commands that arrive while the disk is busy are written and sent as one batch', () => {
    const clients = 20;
    const [baseline, result] = [
      runSteadyState(3, 0, 10, 5, clients),
      runSteadyState(3, 1, 10, 5, clients),
    ];
    expect(result.metrics.operations.returned).toBe(clients);
    const appendEntriesSent = (run: Run) => run.metrics.messagesByType.AppendEntries?.sent ?? 0;
    // The first command is sent alone, and the other nineteen in one batch.
    expect(appendEntriesSent(result) - appendEntriesSent(baseline)).toBe(2 * 2);
    expect(result.metrics.writes.forced - baseline.metrics.writes.forced).toBe(2 * 3);
  });

  test('entries are pipelined before earlier ones are acknowledged', () => {
    const runWith = (pipelining: boolean) =>
      run(raft, {
        seed: 1,
        parameters: { clients: 3, commands: 1, standing: 's1', heartbeatMs: 600_000, pipelining },
        operations: [1, 2, 3].map((client) => ({
          process: `c${client}`,
          operation: { type: 'SUBMIT', command: `c${client}.1` },
          afterMs: 400 + 7 * client,
        })),
        latency: constant(10),
        forceLatency: constant(0),
        horizonMs: 2000,
      });
    const appendEntriesBytes = (pipelining: boolean): number =>
      runWith(pipelining).metrics.messagesByType.AppendEntries?.bytes ?? 0;
    expect(runWith(true).metrics.operations.latency.maxMs).toBe(40);
    // Without pipelining, unacknowledged entries are resent with each new entry.
    expect(appendEntriesBytes(false)).toBeGreaterThan(appendEntriesBytes(true));
  });
});
