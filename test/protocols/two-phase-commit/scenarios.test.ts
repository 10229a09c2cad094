/** The outcome and the blocking reason of each two-phase commit scenario. The reports rely on these. */
import { describe, expect, test } from 'vitest';
import { type Outcome, type Run, run } from '../../../src/index.ts';
import { nonTriviality } from '../../../src/protocols/commit/properties.ts';
import { twoPhaseCommit } from '../../../src/protocols/index.ts';
import { spansIn } from '../../../src/simulator/metrics/span-recorder.ts';

const inDoubt = { from: 'uncertain', to: 'certain' };

const runScenario = (scenario: string, parameters: object = {}): Run =>
  run(twoPhaseCommit, { seed: 1, scenario, parameters: { ...parameters }, trace: true });

const decided = ({ end }: Run): Readonly<Record<string, string>> =>
  (end.observed as { readonly decided: Readonly<Record<string, string>> }).decided;

interface Claim {
  readonly outcome: Outcome;
  readonly reason?: string;
  /** What each process has decided in the end, in the order coordinator, p1, p2, p3. */
  readonly decisions: readonly (string | undefined)[];
}

const unanimous = (decision: string) => [decision, decision, decision, decision];

const claims: Readonly<Record<string, Claim>> = {
  'fault-free': { outcome: 'recovered', decisions: unanimous('commit') },
  'no-vote': { outcome: 'recovered', decisions: unanimous('abort') },
  'coordinator-crash': {
    outcome: 'blocked',
    reason: 'p1, p2, p3 are in doubt and the coordinator is down',
    decisions: ['commit', undefined, undefined, undefined],
  },
  'coordinator-crash-and-return': { outcome: 'recovered', decisions: unanimous('commit') },
  // The coordinator itself has decided nothing: it presumes abort for a transaction it does not know.
  'coordinator-crash-undecided': {
    outcome: 'recovered',
    decisions: [undefined, 'abort', 'abort', 'abort'],
  },
  'one-informed': {
    outcome: 'blocked',
    reason: 'p2, p3 are in doubt and the coordinator is down',
    decisions: ['commit', 'commit', undefined, undefined],
  },
  'one-informed-cooperative': { outcome: 'recovered', decisions: unanimous('commit') },
  'participant-crash-before-vote': {
    outcome: 'recovered',
    decisions: ['abort', undefined, 'abort', 'abort'],
  },
  'participant-crash-prepared': { outcome: 'recovered', decisions: unanimous('commit') },
  'informed-crash': {
    outcome: 'blocked',
    reason: 'p2, p3 are in doubt and the coordinator is down',
    decisions: ['commit', 'commit', undefined, undefined],
  },
  partition: { outcome: 'recovered', decisions: unanimous('commit') },
  'partition-unhealed': {
    outcome: 'blocked',
    reason: 'p1, p2, p3 are in doubt and the coordinator is cut off',
    decisions: ['commit', undefined, undefined, undefined],
  },
  'false-suspicion': { outcome: 'recovered', decisions: unanimous('commit') },
};

describe('the scenario', () => {
  for (const [name, { outcome, reason, decisions }] of Object.entries(claims))
    test(`${name} ends ${outcome}${reason === undefined ? '' : `: ${reason}`}`, () => {
      const result = runScenario(name);
      expect(result.verdict).toBe('holds');
      expect([result.outcome, result.reason]).toEqual([outcome, reason]);
      const finalDecisions = decided(result);
      expect(['coordinator', 'p1', 'p2', 'p3'].map((address) => finalDecisions[address])).toEqual(
        decisions,
      );
      expect(result.unreached).toEqual([]);
    });

  test('lost-messages loses some and recovers all the same', () => {
    const result = runScenario('lost-messages');
    expect(result.metrics.drops.loss).toBeGreaterThan(0);
    expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
  });

  test('duplicated-messages delivers copies and recovers all the same', () => {
    const result = runScenario('duplicated-messages');
    expect(result.metrics.messages.duplicated).toBeGreaterThan(0);
    expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
  });

  test('storage-loss is outside the fault model: a participant that forgot its yes vote aborts, and the others commit', () => {
    const result = runScenario('storage-loss');
    expect(result.verdict).toBe('violated');
    expect(decided(result)).toMatchObject({ coordinator: 'commit', p1: 'abort', p2: 'commit' });
  });

  test('every scenario has an expected outcome here', () => {
    const testedSeparately = ['lost-messages', 'duplicated-messages', 'storage-loss'];
    const covered = [...Object.keys(claims), ...testedSeparately];
    expect(Object.keys(twoPhaseCommit.scenarios ?? {}).sort()).toEqual(covered.sort());
  });
});

describe('the coordinator that crashes', () => {
  test('strictly before its first decision message leaves every yes-voter blocked until it restarts', () => {
    const blocked = runScenario('coordinator-crash');
    expect(blocked.metrics.spans.inDoubt).toMatchObject({ count: 3, open: 3 });
    const restarted = runScenario('coordinator-crash-and-return');
    const spans = spansIn(restarted.trace, inDoubt);
    expect(spans).toHaveLength(3);
    // The coordinator crashed at 30 ms with a durable commit record, and sends the decision after it restarts.
    for (const { fromMs, toMs } of spans) expect([fromMs, toMs]).toEqual([15, 540]);
  });

  test('before deciding restarts without a record, and an empty log means abort', () => {
    const result = runScenario('coordinator-crash-undecided');
    expect(result.end.records('coordinator').durable).toEqual([]);
    expect(result.metrics.marks.decided).toBeGreaterThan(0);
  });

  test('leaves no participant in doubt that can reach an informed peer', () => {
    const result = runScenario('one-informed-cooperative');
    expect(result.metrics.messagesByType.INQUIRE?.sent).toBe(6);
    expect(result.metrics.spans.inDoubt?.open).toBe(0);
  });
});

describe('AC4, non-triviality', () => {
  test('holds in runs without faults: all yes commits, any no aborts', () => {
    const counts = { commit: 0, abort: 0 };
    for (let seed = 1; seed <= 200; seed++) {
      const participants = 1 + (seed % 5);
      const result = run(twoPhaseCommit, { seed, parameters: { participants, votes: 'any' } });
      expect(nonTriviality.holds(result.end as never), `seed ${seed}`).toBe(true);
      const { votes } = result.end.observed as {
        readonly votes: Readonly<Record<string, boolean>>;
      };
      expect(Object.keys(votes)).toHaveLength(participants);
      const expected = Object.values(votes).every((yes) => yes) ? 'commit' : 'abort';
      expect(new Set(Object.values(decided(result))), `seed ${seed}`).toEqual(new Set([expected]));
      counts[expected]++;
    }
    expect(Math.min(counts.commit, counts.abort)).toBeGreaterThan(20);
  });

  test('does not apply when a node is down: abort may then follow unanimous yes votes', () => {
    const result = runScenario('participant-crash-before-vote');
    expect(result.properties.map(({ name }) => name)).not.toContain(nonTriviality.name);
  });
});
