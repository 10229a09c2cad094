/**
 * Reproduces every published state count (state-counts.json; each row names its source): distinct states, generated
 * states, depth and states per level, where the row specifies them. Also checks the row's invariants.
 */
import { describe, expect, test } from 'vitest';
import {
  type AnySystem,
  type AnyTransitionSystem,
  type CheckOptions,
  type CheckResult,
  check,
  type RunFile,
  replay,
  variant,
} from '../../src/index.ts';
import * as calibration from '../../src/protocols/calibration/index.ts';
import { builtInSystem } from '../../src/protocols/index.ts';
import { additional, published, rowOf } from './counts.ts';
import { rows } from './rows.ts';

function namesOf(
  { properties }: CheckResult,
  expectedVerdict: 'violated' | 'unknown',
): readonly string[] {
  return properties.filter(({ verdict }) => verdict === expectedVerdict).map(({ name }) => name);
}

describe('published counts', () => {
  for (const { id, system, parameters, violated = [], open = [] } of rows) {
    const row = rowOf(published, id);
    const equivalent = additional.find(
      ({ sameAs, differences }) => sameAs === id && differences === 'none',
    );
    test(`${id}: ${row.distinct} states of ${system.name}, ${row.configuration}`, () => {
      const result = check(system, { parameters, stopAtViolation: false });
      const { distinct, generated, depth, levels } = result;
      expect({ distinct, generated, depth, levels }).toEqual({
        distinct: row.distinct,
        generated: row.generated ?? equivalent?.generated ?? generated,
        depth: row.depth ?? equivalent?.depth ?? depth,
        levels: row.statesPerLevel ?? levels,
      });
      expect([result.complete, result.reduced]).toEqual([true, false]);
      expect([namesOf(result, 'violated'), namesOf(result, 'unknown')]).toEqual([violated, open]);
      expect(result.properties.every(({ exercised }) => exercised)).toBe(true);
    });
  }

  test('every row names a built-in system', () => {
    expect([...new Set(rows.map(({ id }) => id))]).toEqual(published.map(({ id }) => id));
    for (const { system } of rows) expect(builtInSystem(system.name)).toBe(system);
  });
});

const { abd, paxosActors, paxosMessages, raftElection, singleCopy, tcommit, twoPhase } =
  calibration;

const withoutIdleSteps = variant(twoPhase, 'no-idle', {
  network: { order: 'set', idle: 'disabled' },
});
const { observe: _, ...withoutHistory } = singleCopy;

/** The systems of more-counts.json. */
const additionalSystems: Readonly<
  Record<string, readonly [AnySystem | AnyTransitionSystem, CheckOptions['parameters']]>
> = {
  'tcommit-rm5': [tcommit, { participants: 5 }],
  'two-phase-rm3-no-idle': [withoutIdleSteps, { participants: 3 }],
  'two-phase-rm5-no-idle': [withoutIdleSteps, { participants: 5 }],
  'paxos-tiny-no-idle': [paxosMessages, { witnesses: false }],
  'single-copy-no-history': [{ ...withoutHistory, properties: [] }, {}],
  'abd-fifo': [variant(abd, 'fifo', { network: { order: 'fifo' } }), {}],
  'paxos-actors-3s1c': [paxosActors, { clients: 1 }],
};

describe('counts of the same models under other rules', () => {
  for (const { id, sameAs, differences, ...row } of additional) {
    if (differences === 'none') continue;
    test(`${id}: ${row.distinct} states; as ${sameAs}, but ${differences}`, () => {
      const [system, parameters = {}] = additionalSystems[id] ?? [];
      if (system === undefined) throw new Error(`there is no system for ${id}`);
      const { distinct, generated, depth, verdict } = check(system, { parameters });
      expect({ distinct, generated, depth, verdict }).toEqual({
        distinct: row.distinct,
        generated: row.generated,
        depth: row.depth ?? depth,
        verdict: system.properties.length === 0 ? 'unknown' : 'holds',
      });
    });
  }
});

describe('a model with a broken rule is caught', () => {
  function counterexample(result: CheckResult, property: string): RunFile {
    expect(namesOf(result, 'violated')).toContain(property);
    const path = result.properties.find(({ name }) => name === property)?.counterexample;
    if (path === undefined || !('header' in path))
      throw new Error('expected a counterexample with a run file');
    return path;
  }

  test('a server that votes twice in a term causes two leaders in that term', () => {
    const votesTwice = variant(raftElection, 'votes-twice', {
      provide: {
        'election-server': {
          guards: {
            mayVote: ({ context }: { context: { term: number } }, { term }: { term: number }) =>
              context.term === term,
          },
        },
      },
    });
    const file = counterexample(check(votesTwice), 'election safety');
    // Each of the two candidates takes four steps: its timeout, two granted votes for a majority, and becoming leader.
    expect(file.decisions).toHaveLength(8);
    expect(replay(votesTwice, file)).toMatchObject({ same: true, violated: ['election safety'] });
  });

  test('a register with a copy on each of two servers is not linearizable', () => {
    const file = counterexample(check(singleCopy, { parameters: { servers: 2 } }), 'linearizable');
    expect(replay(singleCopy, file)).toMatchObject({ same: true, violated: ['linearizable'] });
  });

  test('a transaction manager that commits at any time does not refine TCommit', () => {
    const buggy = variant(twoPhase, 'hasty', {
      provide: { 'transaction-manager': { guards: { allPrepared: () => true } } },
    });
    const file = counterexample(check(buggy), 'refines TCommit');
    expect(file.decisions.map(({ decision }) => decision.type)).toEqual(['choose', 'deliver']);
  });

  test('a participant that commits on a prepare request violates consistency on lossy queues', () => {
    const broken = variant(calibration.twoPhaseMessages, 'selfish', {
      patch: {
        'voting-participant': (config) => ({
          ...config,
          states: {
            ...config.states,
            beforeVote: { on: { PREPARE: 'listening.committed' } },
          },
        }),
      },
    });
    const file = counterexample(check(broken, { parameters: { participants: 2 } }), 'consistency');
    expect(replay(broken, file).same).toBe(true);
  });
});
