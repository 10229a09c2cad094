/** The check configurations for membership changes and leadership transfer; the deep suite has larger ones. */
import type { CheckOptions } from '../../../src/index.ts';

type CheckCase = readonly [what: string, options: CheckOptions];

const crash = { crashes: 1 };
/** Two of three servers are members, and there are two successive leaders. */
const threeServers = { servers: 3, members: 2, orders: 's1:+s3', standing: 's1 s2' };
const twoServers = { ...threeServers, servers: 2 };
const oneMember = { ...twoServers, members: 1 };

export const membershipChecks: readonly CheckCase[] = [
  ['2 servers, a transfer and a removal, any candidate', { parameters: { servers: 2 } }],
  [
    '2 servers take in a third, and a crash',
    { parameters: { ...threeServers, terms: 1, standing: 's1' }, scope: crash },
  ],
  ['1 of 2 servers goes, 2 leaders', { parameters: { ...twoServers, orders: 's1:-s2' } }],
  [
    'the leader of 2 servers goes, whoever stands',
    { parameters: { ...twoServers, orders: 's1:-s1', standing: '' } },
  ],
  [
    'a removal that is in one log alone, whoever stands',
    { parameters: { ...twoServers, logs: '1=s2 -', orders: '', standing: '', terms: 3 } },
  ],
  [
    '1 server takes in a second, which gets a snapshot',
    { parameters: { ...oneMember, orders: 's1:+s2', snapshotEvery: 1 } },
  ],
  [
    'from s1 to s2 by joint consensus, 2 leaders',
    { parameters: { ...oneMember, orders: 's1:=s2' } },
  ],
  [
    'from s1 to s2 by joint consensus, 1 leader with heartbeats, and a crash',
    {
      parameters: { ...oneMember, orders: 's1:=s2', standing: 's1', terms: 1, heartbeatMs: 75 },
      scope: crash,
    },
  ],
  [
    '3 servers, a joint configuration in one log alone',
    {
      parameters: { ...threeServers, logs: '- 1 1.1=s1,s2/s3', orders: '', standing: '- s2,s3' },
    },
  ],
  [
    '2 servers, leadership transfer',
    { parameters: { ...twoServers, orders: 's1:>s2', standing: '' } },
  ],
  [
    '2 servers, leadership transfer that may be given up, and a crash',
    {
      parameters: { ...twoServers, orders: 's1:>s2', standing: 's1', terms: 1 },
      scope: crash,
    },
  ],
];

export const largeMembershipChecks: readonly CheckCase[] = [
  ['2 servers take in a third, 2 leaders', { parameters: threeServers }],
  [
    'from s1 to s2 and s3 by joint consensus, 2 leaders',
    { parameters: { ...threeServers, members: 1, orders: 's1:=s2,s3' } },
  ],
  [
    'from s1 and s2 to s2 and s3 by joint consensus, 2 leaders',
    { parameters: { ...threeServers, orders: 's1:=s2,s3' } },
  ],
  [
    '3 servers, leadership transfer',
    { parameters: { ...threeServers, members: 3, orders: 's1:>s2' } },
  ],
  [
    '3 servers and a newcomer, 1 leader',
    {
      parameters: {
        ...threeServers,
        servers: 4,
        members: 3,
        orders: 's1:+s4',
        standing: 's1',
        terms: 1,
      },
    },
  ],
];
