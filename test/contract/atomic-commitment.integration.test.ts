/**
 * The contract of all atomic commitment protocols. They declare AC1 to AC5 and durability, and a fault-free run
 * commits. Their claims are proved, and their known weaknesses are found. Each cell of the fault matrix matches the
 * literature, and swarm testing leaves no participant stuck.
 */
import { describe, expect, test } from 'vitest';
import { check, run, swarm } from '../../src/index.ts';
import {
  decisionsIn,
  faultOutcomeOf,
  withNonBlocking,
} from '../../src/protocols/commit/questions.ts';
import {
  type CommitProtocol,
  commitProtocols,
  type MatrixFault,
  matrixFaults,
  type Observed,
} from '../../src/protocols/index.ts';
import matrix from '../calibration/fault-matrix.json' with { type: 'json' };
import { expectIfPinned, soakSeeds } from '../seeds.ts';
import { deepSampled } from '../sizes.ts';

const guarantees = [
  'AC1 agreement',
  'AC2 finality',
  'AC3 commit validity',
  'AC4 non-triviality',
  'AC5 termination',
  'durability',
];

const protocolCases = commitProtocols.map((protocol) => [protocol.title, protocol] as const);

describe.each(protocolCases)('%s', (_, protocol) => {
  const { system, parameters = {}, claims, beyond, mayWait } = protocol;

  test('has the properties of atomic commitment', () => {
    expect(system.properties.map(({ name }) => name)).toEqual(expect.arrayContaining(guarantees));
  });

  test.each([1, 2, 3, 4, 5])('without faults %i participants commit, unless one votes no', (n) => {
    for (const votes of ['yes', 'one-no'])
      for (const seed of soakSeeds(1)) {
        const result = run(system, { seed, parameters: { ...parameters, participants: n, votes } });
        expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
        const decision = votes === 'yes' ? 'commit' : 'abort';
        expect(new Set(decisionsIn(result))).toEqual(new Set([decision]));
        const { decided, votes: castVotes } = result.end.observed as Observed;
        for (let index = 1; index <= n; index++)
          // A participant that voted READ is not sent the decision.
          if (castVotes[`p${index}`] !== 'read') expect(decided[`p${index}`]).toBe(decision);
      }
  });

  const nonBlockingSystem = withNonBlocking(system);
  test.each(deepSampled(claims, 2).map((claim) => [claim.says, claim] as const))(
    '%s',
    (_says, claim) => {
      const { violated, maxStates, says, ...checkOptions } = claim;
      const result = check(nonBlockingSystem, {
        ...checkOptions,
        parameters: { ...parameters, ...checkOptions.parameters },
        stopAtViolation: false,
        maxStates: maxStates ?? 1_000_000,
      });
      const violations = result.properties.filter(({ verdict }) => verdict === 'violated');
      expect(new Set(violations.map(({ name }) => name)), says).toEqual(new Set(violated));
      for (const { counterexample } of violations) expect(counterexample).toBeDefined();
      if (maxStates === undefined) expect(result.complete).toBe(true);
    },
  );

  test('claims at least one property that holds and one that does not', () => {
    expect(claims.some(({ violated }) => violated.length === 0)).toBe(true);
    expect(claims.some(({ violated }) => violated.length > 0)).toBe(true);
  });

  test('each scenario satisfies the guarantees, unless it is outside the fault model', () => {
    for (const [scenario, { parameters: scenarioParameters }] of Object.entries(
      system.scenarios ?? {},
    )) {
      const result = run(system, {
        seed: 1,
        scenario,
        parameters: { ...parameters, ...scenarioParameters },
      });
      const expected = beyond.includes(scenario) ? 'violated' : 'holds';
      expect([scenario, result.verdict]).toEqual([scenario, expected]);
    }
  });

  test('under swarm profiles it is safe and never stuck', () => {
    const profiles = 20;
    const observed = { recovered: 0, commit: 0, abort: 0 };
    for (const seed of soakSeeds(profiles)) {
      const participantCount = 1 + (seed % 4);
      const votes = seed % 3 === 0 ? 'yes' : 'any';
      const runParameters = { ...parameters, participants: participantCount, votes };
      const profile = swarm(system, seed, { parameters: runParameters });
      const result = run(system, { seed, parameters: runParameters, ...profile });
      expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual([
        'holds',
        false,
      ]);
      if (result.outcome === 'blocked')
        expect(result.reason, `seed ${seed}`).toMatch(mayWait ?? /^$/);
      else observed.recovered++;
      for (const decision of new Set(decisionsIn(result)))
        if (decision === 'commit' || decision === 'abort') observed[decision]++;
    }
    for (const count of Object.values(observed))
      expectIfPinned(count).toBeGreaterThan(profiles / 40);
  });

  describe.each(Object.keys(protocol.underFaults) as MatrixFault[])('%s', (fault) => {
    const cell = protocol.underFaults[fault];
    if (cell === undefined) throw new Error(`the fault matrix has no cell for ${fault}`);
    const { outcomes, mayAbort = false, scenarios = matrixFaults[fault].scenarios } = cell;
    test(outcomes.join(' or '), () => {
      for (const scenario of scenarios)
        for (const seed of soakSeeds(2)) {
          const result = run(system, {
            seed,
            scenario,
            parameters: { ...parameters, votes: 'yes' },
          });
          // A lost request or vote leads to abort.
          const aborts = scenario === 'lost-messages' || mayAbort;
          const allowedOutcomes = aborts ? [...outcomes, 'abort'] : outcomes;
          expect(allowedOutcomes, `${scenario}, seed ${seed}`).toContain(faultOutcomeOf(result));
        }
    });
  });
});

/** Maps each protocol's title to its column of published results in test/calibration/fault-matrix.json. */
const columns = {
  'Two-phase commit': 'twoPhaseCommit',
  'Two-phase commit, cooperative': 'twoPhaseCommitCooperative',
  'Three-phase commit': 'threePhaseCommit',
  'Paxos Commit': 'paxosCommit',
  'Faster Paxos Commit': 'paxosCommit',
  'Quorum three-phase commit': 'quorumThreePhaseCommit',
  E3PC: 'enhancedThreePhaseCommit',
} as const;

test.each(Object.entries(columns))('%s declares what the literature says', (title, column) => {
  const protocol = commitProtocols.find((protocol) => protocol.title === title) as CommitProtocol;
  for (const { id, cells } of matrix.rows) {
    const declared = protocol.underFaults[id as MatrixFault]?.outcomes ?? ['notApplicable'];
    expect([id, declared]).toEqual([id, cells[column].outcomes]);
  }
});
