/** The outcomes of the Paxos scenarios, the reference duel step by step, and invalid parameters. */
import { describe, expect, test } from 'vitest';
import { type AnySystem, type Run, run } from '../../../src/index.ts';
import { paxos } from '../../../src/protocols/index.ts';
import oracle from '../../calibration/paxos-costs.json' with { type: 'json' };
import { full } from '../../sizes.ts';

const decidedIn = ({ end }: Run): readonly string[] => {
  const { decided } = end.observed as { readonly decided: Readonly<Record<string, string>> };
  return [...new Set(Object.values(decided))];
};

describe('the chosen value and the outcome of each scenario', () => {
  const blockedOutcome = (reason: RegExp, ...values: string[]) => ({
    outcome: 'blocked',
    reason,
    values,
  });
  const recoveredOutcome = (...values: string[]) => ({
    outcome: 'recovered',
    reason: undefined,
    values,
  });
  const expected: Readonly<
    Record<string, ReturnType<typeof blockedOutcome | typeof recoveredOutcome>>
  > = {
    'fault-free': recoveredOutcome('"v1"'),
    'acceptor-crash': recoveredOutcome('"v1"'),
    'acceptor-restart': recoveredOutcome('"v1"'),
    'acceptor-restart-voted': recoveredOutcome('"v1"'),
    'majority-crash': blockedOutcome(
      /^p1 reaches 1 of 3 acceptors, and phase 2 needs 2; l1 reaches no node/,
    ),
    'majority-crash-and-return': recoveredOutcome('"v1"'),
    'proposer-crash-partial-2a': recoveredOutcome('"v1"'),
    'proposer-crash-and-return': recoveredOutcome('"v1"'),
    'proposer-crash-chosen': recoveredOutcome('"v1"'),
    'proposers-crash': blockedOutcome(/^l1 reaches no node that knows a value$/),
    'learner-crash': recoveredOutcome('"v1"'),
    'false-suspicion': recoveredOutcome('"v2"'),
    partition: recoveredOutcome('"v2"'),
    'partition-unhealed': blockedOutcome(
      /^p1 reaches 1 of 3 acceptors, and phase \d needs 2$/,
      '"v2"',
    ),
    'flexible-quorums': recoveredOutcome('"v1"'),
  };
  test.each(Object.entries(expected))('%s', (scenario, { outcome, reason, values }) => {
    for (let seed = 1; seed <= 5; seed++) {
      const result = run(paxos as AnySystem, { seed, scenario });
      expect([result.verdict, result.outcome], `seed ${seed}`).toEqual(['holds', outcome]);
      if (reason === undefined) expect(result.reason).toBeUndefined();
      else expect(result.reason).toMatch(reason);
      expect(decidedIn(result)).toEqual(values);
      expect(result.unreached).toEqual([]);
    }
  });

  test.each(['two-proposers', 'duel-random', 'lost-messages', 'duplicated-messages'])(
    '%s: one of the values, learnt by all',
    (scenario) => {
      for (let seed = 1; seed <= 20; seed++) {
        const result = run(paxos as AnySystem, { seed, scenario });
        expect([result.verdict, result.outcome], `seed ${seed}`).toEqual(['holds', 'recovered']);
        expect(decidedIn(result)).toHaveLength(1);
      }
    },
  );

  test('storage-loss breaks agreement, seen in the votes before any learner is misled', () => {
    const result = run(paxos, { seed: 1, scenario: 'storage-loss' });
    const violated = result.properties.filter(({ verdict }) => verdict === 'violated');
    expect(violated.map(({ name }) => name)).toEqual(['one value chosen']);
  });
});

describe('the reference duel', () => {
  /** Describes the events of a run in order, such as `p1 sends 1a(1)`, `a1 promises 1` or `a2 refuses 2a(1)`. */
  function describeEvents({ trace }: Run): readonly string[] {
    return trace.flatMap(({ decision, effects }) =>
      effects.flatMap((effect) => {
        if (effect.type !== 'send') return [];
        const { from, to, message } = effect.envelope;
        const { type, ballot } = message as { readonly type: string; readonly ballot: number };
        const sender = from.split('/')[0];
        if (type === '1a' || type === '2a')
          return to === 'a1' ? [`${sender} sends ${type}(${ballot})`] : [];
        if (type === '1b') return [`${sender} promises ${ballot}`];
        if (type !== 'NACK') return [];
        const rejected = decision.type === 'deliver' ? decision.message.type : '';
        return [`${sender} refuses ${rejected}(${ballot})`];
      }),
    );
  }

  const allAcceptors = (action: string): readonly string[] =>
    ['a1', 'a2', 'a3'].map((acceptor) => `${acceptor} ${action}`);

  test('follows its script of six repeating steps', () => {
    expect(oracle.duellingProposers.script).toHaveLength(6);
    const result = run(paxos, { seed: 1, scenario: 'duel', trace: true });
    const script = [
      'p1 sends 1a(1)',
      ...allAcceptors('promises 1'),
      'p2 sends 1a(2)',
      'p1 sends 2a(1)',
      ...allAcceptors('promises 2'),
      ...allAcceptors('refuses 2a(1)'),
      'p1 sends 1a(3)',
      'p2 sends 2a(2)',
      ...allAcceptors('promises 3'),
      ...allAcceptors('refuses 2a(2)'),
      'p2 sends 1a(4)',
    ];
    const events = describeEvents(result);
    const positionsOf = (lines: readonly string[]): number[] =>
      lines.map((line) => events.indexOf(line));
    // Every step of the script occurs, in the script's order for each proposer and each acceptor.
    for (const actor of ['p1', 'p2', 'a1', 'a2', 'a3']) {
      const actorPositions = positionsOf(script.filter((line) => line.startsWith(actor)));
      expect(actorPositions.includes(-1), actor).toBe(false);
      expect(actorPositions).toEqual(actorPositions.toSorted((a, b) => a - b));
    }
    const [secondPrepare, phase2] = positionsOf(['p2 sends 1a(2)', 'p1 sends 2a(1)']);
    const promised = positionsOf(allAcceptors('promises 2'));
    const rejected = positionsOf(allAcceptors('refuses 2a(1)'));
    expect(secondPrepare).toBeGreaterThan(
      Math.max(...positionsOf(allAcceptors('promises 1').slice(0, 1))),
    );
    expect(Math.max(...promised)).toBeLessThan(Math.min(...rejected));
    expect(phase2).toBeLessThan(Math.min(...rejected));
  });

  test.each(oracle.duellingProposers.rows)(
    'n = $n, k = $k: $prepareMessages prepare messages, and no value chosen',
    ({ n, k, prepareMessages, chosenValues }) => {
      const parameters = { acceptors: n, ballots: 2 * k, backOff: 'fixed', learners: 0 } as const;
      const result = run(paxos, { seed: 1, scenario: 'duel', parameters, trace: true });
      expect(result.metrics.messagesByType['1a']?.sent).toBe(prepareMessages);
      // Examine only the k rounds of the duel, which end with the response to the last 1a. After that, the remaining
      // ballot has no rival.
      const allEffects = result.trace.flatMap(({ effects }) => effects);
      const isLast1b = (effect: (typeof allEffects)[number]): boolean =>
        effect.type === 'send' &&
        effect.envelope.message.type === '1b' &&
        (effect.envelope.message as unknown as { readonly ballot: number }).ballot === 2 * k;
      const duelEffects = allEffects.slice(0, allEffects.findLastIndex(isLast1b) + 1);
      const votes = duelEffects.filter(
        (effect) => effect.type === 'mark' && effect.name === 'voted',
      );
      expect(votes).toHaveLength(chosenValues);
    },
  );

  full.test('random backoff ends it: in each of 100 seeds, most often within four ballots', () => {
    const ballots: number[] = [];
    for (let seed = 1; seed <= 100; seed++) {
      const result = run(paxos, { seed, scenario: 'duel-random' });
      expect([result.verdict, result.outcome], `seed ${seed}`).toEqual(['holds', 'recovered']);
      ballots.push((result.metrics.messagesByType['1a']?.sent ?? 0) / 3);
    }
    expect(Math.max(...ballots)).toBeLessThan(20);
    expect(ballots.toSorted((a, b) => a - b)[50]).toBeLessThanOrEqual(6);
  });
});

describe('invalid input gives a one-line error', () => {
  const start = (parameters: Readonly<Record<string, unknown>>) => () =>
    run(paxos as AnySystem, { seed: 1, parameters });
  test.each([
    [
      { acceptors: 4, phase1Quorum: 2, phase2Quorum: 2 },
      'can be disjoint; their sizes must add up to 5',
    ],
    [{ phase1Quorum: 4 }, 'phase1Quorum is 4, which exceeds the number of acceptors'],
    [{ phase2Quorum: 9 }, 'it must be a whole number from 1 to 3, or 0'],
    [{ placement: 'together', proposers: 4 }, 'proposers is 4; with placement=together'],
    [{ placement: 'together', learners: 5 }, 'learners is 5; with placement=together'],
  ])('%o', (parameters, message) => {
    expect(start(parameters)).toThrow(message);
  });

  test('quorums must intersect, unless mayMiss is set', () => {
    expect(start({ acceptors: 4, phase1Quorum: 3, phase2Quorum: 2 })).not.toThrow();
    expect(start({ acceptors: 4, phase1Quorum: 2, phase2Quorum: 2, mayMiss: true })).not.toThrow();
  });
});
