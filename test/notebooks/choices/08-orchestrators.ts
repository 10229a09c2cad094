/** What the lesson on orchestrators claims. */
import { type Experiment, holds, violated } from './experiment.ts';

const services = ['stock', 'payment', 'shipping'];
const agreement = 'no split brain in this run';
const reason = ['down', 'partitioned'];
const allServed = 'orders completed | 60 of 60 | 60 of 60';

export const experiments: readonly Experiment[] = [
  {
    expression: "standOf(saga, 'o1')",
    cases: [
      [{ refusedBy: 'nobody' }, { value: 'all done' }],
      [{ refusedBy: services }, { value: 'nothing done' }],
    ],
  },
  {
    expression: '[...new Set(stands.map(({ stand }) => stand.split(" ")[0]))].sort()',
    isSlow: true,
    cases: [
      [{ refusedBy: 'nobody', returns: true }, { value: ['all', 'nothing'] }],
      [{ refusedBy: services, returns: true }, { value: ['nothing'] }],
      // "If the orchestrator never restarts, an order can stay half done."
      [{ refusedBy: 'nobody', returns: false }, { value: ['all', 'nothing', 'only'] }],
      [{ refusedBy: ['payment', 'shipping'], returns: false }, { value: ['nothing', 'only'] }],
    ],
  },
  {
    cell: 'findings(found',
    isSlow: true,
    cases: [
      [
        { without: 'none: the saga as it is' },
        holds('all or nothing', 'steps in order', 'each step once'),
      ],
      // The restarted saga goes forward over steps that it has undone.
      [{ without: 'log that compensation has begun' }, violated('steps in order')],
      // The unit is released while the card stays charged.
      [{ without: 'also compensate the step that timed out' }, violated('steps in order')],
      [{ without: 'services are idempotent' }, violated('each step once')],
    ],
  },
  {
    cell: 'const comparison',
    isSlow: true,
    cases: [
      // "A majority elects a new leader, however long the first is away."
      [
        { coordination: ['raft', 'paxos'], reason },
        { ...holds(agreement), shows: [allServed, /outage \| 1,\d+ ms \| [1-5]\d\d ms/] },
      ],
      // "Two-phase commit makes three no better than one."
      [
        { coordination: '2pc', reason },
        { ...holds(agreement), shows: [allServed, /outage \| 1,\d+ ms \| 1,\d+ ms/] },
      ],
      [
        { coordination: '3pc', reason: 'down' },
        { ...holds(agreement), shows: [allServed] },
      ],
      [
        { coordination: '3pc', reason: 'partitioned' },
        {
          ...violated(agreement),
          shows: ['fault | crash | partition', /outage \| 1,\d+ ms \| no data/],
        },
      ],
      [
        { coordination: '3pc', reason: 'partitioned', awayMs: 0 },
        { ...holds(agreement), shows: ['fault | none | none'] },
      ],
    ],
  },
];
