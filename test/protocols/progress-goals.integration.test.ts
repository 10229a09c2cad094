/** Neither a success of the past nor a crash of the waiter satisfies the goal of a progress property. */
import { expect, test } from 'vitest';
import {
  type AnySystem,
  type CheckOptions,
  check,
  type Fault,
  invariant,
  type Property,
  run,
  type Variation,
  type View,
  variant,
} from '../../src/index.ts';
import { builtInSystem } from '../../src/protocols/registry.ts';
import { learnerDoesNotVote, neverTimesOut, proposerDoesNotRetry } from '../bugs/progress-bugs.ts';
import { bugs as membershipBugs } from '../bugs/raft-membership-bugs.ts';

const systemOf = (name: string, bug: Variation = {}) =>
  variant(builtInSystem(name) as AnySystem, 'tested', bug) as AnySystem;
const verdicts = (name: string, bug: Variation, options: CheckOptions) =>
  [bug, {}].map((variation) => check(systemOf(name, variation), options).verdict);
const membershipBug = (name: string) =>
  membershipBugs.find((bug) => bug.name === name)?.variation ?? expect.fail(name);

const twoServers = {
  servers: 2,
  clients: 0,
  commands: 0,
  administrators: 0,
  pipelining: false,
  checkQuorum: false,
  catchUpRounds: 1,
};

test('with PreVote no term rises, and an old entry is no proof that a leader can be elected', () => {
  const parameters = { ...twoServers, members: 1, orders: 's1:+s2', terms: 2 };
  expect(
    verdicts('raft-members', learnerDoesNotVote, {
      parameters,
      timing: 'synchronous',
      properties: ['progress'],
    }),
  ).toEqual(['violated', 'holds']);
});

test.each([
  ['raft', {}],
  ['raft-members', { orders: '' }],
])('in %s, a leader that is cut off does not stand in for that of the majority', (name, own) => {
  const parameters = { ...own, checkQuorum: false, firstCandidates: 's1 s2', commands: 50 };
  const faults: Fault[] = [{ fault: 'partition', groups: [['s1']], atMs: 400 }];
  const system = systemOf(name);
  const progress = (system.properties as readonly Property[]).find(
    (one) => one.name === 'progress',
  );
  const seen = new Set<string>();
  const probe = invariant('probe', (view: View) => {
    const leaders = view.all.filter((one) => one.in('leader')).map(({ address }) => address);
    if (progress?.kind === 'alwaysPossible' && progress.goal(view))
      seen.add(`${leaders} ${view.isConnected('s1', 's2') ? 'before' : 'during'} the partition`);
    return true;
  });
  run({ ...system, properties: [probe] }, { parameters, faults, seed: 1 });
  expect([...seen]).toEqual(['s1 before the partition', 's1,s2 during the partition']);
});

test('a leader that is itself the target of an order must still complete its transfer', () => {
  expect(
    verdicts('raft-members/set', membershipBug('transfer-only-stops-requests'), {
      parameters: { servers: 2, orders: 's1:>s2 s2:>s1' },
      properties: ['leadership transfer'],
    }),
  ).toEqual(['violated', 'holds']);
});

test('a transfer that is given up after a fault violates nothing', () => {
  const parameters = { ...twoServers, members: 2, orders: 's1:>s2', terms: 2, preVote: false };
  expect(check(systemOf('raft-members'), { parameters, timing: 'synchronous' }).verdict).toBe(
    'holds',
  );
});

test.each([
  [
    'paxos',
    'non-blocking',
    proposerDoesNotRetry,
    { acceptors: 1, proposers: 1, learners: 0, ballots: 1 },
  ],
  [
    'primary-backup',
    'progress',
    neverTimesOut('client'),
    { servers: 1, clients: 1, operations: 1, views: 1 },
  ],
  [
    'raft-members/set',
    'orders end',
    membershipBug('removed-leader-stays'),
    { servers: 2, orders: 's1:-s1', standing: 's1', terms: 1 },
  ],
] as const)(
  'in %s, a crash to spare does not hide a violation of %s',
  (name, property, bug, parameters) => {
    const [without, spare] = [0, 1].map(
      (crashes) =>
        check(systemOf(name, bug), {
          parameters,
          properties: [property],
          scope: { crashes, restarts: 0 },
        }).verdict,
    );
    expect([without, spare]).toEqual(['violated', 'violated']);
  },
);

test.each([
  ['two-phase-commit/non-blocking', 'non-blocking', {}, { participants: 1 }],
  ['three-phase-commit', 'non-blocking', neverTimesOut('participant'), { participants: 2 }],
  ['paxos', 'termination', {}, { acceptors: 1, proposers: 1, learners: 0, ballots: 1 }],
  ['multi-paxos', 'termination', {}, { servers: 1, clients: 1, commands: 1, ballots: 1 }],
] as const)(
  'in %s, a violation of %s stays with more faults',
  (name, property, bug, parameters) => {
    const scopes = [
      { crashes: 1 },
      { crashes: 2 },
      { crashes: 3 },
      { crashes: 1, failedWrites: 2 },
    ];
    const results = scopes.map((faults) =>
      check(systemOf(name, bug), {
        parameters,
        properties: [property],
        scope: { ...faults, restarts: 0, partitions: 0 },
      }),
    );
    expect(results.map(({ verdict }) => verdict)).toEqual(scopes.map(() => 'violated'));
  },
);
