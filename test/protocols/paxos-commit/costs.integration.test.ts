/**
 * Compares the messages, stable writes and delays of Paxos Commit with Gray and Lamport's table, rows and per-step sums
 * (test/calibration/gray-lamport-costs.json), under each accounting convention.
 */
import { describe, expect, test } from 'vitest';
import type { AnySystem } from '../../../src/index.ts';
import { fasterPaxosCommit, paxosCommit } from '../../../src/protocols/index.ts';
import { evaluate } from '../../calibration/formula.ts';
import costs from '../../calibration/gray-lamport-costs.json' with { type: 'json' };
import { markTimes, runFaultFree, type Settings, sent } from './measured.ts';

/** The accounting conventions of the paper, and which roles share a node in each. */
const placements = {
  naive: 'apart',
  noColocation: 'leader-is-acceptor',
  colocated: 'co-located',
} as const;

const protocols = [
  ['paxosCommit', paxosCommit as AnySystem],
  ['fasterPaxosCommit', fasterPaxosCommit as AnySystem],
] as const;

const row = (id: string) =>
  costs.table.find((candidate) => candidate.id === id) as (typeof costs.table)[0];
const sizes = [0, 1, 2, 3].flatMap((f) => Array.from({ length: 10 }, (_, n) => ({ n: n + 1, f })));

describe.each(protocols)('%s: a commit without faults', (name, system) => {
  const messageFormula = row('messagesNoColocation')[name];
  test(`costs ${messageFormula} messages without co-location`, () => {
    for (const { n, f } of sizes) {
      const result = runFaultFree(system, { n, f }, { placement: placements.noColocation });
      expect(result.metrics.messages.sent, `N = ${n}, F = ${f}`).toBe(
        evaluate(messageFormula, { N: n, F: f }),
      );
    }
  });

  const colocatedFormula = row('messagesColocated')[name];
  // The formula assumes that F + 1 acceptors share nodes with participants. An acceptor on its own node needs one more
  // vote message, and in the faster variant also one more response.
  const extraPerAcceptor = name === 'paxosCommit' ? 1 : 2;
  test(`costs ${colocatedFormula} messages with co-location, and ${extraPerAcceptor} more for each separate acceptor`, () => {
    for (const { n, f } of sizes) {
      const result = runFaultFree(system, { n, f }, { placement: placements.colocated });
      const formula = evaluate(colocatedFormula, { N: n, F: f });
      const extraMessages = extraPerAcceptor * Math.max(0, f + 1 - n);
      expect(result.metrics.messages.sent, `N = ${n}, F = ${f}`).toBe(formula + extraMessages);
    }
  });

  const writeFormula = row('stableWrites')[name];
  test(`costs ${writeFormula} stable writes, wherever the processes are`, () => {
    for (const placement of Object.values(placements))
      for (const { n, f } of sizes) {
        const { metrics } = runFaultFree(system, { n, f }, { placement });
        expect(metrics.writes.forced, `N = ${n}, F = ${f}`).toBe(
          evaluate(writeFormula, { N: n, F: f }),
        );
      }
  });

  test('equals the published rows', () => {
    for (const { n, f, messagesNoColocation, messagesColocated, stableWrites } of costs.rows) {
      const measured = (placement: string) => runFaultFree(system, { n, f }, { placement }).metrics;
      const separateMetrics = measured(placements.noColocation);
      const colocatedMetrics = measured(placements.colocated);
      expect([
        separateMetrics.messages.sent,
        colocatedMetrics.messages.sent,
        separateMetrics.writes.forced,
      ]).toEqual([messagesNoColocation[name], messagesColocated[name], stableWrites[name]]);
    }
  });

  test('at F = 0 equals two-phase commit, message by message and write by write', () => {
    for (let n = 1; n <= 10; n++) {
      const variables = { N: n, F: 0 };
      const { metrics } = runFaultFree(system, { n, f: 0 }, { placement: placements.noColocation });
      expect(metrics.messages.sent).toBe(
        evaluate(row('messagesNoColocation').twoPhaseCommit, variables),
      );
      expect(metrics.writes.forced).toBe(evaluate(row('stableWrites').twoPhaseCommit, variables));
      const colocated = runFaultFree(system, { n, f: 0 }, { placement: placements.colocated });
      expect(colocated.metrics.messages.sent).toBe(
        evaluate(row('messagesColocated').twoPhaseCommit, variables),
      );
    }
  });
});

/** The message types of each step in the paper's table. */
const typesOf = (step: string): readonly string[] => {
  if (step.startsWith('BeginCommit')) return ['BEGIN_COMMIT'];
  if (step.startsWith('Prepare')) return ['PREPARE'];
  if (step.startsWith('Commit')) return ['COMMIT'];
  return [/2a/.test(step) ? 'PHASE_2A' : 'PHASE_2B'];
};

describe('the sums by step', () => {
  const sums = costs.stepSums.sums.filter(({ protocol }) => protocol !== 'twoPhaseCommit');
  for (const { protocol, accounting, steps, total } of sums)
    test(`${protocol}, ${accounting}: ${total}`, () => {
      const system = protocols.find(([name]) => name === protocol)?.[1] as AnySystem;
      const placement = placements[accounting as keyof typeof placements];
      for (const { n, f } of sizes.filter((size) => size.n > size.f)) {
        const result = runFaultFree(system, { n, f }, { placement });
        const variables = { N: n, F: f };
        for (const { step, messages } of steps)
          for (const type of typesOf(step))
            expect(sent(result, type), `${step}, N = ${n}, F = ${f}`).toBe(
              evaluate(messages, variables),
            );
        expect(result.metrics.messages.sent).toBe(evaluate(total, variables));
        expect(Object.keys(result.metrics.messagesByType).length).toBeLessThanOrEqual(steps.length);
      }
    });

  test('without bundling 2b costs N (F + 1) messages instead of F + 1', () => {
    for (const { n, f } of sizes) {
      const result = runFaultFree(paxosCommit as AnySystem, { n, f }, { bundled: false });
      expect(sent(result, 'PHASE_2B')).toBe(n * (f + 1));
    }
  });
});

const timings: readonly Settings[] = [
  { d: 10, w: 5 },
  { d: 1, w: 0 },
  { d: 0, w: 3 },
  { d: 7, w: 11 },
  { d: 2.5, w: 0.25 },
];

describe.each(protocols)('%s: the delays', (name, system) => {
  const writeDelays = Number(row('stableWriteDelays')[name]);

  // The clock starts when the initiator is prepared: its vote is what begins the transaction.
  test.each(timings)(`without co-location, d = $d ms, w = $w ms`, ({ d, w }) => {
    const delays = Number(row('delaysNoColocation')[name]);
    for (const f of [1, 2, 3]) {
      const result = runFaultFree(
        system,
        { n: 5, f },
        { placement: placements.noColocation },
        { d, w },
      );
      const [started = Number.NaN] = markTimes(result, 'voted', /^p1$/);
      const times = markTimes(result, 'decided', /^p/);
      expect(times.map((time) => time - started)).toEqual([delays * d + writeDelays * w]);
    }
  });

  test.each(timings)(`with co-location, d = $d ms, w = $w ms`, ({ d, w }) => {
    const delays = Number(row('delaysColocated')[name]);
    for (const f of [1, 2, 3]) {
      const result = runFaultFree(
        system,
        { n: 5, f },
        { placement: placements.colocated },
        { d, w },
      );
      const times = markTimes(result, 'decided', /^p/);
      expect(Math.max(...times)).toBe(delays * d + writeDelays * w);
    }
  });

  test('at F = 0 the acceptor is the leader: as many delays as two-phase commit has', () => {
    const delaysWith = (placement: string) => {
      const result = runFaultFree(system, { n: 5, f: 0 }, { placement }, { d: 10, w: 0 });
      return Math.max(...markTimes(result, 'decided', /^p/)) / 10;
    };
    expect(delaysWith(placements.noColocation)).toBe(
      Number(row('delaysNoColocation').twoPhaseCommit),
    );
    expect(delaysWith(placements.colocated)).toBe(Number(row('delaysColocated').twoPhaseCommit));
  });
});
