/**
 * Compares the messages, forced writes and delays of Paxos with the published formulas
 * (test/calibration/paxos-costs.json). Counts all messages between nodes, the forced writes of all nodes (only
 * acceptors write unless a ballot is rejected), and the delays from the first 1a until a process has learnt the value.
 * Without separate learners (`learners=0`), only the proposer's node learns.
 */
import { describe, expect, test } from 'vitest';
import { constant, type Run, run } from '../../../src/index.ts';
import { paxos } from '../../../src/protocols/index.ts';
import { evaluate } from '../../calibration/formula.ts';
import oracle from '../../calibration/paxos-costs.json' with { type: 'json' };

type PaxosParameters = NonNullable<Parameters<typeof run<typeof paxos>>[1]['parameters']>;

function runFaultFree(parameters: PaxosParameters, latencyMs = 10, writeMs = 5): Run {
  const settings = {
    latency: constant(latencyMs),
    forceLatency: constant(writeMs),
    think: constant(0),
  };
  const scenario = 'fault-free' as const;
  const allParameters = { proposers: 1, learners: 0, ...parameters };
  const result = run(paxos, {
    seed: 1,
    scenario,
    parameters: allParameters,
    ...settings,
    trace: true,
  });
  expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
  return result;
}

/** Message delays until each process has decided, forced writes taking no time. */
function delaysOf(parameters: PaxosParameters): Readonly<Record<string, number>> {
  const delays: Record<string, number> = {};
  for (const { atUs = 0, effects } of runFaultFree(parameters, 10, 0).trace)
    for (const effect of effects)
      if (effect.type === 'mark' && effect.name === 'decided')
        delays[effect.process] = atUs / 10_000;
  return delays;
}

function cost(id: string) {
  const formulas = oracle.costs.find((cost) => cost.id === id);
  if (formulas === undefined) throw new Error(`the calibration data have no cost formula ${id}`);
  return formulas;
}

const variablesOf = (n: number) => ({ n, F: Math.floor((n - 1) / 2) });
const sizes = [1, 2, 3, 4, 5, 6, 7, 9, 12, 25];

describe('single decree, separate proposer which is the learner', () => {
  const formulas = cost('singleDecreeSeparateProposer');
  test.each(sizes)(
    `n = %i: ${formulas.messages} messages, ${formulas.forcedWrites} forced writes`,
    (n) => {
      const { metrics } = runFaultFree({ acceptors: n });
      const variables = variablesOf(n);
      expect(metrics.messages.sent).toBe(evaluate(formulas.messages ?? '', variables));
      for (const step of formulas.messageSteps ?? [])
        expect(metrics.messagesByType[step]?.sent, step).toBe(n);
      expect(Object.keys(metrics.messagesByType)).toHaveLength(4);
      expect(metrics.writes.forced).toBe(evaluate(formulas.forcedWrites ?? '', variables));
      expect(metrics.nodes.a1?.writes.forced).toBe(2);
      expect(metrics.nodes.p1?.writes.forced).toBe(0);
      expect(delaysOf({ acceptors: n })).toEqual({ 'p1/learner': formulas.delaysToLearn });
    },
  );

  // The formula assumes an odd number of acceptors, 2F + 1, of which F + 1 are a majority.
  test.each(sizes.filter((n) => n % 2 === 1))(
    `thrifty, n = %i: ${formulas.thriftyMessages}`,
    (n) => {
      const { metrics } = runFaultFree({ acceptors: n, thrifty: true });
      const variables = variablesOf(n);
      expect(metrics.messages.sent).toBe(evaluate(formulas.thriftyMessages ?? '', variables));
      expect(metrics.writes.forced).toBe(evaluate(formulas.thriftyForcedWrites ?? '', variables));
    },
  );

  test('each additional learner receives every vote', () => {
    for (const learners of [1, 2, 3])
      expect(runFaultFree({ acceptors: 5, learners }).metrics.messages.sent).toBe(
        20 + 5 * learners,
      );
  });
});

describe('single decree, the proposer is one of the acceptors', () => {
  const formulas = cost('singleDecreeProposerIsAcceptor');
  test.each(sizes)(
    `n = %i: ${formulas.messages} messages, ${formulas.forcedWrites} forced writes`,
    (n) => {
      const parameters = { acceptors: n, placement: 'together' } as const;
      const { metrics } = runFaultFree(parameters);
      expect(metrics.messages.sent).toBe(evaluate(formulas.messages ?? '', variablesOf(n)));
      expect(metrics.writes.forced).toBe(evaluate(formulas.forcedWrites ?? '', variablesOf(n)));
      // A single acceptor needs no messages.
      const delays = n === 1 ? 0 : formulas.delaysToLearn;
      expect(delaysOf(parameters)).toEqual({ 's1/learner': delays });
    },
  );

  test.each(sizes.filter((n) => n % 2 === 1))('thrifty, n = %i', (n) => {
    const { metrics } = runFaultFree({ acceptors: n, placement: 'together', thrifty: true });
    const forced = evaluate(formulas.thriftyForcedWrites ?? '', variablesOf(n));
    expect(metrics.writes.forced).toBe(forced);
  });
});

describe('single decree, every acceptor learns from broadcast 2b', () => {
  const formulas = cost('singleDecreeAllLearn');
  test.each(sizes)(
    `n = %i: ${formulas.messages} messages, ${formulas.forcedWrites} forced writes`,
    (n) => {
      const parameters = { acceptors: n, learners: n, placement: 'together' } as const;
      const { metrics } = runFaultFree(parameters);
      expect(metrics.messages.sent).toBe(evaluate(formulas.messages ?? '', variablesOf(n)));
      expect(metrics.writes.forced).toBe(evaluate(formulas.forcedWrites ?? '', variablesOf(n)));
    },
  );

  test(`every node has learnt after ${formulas.delaysToLearn} delays`, () => {
    for (const n of [5, 7, 9]) {
      const delays = delaysOf({ acceptors: n, learners: n, placement: 'together' });
      expect(Object.values(delays)).toEqual(Array(n).fill(formulas.delaysToLearn));
    }
  });

  test('where two votes are a quorum, a follower has its own and the proposer’s after 3', () => {
    // The formula's 4 delays apply to the proposer’s node. Followers learn after 3, because the acceptor on the
    // proposer’s node sends its vote together with the 2a.
    expect(delaysOf({ acceptors: 3, learners: 3, placement: 'together' })).toEqual({
      's1/learner': 4,
      's2/learner': 3,
      's3/learner': 3,
    });
  });
});

describe('flexible quorums', () => {
  const { forcedWrites } = cost('flexiblePaxos');
  test.each([
    [4, 3, 2],
    [5, 4, 2],
    [6, 6, 1],
    [7, 3, 5],
  ])(`n = %i, q1 = %i, q2 = %i: forced writes in phase 2: ${forcedWrites}`, (acceptors, q1, q2) => {
    const quorums = { acceptors, phase1Quorum: q1, phase2Quorum: q2, thrifty: true };
    const { metrics } = runFaultFree(quorums);
    expect(metrics.messages.sent).toBe(2 * q1 + 2 * q2);
    expect(metrics.writes.forced).toBe(q1 + evaluate(forcedWrites ?? '', { q2 }));
  });
});

test('equals the published rows', () => {
  for (const row of oracle.rows) {
    const { n } = row;
    const sent = (parameters: PaxosParameters): number =>
      runFaultFree({ acceptors: n, ...parameters }).metrics.messages.sent;
    expect([
      sent({}),
      sent({ thrifty: true }),
      sent({ placement: 'together' }),
      sent({ placement: 'together', learners: n }),
    ]).toEqual([
      row.singleDecreeSeparateProposer,
      row.singleDecreeSeparateProposerThrifty,
      row.singleDecreeProposerIsAcceptor,
      row.singleDecreeAllLearn,
    ]);
  }
});

test('a ballot that is rejected costs the proposer a forced write for its next round', () => {
  const result = run(paxos, { seed: 1, scenario: 'duel-random', parameters: { learners: 0 } });
  const rounds =
    (result.metrics.nodes.p1?.writes.forced ?? 0) + (result.metrics.nodes.p2?.writes.forced ?? 0);
  const ballots = (result.metrics.messagesByType['1a']?.sent ?? 0) / 3;
  expect(rounds).toBe(ballots - 2);
});
