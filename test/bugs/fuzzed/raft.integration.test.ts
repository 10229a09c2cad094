/**
 * Planted bugs of Raft, found by the fuzzer. Some need a rare order of events, which a scenario's settings make
 * frequent: simultaneous candidates, late votes, a leader with a slow disk.
 */
import { type AnySystem, constant, type Scenario, uniform, variant } from 'counterpoint';
import { raft, raftOverSet } from 'counterpoint/protocols';
import { describeFoundByFuzzer, type FuzzedProtocol } from '../found-by-fuzzer.ts';
import { bugs } from '../raft-bugs.ts';

const checked = raftOverSet as AnySystem;
/** Removes the bounds that only the checker needs. */
const unbounded = { terms: 1_000_000, standing: '', logs: '' };

/** The fuzzing setup for the named bugs, in a Raft variant that has only the given scenario. */
function bugsInScenario(
  name: string,
  bugNames: readonly string[],
  runs: number,
  { parameters = {}, ...scenario }: Omit<Scenario, 'description'>,
  breaks: 'safety' | 'liveness' = 'safety',
): FuzzedProtocol {
  const input = { ...unbounded, ...parameters };
  const system: AnySystem = variant(raft, name, {
    scenarios: { only: { description: name, ...scenario } },
  });
  const { settled, ...withoutSettled } = system;
  return {
    // Elections hardly ever end in these settings, so do not require runs to settle.
    system: breaks === 'liveness' ? system : withoutSettled,
    checked,
    bugs: bugs.filter((bug) => bugNames.includes(bug.name)),
    options: { runs, parameters: input },
    longer: 9,
    real: input,
  };
}

/**
 * Every server without a leader starts an election within a few milliseconds, so two candidates per term are common.
 */
const closeElections = { electionMinMs: 150, electionMaxMs: 155, clients: 0, commands: 0 };
/** A voter crashes right after sending its vote, and restarts before the next request arrives. */
const voterCrashes = ['s1', 's2', 's3'].map(
  (node) =>
    ({
      fault: 'crash',
      node,
      point: { moment: 'after', nth: 1, message: 'Vote' },
      forMs: 1,
    }) as const,
);

const scenarioCases: readonly FuzzedProtocol[] = [
  bugsInScenario('close-elections', ['votes-twice'], 20, {
    parameters: closeElections,
    horizonMs: 1500,
  }),
  bugsInScenario('voter-crashes', ['term-volatile', 'vote-volatile', 'vote-before-force'], 20, {
    parameters: closeElections,
    faults: voterCrashes,
    horizonMs: 1000,
  }),
  // A message can take a whole election round, so votes arrive during their candidate's next election.
  bugsInScenario('late-votes', ['count-stale-votes'], 20, {
    parameters: { heartbeatMs: 40, clients: 0, commands: 0 },
    latency: uniform(1, 250),
    horizonMs: 3000,
  }),
  bugsInScenario('doubled-votes', ['duplicate-votes-counted'], 20, {
    parameters: { ...closeElections, electionMaxMs: 200, servers: 4 },
    faults: [{ fault: 'duplication', probability: 0.9, atMs: 0, forMs: 400 }],
    horizonMs: 800,
  }),
  bugsInScenario('long-stale-log', ['longer-log-wins'], 20, {
    parameters: { servers: 3, clients: 4, commands: 2 },
    think: constant(350),
    faults: [
      { fault: 'partition', groups: [['s1', 'c1', 'c2', 'c3']], atMs: 360, forMs: 1500 },
      { fault: 'crash', node: 's1', atMs: 1200, forMs: 20 },
    ],
  }),
  bugsInScenario('slow-disks', ['leader-counts-before-saved'], 20, {
    parameters: { clients: 1, commands: 2 },
    latency: constant(1),
    forceLatency: uniform(0, 60),
    horizonMs: 4000,
  }),
  // This scenario has no clients: their next command would commit the earlier entries, and so hide the missing no-op.
  bugsInScenario(
    'no-clients',
    ['no-no-op'],
    5,
    {
      parameters: { servers: 3, clients: 0, commands: 0 },
      horizonMs: 10_000,
    },
    'liveness',
  ),
];
/**
 * Bugs that other tests cover. With never-backs-up, rejections and retransmissions alternate in every round trip until
 * the horizon. A run long enough for the correct protocol to settle then has tens of thousands of decisions, and
 * shrinking it takes minutes. Instead, the checker finds the bug through `progress` (raft-bugs.ts), and a single run in
 * the replicated-log contract tests ends stuck (test/contract/replicated-log.integration.test.ts, catching up).
 */
const coveredByOtherTests = ['never-backs-up'];
const excluded = [
  ...coveredByOtherTests,
  ...scenarioCases.flatMap((item) => item.bugs.map(({ name }) => name)),
];

describeFoundByFuzzer('raft', [
  {
    system: raft as AnySystem,
    checked,
    bugs: bugs.filter(({ name }) => !excluded.includes(name)),
    // Override the bugs' parameters, which are sized for the checker and have fewer commands or none.
    options: {
      runs: 50,
      parameters: { terms: 1_000_000, standing: '', clients: 2, commands: 2 },
    },
    longer: 7,
    real: {},
  },
  ...scenarioCases,
]);
