/** Membership changes: which configuration applies, catch-up, removal, and the responses to an administrator. */
import { describe, expect, test } from 'vitest';
import { type AnySystem, run, variant } from '../../../src/index.ts';
import { raft, raftMembers } from '../../../src/protocols/index.ts';
import { compactLog, type Log, upTo } from '../../../src/protocols/logs/raft/core/log.ts';
import {
  configurationBefore,
  isQuorum,
  newestConfiguration,
  reachedByQuorum,
  votersUpTo,
} from '../../../src/protocols/logs/raft/membership/configuration.ts';
import { parseAdminRequests } from '../../../src/protocols/logs/raft/membership/parse-admin-requests.ts';
import type { Entry, Voters } from '../../../src/protocols/logs/raft/messages.ts';
import type { LiveServer, Observed } from '../../../src/protocols/logs/raft/observer.ts';
import { parseLogs } from '../../../src/protocols/logs/raft/parse-parameters.ts';
import { bugs, largeBugs } from '../../bugs/raft-membership-bugs.ts';

const noOp: Entry = { term: 1, type: 'no-op' };
const configuration = (...voters: Voters): Entry => ({
  term: 1,
  type: 'configuration',
  voters,
  client: null,
  serial: 0,
});
const initialVoters = ['s1', 's2', 's3'];
const fourServers = ['s1', 's2', 's3', 's4'];
const log: Log = [noOp, configuration(fourServers), noOp, configuration(fourServers, ['s4', 's5'])];

describe('the active configuration', () => {
  test('is the newest in the log, committed or not', () => {
    expect(newestConfiguration(log, initialVoters)).toEqual({
      voters: [fourServers, ['s4', 's5']],
      index: 4,
    });
    expect(newestConfiguration([noOp], initialVoters)).toEqual({
      voters: [initialVoters],
      index: 0,
    });
  });
  test('reverts to the previous one when its entry is truncated', () => {
    expect(newestConfiguration(upTo(log, 3), initialVoters)).toEqual({
      voters: [fourServers],
      index: 2,
    });
    expect(newestConfiguration(upTo(log, 1), initialVoters)).toEqual({
      voters: [initialVoters],
      index: 0,
    });
    expect(configurationBefore(log, initialVoters, 4)).toEqual({ voters: [fourServers], index: 2 });
  });
  test('survives the compaction of its entry', () => {
    const voters = votersUpTo(log, 3) as Voters;
    const snapshot = { type: 'snapshot', index: 3, term: 1, state: null, voters } as const;
    const compacted = compactLog(log, snapshot);
    expect(newestConfiguration(upTo(compacted, 3), initialVoters)).toEqual({
      voters: [fourServers],
      index: 3,
    });
    expect(newestConfiguration(compacted, initialVoters).index).toBe(4);
    expect(votersUpTo(log, 1)).toBeUndefined();
  });
});

describe('a majority', () => {
  test('is more than half of the voters, and non-voters do not count', () => {
    expect(isQuorum([fourServers], ['s1', 's2'])).toBe(false);
    expect(isQuorum([fourServers], ['s1', 's2', 's5'])).toBe(false);
    expect(isQuorum([fourServers], ['s1', 's2', 's4'])).toBe(true);
  });
  test('of a joint configuration is one of each set (etcd, joint_vote.txt)', () => {
    const joint: Voters = [initialVoters, ['s3', 's4', 's5']];
    expect(isQuorum(joint, ['s1', 's2'])).toBe(false);
    expect(isQuorum(joint, ['s4', 's5'])).toBe(false);
    expect(isQuorum(joint, ['s1', 's2', 's4', 's5'])).toBe(true);
    expect(isQuorum(joint, ['s1', 's3', 's4'])).toBe(true);
  });
  test('has the lower of the indices that each set has reached', () => {
    const matchIndex: Readonly<Record<string, number>> = { s1: 9, s2: 7, s3: 5, s4: 3, s5: 1 };
    const reached = (voter: string): number => matchIndex[voter] ?? 0;
    expect(reachedByQuorum([initialVoters], reached)).toBe(7);
    expect(reachedByQuorum([fourServers], reached)).toBe(5);
    expect(reachedByQuorum([initialVoters, ['s3', 's4', 's5']], reached)).toBe(3);
  });
});

/** Runs a scenario, and returns its final state. */
function runScenario(
  scenario: string,
  system: AnySystem = raftMembers as AnySystem,
  parameters = {},
) {
  const { verdict, outcome, reason, end, metrics, properties } = run(system, {
    seed: 1,
    scenario,
    parameters,
  });
  const { leaders, entries: applied } = end.observed as Observed;
  const configurations = Object.values(applied).flatMap(({ voters }) =>
    voters === undefined ? [] : [voters],
  );
  const violated = properties
    .filter((property) => property.verdict === 'violated')
    .map(({ name }) => name);
  const { marks } = metrics;
  return { verdict, outcome, reason, end, leaders, configurations, marks, violated };
}

test('a new server catches up before it becomes a voter', () => {
  const { configurations, leaders } = runScenario('server-added');
  expect([configurations, leaders]).toEqual([[[fourServers]], { 1: 's1' }]);
});

test('a new server that does not respond is dropped, and the others continue', () => {
  const { configurations, outcome, marks } = runScenario('newcomer-unreachable');
  expect([configurations, outcome, marks.ordered]).toEqual([[], 'recovered', 1]);
});

test('a new server learns the configuration from a snapshot', () => {
  const { end, marks } = runScenario('newcomer-by-snapshot');
  expect(marks.installed).toBeGreaterThan(0);
  const newServer = end.all.find(({ address }) => address === 's5') as LiveServer;
  const { servers } = newServer.context;
  expect(newestConfiguration(newServer.context.log, servers).voters).toEqual([
    ['s1', 's2', 's4', 's5'],
  ]);
});

test('a removed leader commits its removal without counting itself, and steps down', () => {
  const { configurations, leaders, end } = runScenario('leader-removed');
  expect([configurations, leaders]).toEqual([[[['s2', 's3']]], { 1: 's1', 2: 's2' }]);
  expect(end.all.find(({ address }) => address === 's1')?.in('follower')).toBe(true);
});

test('a removed server deposes leaders, but not with PreVote and CheckQuorum (4.2.3)', () => {
  expect(Object.keys(runScenario('removed-server-disrupts').leaders).length).toBeGreaterThan(1);
  expect(Object.keys(runScenario('removed-server-ignored').leaders)).toEqual(['1']);
});

test('the joint configuration comes first, and the current leader completes the change', () => {
  const jointThenNew = [
    [
      ['s1', 's2', 's3'],
      ['s2', 's3', 's4'],
    ],
    [['s2', 's3', 's4']],
  ];
  const { configurations, leaders } = runScenario('leader-crash-while-joint');
  expect([configurations, leaders[2]]).toEqual([jointThenNew, 's2']);
});

describe('two leaders that change the members at once (Ongaro 2015)', () => {
  test("have intersecting majorities: no server is removed before an entry of the leader's term is committed", () => {
    const { verdict, configurations, leaders } = runScenario('disjoint-majorities');
    expect([verdict, leaders]).toEqual(['holds', { 2: 's3', 3: 's1' }]);
    expect(configurations).toEqual([[['s1', 's2', 's3']]]);
  });
  test('lose a committed entry without that rule', () => {
    const bug = largeBugs.find(({ name }) => name === 'membership-before-own-commit');
    const broken = variant(raftMembers as AnySystem, 'hasty', bug?.variation ?? {}) as AnySystem;
    expect(runScenario('disjoint-majorities', broken).violated).toEqual(['leader completeness']);
  });
});

describe('membership requests', () => {
  test.each([
    ['+s9', 'unknown server "s9"'],
    ['add', '"add"; use +s4'],
    ['+s1,s2', 'names 2 servers'],
    ['=s1,s1', 'names a server twice'],
  ])('%s is a usage error', (text, reason) => {
    expect(() => parseAdminRequests(text, initialVoters)).toThrow(reason);
  });
  test('that are invalid are rejected, and those already in effect are acknowledged', () => {
    const { end, outcome, marks, leaders } = runScenario('leadership-transfer', undefined, {
      orders: '+s1 -s5 >s4 >s1',
    });
    // Only the changes that a leader processes are marked.
    expect([outcome, marks.ordered ?? 0, leaders]).toEqual(['recovered', 0, { 1: 's1' }]);
    expect(end.all.find(({ address }) => address === 'a1')?.in('idle')).toBe(true);
  });
  test('can be part of the initial logs', () => {
    const [disk] = parseLogs('1.1=s1/s1,s2 -', 2);
    expect(disk?.log).toEqual([noOp, configuration(['s1'], ['s1', 's2'])]);
    expect(() => parseLogs('1=s7 -', 2)).toThrow('unknown server "s7"');
    const start = (system: unknown, parameters: object) => () =>
      run(system as AnySystem, { seed: 1, parameters: parameters as Record<string, string> });
    expect(start(raft, { logs: '1=s1 - -' })).toThrow('use raft-members');
    expect(start(raftMembers, { servers: 2, orders: '' })).toThrow(
      'members is 3, but there are 2 servers',
    );
  });
});

test('each bug has a name of its own', () => {
  const names = [...bugs, ...largeBugs].map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
});
