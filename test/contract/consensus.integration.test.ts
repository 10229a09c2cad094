/**
 * The contract of every consensus protocol (src/protocols/consensus): agreement, validity and integrity under all
 * tolerated faults, and a decision once faults have healed. To add a protocol, add a row here. Its observer must record
 * the same state as {@link consensusObserver}.
 */
import { describe, expect, test } from 'vitest';
import { type AnySystem, type Observer, type Run, run, swarm, variant } from '../../src/index.ts';
import {
  consensusAgreement,
  consensusIntegrity,
  consensusObserver,
  consensusValidity,
  type ObservedConsensus,
  paxos,
} from '../../src/protocols/index.ts';

interface Implementation {
  readonly name: string;
  readonly system: AnySystem;
  readonly parameters: Readonly<Record<string, number | string | boolean>>;
  /** The processes that decide in every run in which all failures end. */
  readonly deciders: readonly string[];
}

const implementations: readonly Implementation[] = [
  {
    name: 'paxos, one proposer',
    system: paxos as AnySystem,
    parameters: { proposers: 1, acceptors: 3, learners: 2 },
    deciders: ['p1/learner', 'l1', 'l2'],
  },
  {
    name: 'paxos, three proposers and five acceptors',
    system: paxos as AnySystem,
    parameters: { proposers: 3, acceptors: 5, learners: 1 },
    deciders: ['p1/learner', 'p2/learner', 'p3/learner', 'l1'],
  },
  {
    name: 'paxos, roles on shared nodes, thrifty',
    system: paxos as AnySystem,
    parameters: { proposers: 2, learners: 3, placement: 'together', thrifty: true },
    deciders: ['s1/learner', 's2/learner', 's3/learner'],
  },
  {
    name: 'paxos, flexible quorums',
    system: paxos as AnySystem,
    parameters: { proposers: 2, acceptors: 4, phase1Quorum: 3, phase2Quorum: 2 },
    deciders: ['p1/learner', 'p2/learner', 'l1'],
  },
];

const contract = [consensusAgreement, consensusValidity, consensusIntegrity];
const names = contract.map(({ name }) => name);
const nodeOf = (process: string): string => process.split('/')[0] ?? process;
const observedIn = ({ end }: Run): ObservedConsensus => end.observed as ObservedConsensus;

describe.each(implementations)('$name', ({ system, parameters, deciders }) => {
  test('declares agreement, validity and integrity as the contract defines them', () => {
    for (const property of contract) expect(system.properties).toContain(property);
  });

  test('declares its recovery, its blocking conditions, and the faults that break it', () => {
    expect(system.settled).toBeDefined();
    expect(system.blocked).toBeDefined();
    const violatingScenarios = Object.keys(system.scenarios ?? {}).filter(
      (scenario) => run(system, { seed: 1, scenario }).verdict === 'violated',
    );
    expect(violatingScenarios).toEqual(['storage-loss']);
  });

  test('without faults all decide one value, and each once', () => {
    for (let seed = 1; seed <= 10; seed++) {
      const result = run(system, { seed, parameters, scenario: 'two-proposers', trace: true });
      const { decided, proposed } = observedIn(result);
      expect([result.verdict, result.outcome], `seed ${seed}`).toEqual(['holds', 'recovered']);
      expect(Object.keys(decided).sort()).toEqual([...deciders].sort());
      expect(new Set(Object.values(decided)).size).toBe(1);
      expect(proposed).toContain(Object.values(decided)[0]);
      const marks = result.trace.flatMap(({ effects }) =>
        effects.filter((effect) => effect.type === 'mark' && effect.name === 'decided'),
      );
      expect(marks).toHaveLength(deciders.length);
    }
  });

  test('under all faults of its fault model it is safe and never stuck', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const result = run(system, { seed, parameters, ...swarm(system, seed, { parameters }) });
      expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual([
        'holds',
        false,
      ]);
      for (const name of names)
        expect(result.properties.find((property) => property.name === name)?.verdict).toBe('holds');
    }
  });

  test('once failures have healed, every node decides', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const { faults, ...settings } = swarm(system, seed, { parameters });
      // A swarm profile may leave some faults in place, so heal all of them here.
      const transient = faults.filter(({ fault }) => fault !== 'heal');
      const healed = [...transient, { fault: 'heal', atMs: 2000 } as const];
      const result = run(system, {
        seed,
        parameters,
        ...settings,
        faults: healed,
        horizonMs: 20_000,
      });
      expect([result.verdict, result.outcome], `seed ${seed}`).toEqual(['holds', 'recovered']);
      // A run ends when all live processes have decided; those that are still down may learn later.
      const { decided } = observedIn(result);
      expect(new Set(Object.values(decided)).size).toBe(1);
      for (const decider of deciders)
        if (result.end.isUp(nodeOf(decider)))
          expect(Object.keys(decided), `seed ${seed}`).toContain(decider);
    }
  });

  test('the same seed gives the same run', () => {
    const options = { seed: 3, parameters, ...swarm(system, 3, { parameters }) };
    expect(run(system, options).digest).toBe(run(system, options).digest);
  });
});

describe('the contract suite detects a broken implementation', () => {
  const mark = (name: string, process: string, value: unknown) => ({
    name,
    process,
    data: { value },
  });
  const observe = (...marks: readonly ReturnType<typeof mark>[]): ObservedConsensus =>
    marks.reduce(
      (observed, item) => (consensusObserver as Observer<ObservedConsensus>).on(observed, item),
      consensusObserver.initial,
    );
  const violatedIn = (observed: ObservedConsensus): readonly string[] =>
    contract.filter((item) => !item.holds({ observed } as never)).map(({ name }) => name);
  const proposed = mark('proposed', 'a', 1);

  test.each([
    [
      'two values',
      [proposed, mark('proposed', 'b', 2), mark('decided', 'a', 1), mark('decided', 'b', 2)],
      ['agreement'],
    ],
    ['a value of nobody', [proposed, mark('decided', 'a', 3)], ['validity']],
    [
      'a changed decision',
      [proposed, mark('decided', 'a', 1), mark('decided', 'a', 2), mark('decided', 'a', 1)],
      ['integrity'],
    ],
    ['the same again', [proposed, mark('decided', 'a', 1), mark('decided', 'a', 1)], []],
    [
      'a text that looks like what is kept of a change',
      [mark('proposed', 'a', 'changed'), mark('decided', 'a', 'changed')],
      [],
    ],
    [
      'equal data in another order',
      [mark('proposed', 'a', { x: 1, y: 2 }), mark('decided', 'a', { y: 2, x: 1 })],
      [],
    ],
  ] as const)('%s', (_, marks, expected) => {
    expect(violatedIn(observe(...marks))).toEqual(expected);
  });

  test('a protocol whose learners decide what is not chosen', () => {
    const hastyLearners = variant(paxos, 'liar', {
      provide: {
        learner: {
          guards: {
            hasPhase2Quorum: (step: {
              readonly context: { readonly counts: readonly unknown[] };
            }) => step.context.counts.length > 0,
          },
        },
      },
    });
    const verdicts = Array.from(
      { length: 20 },
      (_, seed) => run(hastyLearners as AnySystem, { seed }).verdict,
    );
    expect(verdicts).toContain('violated');
  });
});
