/** A scenario arranges its first leaders, and must still be Raft when a user adds a fault to it. */
import { describe, expect, test } from 'vitest';
import { type AnySystem, type Fault, type Run, run, type Scenario } from '../../../src/index.ts';
import {
  configurationOf,
  type ServerContext,
} from '../../../src/protocols/logs/raft/core/state.ts';
import { builtInSystem } from '../../../src/protocols/registry.ts';
import { deepSampled } from '../../sizes.ts';

const horizonMs = 5000;
const raft = builtInSystem('raft') as AnySystem;

/** Raft promises nothing after the loss of a disk, and no leader if only some links fail. */
const isTolerated = (fault: Fault): boolean =>
  !('loseDisk' in fault || (fault.fault === 'partition' && 'links' in fault));

const serversOf = ({ end }: Run) => end.all.filter(({ node }) => /^s\d+$/.test(node));

const marksOf = ({ trace = [] }: Run, name: string) =>
  trace.filter(({ effects }) => effects.some((one) => one.type === 'mark' && one.name === name));

/** Whether the other servers are a majority of every configuration that one of them has, and whether they get a leader. */
function survivorsOf(done: Run, failed: string) {
  const survivors = serversOf(done).flatMap((one) => (one.up && one.node !== failed ? [one] : []));
  const survives = (id: string) => survivors.some(({ node }) => node === id);
  return {
    areMajority: survivors
      .flatMap(({ context }) => configurationOf(context as ServerContext).voters)
      .every((voters) => 2 * voters.filter(survives).length > voters.length),
    // A removed server can depose one leader after another.
    haveLeader:
      survivors.some((server) => server.in('leader')) ||
      marksOf(done, 'elected').some(({ atUs = 0 }) => atUs > (horizonMs - 1000) * 1000),
    count: survivors.length,
  };
}

describe.each(['raft', 'kv-raft', 'kv-raft/leases', 'raft-members'])('%s', (name) => {
  const system = builtInSystem(name) as AnySystem;
  const scenarios = Object.entries<Scenario>(system.scenarios ?? {})
    .filter(
      ([scenario, { faults = [] }]) => scenario !== 'drift-denied' && faults.every(isTolerated),
    )
    .map(([scenario]) => scenario);

  test.each(scenarios)('%s: a majority has a leader after any crash or isolation', (scenario) => {
    const faults = serversOf(run(system, { seed: 1, scenario, horizonMs: 1 })).flatMap(({ node }) =>
      [0, 450, 1000].flatMap((atMs): [string, Fault][] => [
        [node, { fault: 'crash', node, atMs }],
        [node, { fault: 'partition', groups: [[node]], atMs }],
      ]),
    );
    for (const [node, fault] of deepSampled(faults, 11)) {
      const done = run(system, { seed: 1, scenario, faults: [fault], horizonMs, trace: true });
      const label = JSON.stringify(fault);
      expect.soft(done.verdict, label).not.toBe('violated');
      // The scenario may restart a crashed server.
      const { areMajority, haveLeader, count } = survivorsOf(
        done,
        fault.fault === 'crash' ? '' : node,
      );
      if (areMajority && count > 0) expect.soft(haveLeader, label).toBe(true);
    }
  });
});

test('a partitioned leader and a follower recover from the crash of the next leader', () => {
  const faults = [{ fault: 'crash', node: 's2', atMs: 1000 }] as const;
  expect(run(raft, { seed: 1, scenario: 'leader-cut-off', faults }).outcome).toBe('recovered');
});

test.each(Object.keys(raft.scenarios ?? {}))(
  '%s: every election timeout starts an election',
  (scenario) => {
    const done = run(raft, { seed: 1, scenario, horizonMs: 1500, trace: true });
    const timeouts = done.trace.filter(
      ({ decision }) => decision.type === 'fire' && /election/i.test(decision.timer),
    );
    const elections = [...marksOf(done, 'candidate'), ...marksOf(done, 'pre-candidate')];
    expect(timeouts.length).toBeGreaterThan(0);
    expect(timeouts.filter((step) => !elections.includes(step)).map(({ atUs }) => atUs)).toEqual(
      [],
    );
  },
);

test.each([
  ['leader-cut-off', { 1: 's1', 2: 's2' }],
  ['figure-8', { 4: 's1', 5: 's5' }],
])('%s has the same leaders with every seed', (scenario, leaders) => {
  for (let seed = 1; seed <= 10; seed++)
    expect(run(raft, { seed, scenario, horizonMs: 2000 }).end.observed).toHaveProperty(
      'leaders',
      leaders,
    );
});

test('the failover of leader-crash takes the shorter of two random election timeouts', () => {
  const seeds = Array.from({ length: 20 }, (_, index) => index + 1);
  const timeoutsMs = seeds.map((seed) => {
    const parameters = { electionMaxMs: 1050 };
    const done = run(raft, {
      seed,
      scenario: 'leader-crash',
      parameters,
      horizonMs: 1600,
      trace: true,
    });
    expect(done.end.observed).toHaveProperty('leaders.1', 's1');
    // The followers last hear from s1 at 420 ms.
    return (marksOf(done, 'candidate')[1]?.atUs ?? Number.NaN) / 1000 - 420;
  });
  // The minimum of two draws from 150 to 1,050 has a mean of 450 and a standard deviation of 212.
  const meanMs = timeoutsMs.reduce((sum, ms) => sum + ms) / seeds.length;
  expect(Math.abs(meanMs - 450)).toBeLessThan((3 * 212) / Math.sqrt(seeds.length));
});

test('disjoint-majorities keeps its second leader until a late added fault', () => {
  const faults = [{ fault: 'crash', node: 's2', atMs: 1900 }] as const;
  const system = builtInSystem('raft-members') as AnySystem;
  const { end } = run(system, { seed: 1, scenario: 'disjoint-majorities', faults });
  expect(end.isUp('s2')).toBe(false);
  expect(end.observed).toHaveProperty('leaders', { 2: 's3', 3: 's1' });
});
