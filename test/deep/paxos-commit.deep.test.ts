/** The proofs and planted bugs of Paxos Commit and its faster variant that take longest. */
import { describe, expect, test } from 'vitest';
import { type AnySystem, check, variant } from '../../src/index.ts';
import { fasterPaxosCommit, paxosCommit } from '../../src/protocols/index.ts';
import { describeFoundByChecker } from '../bugs/found-by-checker.ts';
import { overMessageSet, threeBallotBugs } from '../bugs/paxos-commit-bugs.ts';

const sizeParameters = (participants: number, acceptorFailures: number, leaders: number) => ({
  participants,
  acceptorFailures,
  leaders,
  ballots: leaders,
  votes: 'yes',
});
const withSetNetwork = (system: AnySystem) =>
  variant(system, 'over-a-set', { network: { order: 'set' } }) as AnySystem;

describe('with arbitrary timeouts it is safe and makes progress', () => {
  test.each([
    ['1 crash, 3 acceptors, lossy', paxosCommit, { ...sizeParameters(1, 1, 1) }, 1],
    ['2 leaders, 2 participants, lossy', paxosCommit, { ...sizeParameters(2, 0, 2) }, 0],
    ['2 participants, 1 crash', paxosCommit, sizeParameters(2, 0, 1), 1],
    ['2 participants, 3 acceptors', withSetNetwork(paxosCommit), sizeParameters(2, 1, 1), 0],
    [
      '2 participants, 3 acceptors, faster',
      withSetNetwork(fasterPaxosCommit),
      sizeParameters(2, 1, 1),
      0,
    ],
    [
      '2 leaders on the nodes of 3 acceptors, 1 crash',
      withSetNetwork(paxosCommit),
      { ...sizeParameters(1, 1, 2), placement: 'leader-is-acceptor' },
      1,
    ],
  ] as const)(
    '%s',
    (_, system, parameters, crashes) => {
      const result = check(system as AnySystem, {
        parameters,
        scope: { crashes },
        stopAtViolation: false,
        maxStates: 12_000_000,
      });
      console.log(system.name, parameters, crashes, result.distinct);
      expect(result.complete).toBe(true);
      const notHolding = result.properties.filter(({ verdict }) => verdict !== 'holds');
      // Only `non-blocking` may fail: the protocol blocks if its only leader or only acceptor is permanently down.
      expect(notHolding.filter(({ name }) => name !== 'non-blocking')).toEqual([]);
    },
    1_800_000,
  );
});

describeFoundByChecker(overMessageSet, threeBallotBugs, 'paxos-commit/');
