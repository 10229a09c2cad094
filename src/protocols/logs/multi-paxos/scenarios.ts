/** The scenarios of Multi-Paxos: faults that it tolerates, faults that block it, and faults that violate safety. */
import { constant } from '../../../model/data/distribution.ts';
import type { Scenario } from '../../../model/situation/scenario.ts';

/** Fixed delays keep traces readable. Clients start after the first election. */
const fixedDelays = {
  latency: constant(10),
  forceLatency: constant(5),
  think: constant(400),
  horizonMs: 4000,
} as const;
/** s1 times out first, so it becomes the leader. */
const s1Leads = { firstLeader: true } as const;

const crash = (node: string, moment: 'before' | 'after', nth: number, message: string) =>
  ({ fault: 'crash', node, point: { moment, nth, message } }) as const;

/** A client submits one of its commands after this think time. */
const submit = (client: string, command: string, afterMs: number) => {
  const operation = { type: 'SUBMIT', command };
  return { process: client, operation, afterMs } as const;
};

export const scenarios = {
  contention: {
    description:
      'All servers have random election timeouts, so several compete for leadership; two clients start at once.',
    parameters: { clients: 2 },
    ...fixedDelays,
    think: constant(0),
    // The horizon is long enough for additional faults: with a permanent 50 % message loss, responses take seconds.
    horizonMs: 10_000,
  },
  'fault-free': {
    description: 'One leader, without faults.',
    parameters: s1Leads,
    ...fixedDelays,
  },
  'leader-crash': {
    description:
      'The leader crashes after the first command is chosen and stays down: another server takes over.',
    parameters: s1Leads,
    ...fixedDelays,
    faults: [crash('s1', 'after', 1, 'REPLY')],
  },
  'leader-crash-partial-2a': {
    description: 'The leader crashes after one 2a: the next leader finds that vote and adopts it.',
    parameters: s1Leads,
    ...fixedDelays,
    faults: [{ ...crash('s1', 'after', 1, '2a'), forMs: 1500 }],
  },
  'gap-filled': {
    description:
      'Two commands are in progress, the first reaches no acceptor, and the leader crashes: a no-op fills its slot.',
    parameters: { ...s1Leads, clients: 2 },
    ...fixedDelays,
    faults: [
      {
        fault: 'loss',
        probability: 1,
        links: [
          ['s1', 's2'],
          ['s1', 's3'],
        ],
        atMs: 405,
        forMs: 20,
      },
      { fault: 'crash', node: 's1', atMs: 470, forMs: 3000 },
    ],
    operations: [submit('c1', 'c1.1', 400), submit('c2', 'c2.1', 440)],
  },
  'old-leader-returns': {
    description:
      'The leader is partitioned away for a second: another server takes over, and the old leader catches up.',
    parameters: s1Leads,
    ...fixedDelays,
    faults: [{ fault: 'partition', groups: [['s1']], atMs: 420, forMs: 1000 }],
  },
  'laggard-catches-up': {
    description:
      'A server is down while commands are chosen, restarts, and catches up slot by slot.',
    parameters: s1Leads,
    ...fixedDelays,
    faults: [{ fault: 'crash', node: 's3', atMs: 350, forMs: 1500 }],
  },
  'majority-crash': {
    description: 'Two of three servers crash and stay down: the client waits.',
    parameters: s1Leads,
    ...fixedDelays,
    faults: [
      { fault: 'crash', node: 's2', atMs: 300 },
      { fault: 'crash', node: 's3', atMs: 300 },
    ],
  },
  'total-crash': {
    description: 'All servers crash while a command is partly replicated, and restart.',
    parameters: s1Leads,
    ...fixedDelays,
    faults: [
      { fault: 'crash', node: 's1', atMs: 425, forMs: 500 },
      { fault: 'crash', node: 's2', atMs: 425, forMs: 700 },
      { fault: 'crash', node: 's3', atMs: 425, forMs: 900 },
    ],
  },
  'lost-messages': {
    description: 'Three in ten messages are lost during the first two seconds.',
    ...fixedDelays,
    faults: [{ fault: 'loss', probability: 0.3, atMs: 0, forMs: 2000 }],
  },
  'duplicated-messages': {
    description: 'Half of all messages are duplicated during the first two seconds.',
    ...fixedDelays,
    faults: [{ fault: 'duplication', probability: 0.5, atMs: 0, forMs: 2000 }],
  },
  'storage-loss': {
    description:
      's1 and s2 choose a command; s2 loses its disk; s2 and s3, which have no record of it, choose another.',
    parameters: { ...s1Leads, clients: 2, commands: 1 },
    ...fixedDelays,
    operations: [submit('c1', 'c1.1', 400), submit('c2', 'c2.1', 800)],
    faults: [
      { fault: 'partition', groups: [['s3']], atMs: 390, forMs: 160 },
      { fault: 'crash', node: 's2', atMs: 500, forMs: 20, loseDisk: true },
      { fault: 'crash', node: 's1', atMs: 500 },
    ],
  },
} as const satisfies Record<string, Scenario>;
