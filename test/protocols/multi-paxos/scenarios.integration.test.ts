/** The outcomes of the Multi-Paxos scenarios, and the rules that a leader change follows. */
import { describe, expect, test } from 'vitest';
import { createActor } from 'xstate';
import { type AnySystem, type Run, run } from '../../../src/index.ts';
import { multiPaxos, multiPaxosServer, type ObservedLog } from '../../../src/protocols/index.ts';

const logsIn = ({ end }: Run): ObservedLog['applied'] => (end.observed as ObservedLog).applied;
const runScenario = (scenario: string, seed = 1): Run =>
  run(multiPaxos as AnySystem, { seed, scenario, trace: true });

/** The messages of a type, in the order in which they were sent. */
const messages = ({ trace }: Run, type: string): readonly Readonly<Record<string, unknown>>[] =>
  trace.flatMap(({ effects }) =>
    effects.flatMap((effect) =>
      effect.type === 'send' && effect.envelope.message.type === type
        ? [{ ...effect.envelope.message, by: effect.envelope.from }]
        : [],
    ),
  );

describe('each scenario is survived, with one log', () => {
  const names = Object.keys(multiPaxos.scenarios ?? {});
  const unsurvivable = ['majority-crash', 'storage-loss'];
  test.each(names.filter((name) => !unsurvivable.includes(name)))('%s', (scenario) => {
    for (let seed = 1; seed <= 5; seed++) {
      const result = runScenario(scenario, seed);
      expect([result.verdict, result.outcome], `seed ${seed}`).toEqual(['holds', 'recovered']);
      expect(result.unreached).toEqual([]);
      expect(result.metrics.operations.returned).toBe(result.metrics.operations.invoked);
      const liveLogs = Object.entries(logsIn(result)).filter(([server]) => result.end.isUp(server));
      for (const [, log] of liveLogs) expect(log).toEqual(liveLogs[0]?.[1]);
    }
  });

  test('majority-crash: the client is blocked, with a stated reason', () => {
    const result = runScenario('majority-crash');
    expect([result.verdict, result.outcome]).toEqual(['holds', 'blocked']);
    expect(result.reason).toBe('c1 reaches no server that reaches a quorum');
    expect(logsIn(result)).toEqual({});
  });

  test('storage-loss breaks agreement, seen in the votes', () => {
    const result = runScenario('storage-loss');
    const violated = result.properties.filter(({ verdict }) => verdict === 'violated');
    expect(violated.map(({ name }) => name)).toEqual(['one command chosen per slot']);
  });
});

describe('a leader change', () => {
  test('fills a gap with a no-op, and only then appends what is new', () => {
    const result = runScenario('gap-filled');
    expect(logsIn(result).s2).toEqual(['null', '"c2.1"', '"c1.1"']);
    const first = messages(result, '2a').find(({ by }) => by !== 's1') as {
      readonly entries: readonly unknown[];
    };
    expect(first.entries).toEqual([
      { slot: 1, command: null },
      { slot: 2, command: 'c2.1' },
    ]);
  });

  test('adopts a vote that one server has, and keeps the command in its slot', () => {
    const result = runScenario('leader-crash-partial-2a');
    expect(logsIn(result).s3?.[0]).toBe('"c1.1"');
    const adopting = messages(result, '2a').find(({ by }) => by !== 's1');
    expect(adopting?.entries).toEqual([{ slot: 1, command: 'c1.1' }]);
  });

  test('does phase 1 once, for all slots from the first that is not known to be chosen', () => {
    const result = runScenario('leader-crash');
    const [initial, later] = [1, 2].map((ballot) =>
      messages(result, '1a').filter((message) => (message.ballot === 1) === (ballot === 1)),
    );
    expect(initial?.map(({ first }) => first)).toEqual([1, 1]);
    // The follower may or may not have learned yet that slot 1 is chosen.
    for (const { first } of later ?? []) expect([1, 2]).toContain(first);
    expect(messages(result, '1a').length).toBeLessThanOrEqual(8);
  });

  test('a server that was down catches up slot by slot', () => {
    const result = runScenario('laggard-catches-up');
    expect(logsIn(result).s3).toEqual(['"c1.1"', '"c1.2"']);
    expect(messages(result, 'CATCH_UP')[0]).toMatchObject({ by: 's3', first: 1 });
    expect(messages(result, 'CHOSEN')[0]).toMatchObject({ by: 's1', commands: ['c1.1', 'c1.2'] });
  });

  test('a server that got no prepare request redirects clients to the leader whose messages it receives', () => {
    const servers = ['s1', 's2', 's3'];
    const input = { self: 's2', servers, phase1: 2, phase2: 2, ballots: 1000 };
    const actor = createActor(multiPaxosServer, { input }).start();
    const emitted: unknown[] = [];
    actor.on('*', (effect) => emitted.push(effect));
    actor.send({ type: 'HEARTBEAT', from: 's3', ballot: 3, chosen: 0 });
    actor.send({ type: 'REQUEST', from: 'c1', command: 'x' });
    actor.stop();
    expect(emitted.at(-1)).toMatchObject({
      to: 'c1',
      message: { type: 'REDIRECT', leader: 's3' },
    });
  });

  test('an old leader steps down when it reconnects', () => {
    const result = runScenario('old-leader-returns');
    const leaders = result.end.all.filter((server) => server.in('serving.leading'));
    expect(leaders.map(({ address }) => address)).not.toContain('s1');
    expect(leaders).toHaveLength(1);
  });
});

describe('invalid input gives a one-line error', () => {
  test.each([
    [
      { servers: 4, phase1Quorum: 2, phase2Quorum: 2 },
      'with 4 servers, a phase 1 quorum of 2 and a phase 2 quorum of 2 can be disjoint',
    ],
    [{ phase2Quorum: 4 }, 'phase2Quorum is 4, which exceeds the number of servers'],
  ])('%o', (parameters, message) => {
    expect(() => run(multiPaxos as AnySystem, { seed: 1, parameters })).toThrow(message);
  });
});
