/**
 * Compares tree two-phase commit with the published formulas (test/calibration/family-costs.json): it sends as many
 * messages as flat two-phase commit, and takes that protocol's delays multiplied by the tree depth. Also tests the
 * scenarios.
 */
import { describe, expect, test } from 'vitest';
import { type AnySystem, check, constant, type Run, run } from '../../../src/index.ts';
import { treeCommit, twoPhaseCommit } from '../../../src/protocols/index.ts';
import costs from '../../calibration/family-costs.json' with { type: 'json' };
import { evaluate } from '../../calibration/formula.ts';

const { tree } = costs;
const fanOuts = [1, 2, 3, 4, 10];

/** The number of levels below the root, if each level is filled before the next. */
function depthOf(participants: number, fanOut: number): number {
  let depth = 0;
  for (
    let remaining = participants, levelSize = fanOut;
    remaining > 0;
    remaining -= levelSize, levelSize *= fanOut
  )
    depth++;
  return depth;
}

function runFaultFree(
  participants: number,
  fanOut: number,
  { d = 10, w = 5, votes = 'yes' as 'yes' | 'one-no', trace = false } = {},
): Run {
  const settings = { latency: constant(d), forceLatency: constant(w), think: constant(0) };
  const parameters = { participants, fanOut, votes };
  return run(treeCommit, { seed: 1, parameters, ...settings, trace });
}

describe('a commit without faults', () => {
  test.each(fanOuts)('costs what the formulas say, fan-out %i', (fanOut) => {
    for (let n = 1; n <= 10; n++) {
      const result = runFaultFree(n, fanOut);
      const { messages, messagesByType, writes, nodes } = result.metrics;
      const variables = { N: n, S: n + 1 };
      expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
      expect(messages.sent).toBe(evaluate(tree.messagesCommit, variables));
      for (const type of ['PREPARE', 'VOTE', 'COMMIT', 'ACK'])
        expect(messagesByType[type]?.sent, type).toBe(n);
      expect(writes.forced).toBe(evaluate(tree.totalForcedWrites, variables));
      expect(nodes.coordinator?.writes.forced).toBe(
        evaluate(tree.coordinatorForcedWrites, variables),
      );
      for (let i = 1; i <= n; i++)
        expect(nodes[`p${i}`]?.writes.forced).toBe(
          evaluate(tree.participantForcedWrites, variables),
        );
    }
  });

  test('equals the published rows', () => {
    for (const { n, messages, forcedWrites } of tree.rows) {
      const { metrics } = runFaultFree(n, 2);
      expect([metrics.messages.sent, metrics.writes.forced]).toEqual([messages, forcedWrites]);
    }
  });

  test.each(fanOuts)(
    'takes the delays of flat two-phase commit times the depth, fan-out %i',
    (fanOut) => {
      const { coordinator, participant } = { coordinator: 2, participant: 3 };
      for (let n = 1; n <= 10; n++) {
        const depth = depthOf(n, fanOut);
        const result = runFaultFree(n, fanOut, { d: 1, w: 0, trace: true });
        const decidedAt = (namePattern: RegExp): number[] =>
          result.trace.flatMap(({ atUs = 0, effects }) =>
            effects.some(
              (effect) =>
                effect.type === 'mark' &&
                effect.name === 'decided' &&
                namePattern.test(effect.process),
            )
              ? [atUs / 1000]
              : [],
          );
        expect(decidedAt(/coordinator/)).toEqual([coordinator * depth]);
        expect(Math.max(...decidedAt(/^p/))).toBe(participant * depth);
      }
    },
  );

  test('has one forced write per level before the coordinator decides, and one at the coordinator', () => {
    for (const [n, fanOut] of [
      [3, 1],
      [3, 2],
      [7, 2],
    ] as const) {
      const depth = depthOf(n, fanOut);
      const { metrics } = runFaultFree(n, fanOut, { d: 7, w: 11 });
      expect(metrics.operations.latency.maxMs).toBe(2 * depth * 7 + (depth + 1) * 11);
    }
  });
});

test.each(['yes', 'one-no'] as const)(
  'with a fan-out that fits all participants it equals flat two-phase commit: %s',
  (votes) => {
    for (let n = 1; n <= 10; n++) {
      const settings = { latency: constant(10), forceLatency: constant(5), think: constant(0) };
      const parameters = { participants: n, votes } as const;
      const flatMetrics = run(twoPhaseCommit, { seed: 1, parameters, ...settings }).metrics;
      const { metrics } = runFaultFree(n, n, { votes });
      expect(metrics.messagesByType).toEqual(flatMetrics.messagesByType);
      expect(metrics.writes).toEqual(flatMetrics.writes);
      expect(metrics.operations.latency).toEqual(flatMetrics.operations.latency);
    }
  },
);

describe('the scenario', () => {
  const cases: readonly (readonly [string, boolean, string | undefined])[] = [
    ['coordinator-crash', false, 'p1, p2, p3 are in doubt and coordinator is down'],
    ['coordinator-crash', true, 'p1, p2, p3 are in doubt and coordinator is down'],
    ['one-informed', false, 'p2 is in doubt and coordinator is down'],
    ['one-informed', true, undefined],
    ['informed-crash', false, 'p2, p3 are in doubt and coordinator is down, p1 is down'],
    ['inner-crash', false, 'p3 is in doubt and p1 is down'],
    ['inner-crash', true, undefined],
    ['partition-unhealed', false, 'p1, p2, p3 are in doubt and coordinator is cut off'],
  ];
  test.each(cases)('%s, cooperative %s: waits because %s', (scenario, cooperative, reason) => {
    const result = run(treeCommit, { seed: 1, scenario, parameters: { cooperative } });
    expect([result.verdict, result.reason]).toEqual(['holds', reason]);
    expect(result.unreached).toEqual([]);
  });
});

test('a chain of three levels is safe under a crash, and every node can decide', () => {
  const { verdict, complete } = check(treeCommit as AnySystem, {
    parameters: { participants: 2, fanOut: 1 },
    scope: { crashes: 1, loss: true, duplication: false },
  });
  expect([verdict, complete]).toEqual(['holds', true]);
});
