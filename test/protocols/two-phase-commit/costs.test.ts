/**
 * Compares the messages, forced writes and delays of presumed-nothing two-phase commit with the published formulas
 * (test/calibration/commit-costs.json).
 */
import { describe, expect, test } from 'vitest';
import { constant, type Run, run, variant } from '../../../src/index.ts';
import { twoPhaseCommit } from '../../../src/protocols/index.ts';
import { spansIn } from '../../../src/simulator/metrics/span-recorder.ts';
import costs from '../../calibration/commit-costs.json' with { type: 'json' };
import { evaluate } from '../../calibration/formula.ts';
import { full } from '../../sizes.ts';
import { recordNames, records } from './records.ts';

const inDoubt = { from: 'uncertain', to: 'certain' };

interface Settings {
  readonly d: number;
  readonly w: number;
}

function runFaultFree(
  parameters: Readonly<Record<string, unknown>>,
  { d, w }: Settings = { d: 10, w: 5 },
  seed = 1,
  system = twoPhaseCommit,
): Run {
  const settings = { latency: constant(d), forceLatency: constant(w), think: constant(0) };
  return run(system, { seed, parameters, ...settings, trace: true });
}

const decisionsOf = ({ end }: Run): string[] => {
  const { decided } = end.observed as { readonly decided: Readonly<Record<string, string>> };
  return Object.values(decided);
};

describe('a commit without faults', () => {
  const { commit } = costs;
  for (let n = 1; n <= 10; n++)
    test(`costs ${commit.messagesCommit} messages and ${commit.totalForcedWrites} forced writes: N = ${n}`, () => {
      const result = runFaultFree({ participants: n, votes: 'yes' });
      const { messages, messagesByType, writes, nodes } = result.metrics;
      const variables = { N: n };
      expect(new Set(decisionsOf(result))).toEqual(new Set(['commit']));
      expect(messages.sent).toBe(evaluate(commit.messagesCommit, variables));
      expect(messages.sent - (messagesByType.ACK?.sent ?? 0)).toBe(
        evaluate(commit.messagesCommitWithoutAcks, variables),
      );
      expect(messages.delivered).toBe(messages.sent);
      for (const type of ['PREPARE', 'VOTE', 'COMMIT', 'ACK'])
        expect(messagesByType[type]?.sent, type).toBe(n);
      expect(writes.forced).toBe(evaluate(commit.totalForcedWrites, variables));
      expect(nodes.coordinator?.writes.forced).toBe(
        evaluate(commit.coordinatorForcedWrites, variables),
      );
      for (let i = 1; i <= n; i++)
        expect(nodes[`p${i}`]?.writes).toEqual({
          forced: evaluate(commit.participantForcedWrites, variables),
          unforced: commit.participantUnforcedRecords.length,
        });
    });

  test('equals the published rows, where there are some', () => {
    for (const { n, messages, forcedWrites } of commit.rows) {
      const { metrics } = runFaultFree({ participants: n, votes: 'yes' });
      expect([metrics.messages.sent, metrics.writes.forced]).toEqual([messages, forcedWrites]);
    }
  });

  test('writes the records that the papers name, forced and unforced', () => {
    const result = runFaultFree({ participants: 1, votes: 'yes' });
    expect(records(result, /^coordinator$/)).toEqual(
      recordNames(commit.coordinatorForcedRecords, commit.coordinatorUnforcedRecords),
    );
    expect(records(result, /^p/)).toEqual(
      recordNames(commit.participantForcedRecords, commit.participantUnforcedRecords),
    );
  });
});

describe('an abort without faults', () => {
  const { abort } = costs;
  /** All participants vote no, because the variant removes CAN_COMMIT, the transition for a yes vote. */
  const allNo = variant(twoPhaseCommit, 'all-no', {
    patch: {
      participant: (config) => {
        const voting = config.states?.voting ?? {};
        const { CAN_COMMIT: _, ...on } = voting.on as Record<string, unknown>;
        return { ...config, states: { ...config.states, voting: { ...voting, on } } } as never;
      },
    },
  });

  const expectCosts = (result: Run, n: number, k: number): void => {
    const { messages, nodes } = result.metrics;
    expect(new Set(decisionsOf(result))).toEqual(new Set(['abort']));
    expect(messages.sent, `N = ${n}, k = ${k}`).toBe(evaluate(abort.messagesTotal, { N: n, k }));
    expect(result.metrics.messagesByType.ABORT?.sent ?? 0).toBe(
      evaluate(abort.decisionMessages, { k }),
    );
    const { min, max } = abort.coordinatorForcedWrites;
    expect(nodes.coordinator?.writes.forced).toBeGreaterThanOrEqual(min);
    expect(nodes.coordinator?.writes.forced).toBeLessThanOrEqual(max);
    const { votes } = result.end.observed as { readonly votes: Readonly<Record<string, boolean>> };
    for (const [voter, votedYes] of Object.entries(votes)) {
      const allowedRange = votedYes ? abort.yesVoterForcedWrites : abort.noVoterForcedWrites;
      const forced = nodes[voter]?.writes.forced ?? 0;
      expect(forced, voter).toBeGreaterThanOrEqual(allowedRange.min);
      expect(forced, voter).toBeLessThanOrEqual(allowedRange.max);
    }
  };

  for (let n = 1; n <= 10; n++)
    test(`costs ${abort.messagesTotal} messages: N = ${n}, one no and no yes at all`, () => {
      expectCosts(runFaultFree({ participants: n, votes: 'one-no' }), n, n - 1);
      expectCosts(runFaultFree({ participants: n, votes: 'any' }, undefined, 1, allNo), n, 0);
    });

  full.test('costs that for every number of yes votes between', () => {
    const seenYesCounts = new Set<number>();
    for (let seed = 1; seed <= 400 && seenYesCounts.size < 4; seed++) {
      const result = runFaultFree({ participants: 4, votes: 'any' }, undefined, seed);
      if (decisionsOf(result).includes('commit')) continue;
      const { votes } = result.end.observed as {
        readonly votes: Readonly<Record<string, boolean>>;
      };
      const k = Object.values(votes).filter((votedYes) => votedYes).length;
      expectCosts(result, 4, k);
      seenYesCounts.add(k);
    }
    expect(seenYesCounts.size).toBeGreaterThanOrEqual(3);
  });

  test('equals the published rows', () => {
    for (const { n, k, messages } of abort.rows) {
      const result =
        k === 0
          ? runFaultFree({ participants: n, votes: 'any' }, undefined, 1, allNo)
          : runFaultFree({ participants: n, votes: 'one-no' });
      expect(result.metrics.messages.sent).toBe(messages);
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

describe('the timeline of a commit', () => {
  for (const { d, w } of timings)
    test(`follows the formulas: d = ${d} ms, w = ${w} ms`, () => {
      const result = runFaultFree({ participants: 3, votes: 'yes' }, { d, w });
      const timesOf = (matches: (line: string) => boolean): number[] => {
        const times = result.trace.flatMap(({ atUs = 0, decision, effects }) => {
          const received = decision.type === 'deliver' ? [`gets ${decision.message.type}`] : [];
          const actions = effects.flatMap((effect) => {
            if (effect.type === 'send') return [`sends ${effect.envelope.message.type}`];
            if (effect.type === 'mark')
              return [`${effect.process === 'coordinator' ? 'c' : 'p'} ${effect.name}`];
            return [];
          });
          return [...received, ...actions].filter(matches).map(() => atUs / 1000);
        });
        return [...new Set(times)];
      };
      const events: Readonly<Record<string, (line: string) => boolean>> = {
        'participants receive prepare': (line) => line === 'gets PREPARE',
        'vote leaves a participant (prepared record forced)': (line) => line === 'sends VOTE',
        'coordinator has decided and forced the decision (decision known at the coordinator)': (
          line,
        ) => line === 'c decided',
        'participant learns the decision': (line) => line === 'gets COMMIT',
        'participant has forced the decision': (line) => line === 'p decided',
      };
      for (const { event, at: formula } of costs.timeline.events) {
        const expected = evaluate(formula, { d, w });
        const matches = events[event];
        if (matches !== undefined) expect(timesOf(matches), event).toEqual([expected]);
        else expect(result.virtualMs, event).toBe(expected);
      }
    });

  for (const { d, w } of timings)
    test(`leaves a participant in doubt exactly from d + w to 3d + 2w: d = ${d}, w = ${w}`, () => {
      const { from, until, length } = costs.blockingWindow;
      const result = runFaultFree({ participants: 3, votes: 'yes' }, { d, w });
      const spans = spansIn(result.trace, inDoubt);
      expect(spans).toHaveLength(3);
      expect(result.metrics.spans.inDoubt).toMatchObject({ count: 3, open: 0 });
      for (const { fromMs, toMs } of spans) {
        expect(fromMs).toBe(evaluate(from, { d, w }));
        expect(toMs).toBe(evaluate(until, { d, w }));
        expect((toMs ?? 0) - fromMs).toBeCloseTo(evaluate(length, { d, w }), 9);
      }
    });
});
