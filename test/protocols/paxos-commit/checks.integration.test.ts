/** Model checks of Paxos Commit beyond its declared claims, and the faults that block it or violate safety. */
import { describe, expect, test } from 'vitest';
import { type AnySystem, check, type RunFile, run, variant } from '../../../src/index.ts';
import { fasterPaxosCommit, paxosCommit } from '../../../src/protocols/index.ts';

const sizeParameters = (participants: number, acceptorFailures: number, leaders: number) => ({
  participants,
  acceptorFailures,
  leaders,
  ballots: leaders,
  votes: 'yes',
});
/** Messages stay in the network, and each may arrive late, again or never. */
const withSetNetwork = (system: AnySystem) =>
  variant(system, 'over-a-set', { network: { order: 'set' } }) as AnySystem;

describe.each([paxosCommit as AnySystem, fasterPaxosCommit as AnySystem])('$name', (system) => {
  test('is safe and live with arbitrary timeouts: three separate acceptors, any votes', () => {
    const parameters = { ...sizeParameters(1, 1, 1), votes: 'any' };
    const { verdict, complete } = check(withSetNetwork(system), {
      parameters,
      scope: { crashes: 0 },
    });
    expect([verdict, complete]).toEqual(['holds', true]);
  });

  test('needs more than one acceptor (F = 0 blocks), and two leaders suffice', () => {
    const result = check(withSetNetwork(system), {
      parameters: sizeParameters(1, 0, 2),
      scope: { crashes: 1 },
      stopAtViolation: false,
    });
    const notHolding = result.properties.filter(({ verdict }) => verdict !== 'holds');
    expect(notHolding.map(({ name }) => name)).toEqual(['non-blocking']);
    expect(result.complete).toBe(true);
  });

  test.each([0, 1])('breaks when one disk is lost, F = %i', (acceptorFailures) => {
    const safety = variant(withSetNetwork(system), 'safety', {
      properties: system.properties.filter(({ kind }) => kind === 'invariant') as never,
    }) as AnySystem;
    const { properties } = check(safety, {
      parameters: sizeParameters(1, acceptorFailures, 1),
      scope: { crashes: 1, diskLosses: 1 },
      maxStates: 200_000,
    });
    const violated = properties.find(({ verdict }) => verdict === 'violated');
    expect(['durability', 'AC1 agreement', 'AC2 finality']).toContain(violated?.name);
    const { counterexample } = violated as { readonly counterexample: RunFile };
    const lost = counterexample.decisions.filter(({ decision }) => decision.type === 'loseDisk');
    expect(lost).toHaveLength(1);
  });
});

test('F acceptors, a leader and any participants may be down: the others decide', () => {
  for (const acceptorFailures of [1, 2, 3])
    for (let seed = 1; seed <= 5; seed++) {
      const down = [
        ...Array.from({ length: acceptorFailures }, (_, index) => `a${index + 1}`),
        'leader1',
        'p1',
      ];
      const result = run(paxosCommit, {
        seed,
        parameters: { participants: 4, votes: 'yes', acceptorFailures, placement: 'apart' },
        // Crash after the votes have arrived, but before any node knows the decision.
        faults: down.map((node) => ({ fault: 'crash', node, atMs: 42 })),
        scenario: 'fault-free',
      });
      expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
      const { decided } = result.end.observed as { readonly decided: Record<string, string> };
      expect(decided).toMatchObject({ p2: 'commit', p3: 'commit', p4: 'commit' });
    }
});

test('blocks if F + 1 acceptors are down', () => {
  for (const acceptorFailures of [0, 1, 2]) {
    const down = Array.from({ length: acceptorFailures + 1 }, (_, index) => `a${index + 1}`);
    const result = run(paxosCommit, {
      seed: 1,
      parameters: { participants: 3, votes: 'yes', acceptorFailures, placement: 'apart' },
      faults: down.map((node) => ({ fault: 'crash', node, atMs: 37 })),
      scenario: 'fault-free',
    });
    expect([result.verdict, result.outcome]).toEqual(['holds', 'blocked']);
    expect(result.reason).toMatch(/reach no leader that reaches a majority of the acceptors$/);
  }
});
