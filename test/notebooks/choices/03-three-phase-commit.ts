/** What the lesson on three-phase commit claims. */
import { type Experiment, holds, violated } from './experiment.ts';

const agreement = 'AC1 agreement';
const correct = holds(agreement, 'AC2 finality', 'AC3 commit validity', 'non-blocking');
const halves = 'coordinator and p1 | p2 and p3';

export const experiments: readonly Experiment[] = [
  {
    expression: 'decisionsOf(partitioned)',
    cases: [
      [
        { split: [halves, 'the coordinator alone | the rest', 'p3 alone | the rest'] },
        { value: 'abort and commit' },
      ],
      [{ split: halves, healsAfter: 500 }, { value: 'commit' }],
      [{ split: halves, healsAfter: 600 }, { value: 'abort and commit' }],
    ],
  },
  {
    expression: "decisionsOf(slow) === 'abort and commit'",
    cases: [
      [{ handlingMs: [0, 90] }, { value: false }],
      [{ handlingMs: [100, 150, 200] }, { value: true }],
    ],
  },
  {
    cell: 'findings(result',
    isSlow: true,
    cases: [
      [{ timing: 'synchronous', crashes: [0, 1, 2], partitions: 0 }, correct],
      [{ timing: 'synchronous', crashes: [0, 1, 2], partitions: 1 }, violated(agreement)],
      [{ timing: 'asynchronous', crashes: [0, 1, 2], partitions: [0, 1] }, violated(agreement)],
    ],
  },
  {
    cell: 'findings(found',
    isSlow: true,
    cases: [
      [{ without: 'none: the protocol as it is' }, holds(agreement, 'non-blocking')],
      [
        {
          without: [
            'TR3: abort only if all are uncertain',
            'the new coordinator waits for all states',
            'a participant that restarts in doubt does not decide alone',
          ],
        },
        violated(agreement),
      ],
      [
        { without: 'participants in doubt elect a new coordinator' },
        violated('non-blocking', 'AC5 termination'),
      ],
    ],
  },
];
