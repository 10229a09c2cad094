/** What the lesson on two-phase commit claims. */
import { type Experiment, holds, violated } from './experiment.ts';

const agreement = 'AC1 agreement';

export const experiments: readonly Experiment[] = [
  {
    expression: '[...new Set(Object.values(faultFree.end.observed.decided))]',
    cases: [
      [{ votes: 'yes', participants: [1, 5] }, { value: ['commit'] }],
      [{ votes: 'one-no', participants: [1, 5] }, { value: ['abort'] }],
    ],
  },
  {
    // The ends of the ranges in "What to find".
    expression: 'crashed.outcome',
    cases: [
      [{ restarts: false, cooperative: false, at: [2, 19] }, { value: 'blocked' }],
      [{ restarts: false, cooperative: false, at: [1, 20, 28] }, { value: 'recovered' }],
      [{ restarts: false, cooperative: true, at: [6, 15] }, { value: 'blocked' }],
      [{ restarts: false, cooperative: true, at: [2, 5, 16, 19] }, { value: 'recovered' }],
      [{ restarts: true, cooperative: [false, true], at: [6, 15] }, { value: 'recovered' }],
    ],
  },
  {
    cell: 'verdictView(',
    isSlow: true,
    cases: [
      [
        { checkedParticipants: [1, 2], crashes: [0, 1, 2] },
        holds(agreement, 'AC2 finality', 'AC3 commit validity', 'AC5 termination', 'durability'),
      ],
    ],
  },
  {
    cell: 'findings(blocking',
    isSlow: true,
    cases: [
      [{ checkedParticipants: [1, 2], crashes: 0 }, holds('non-blocking')],
      [{ checkedParticipants: [1, 2], crashes: [1, 2] }, violated('non-blocking')],
    ],
  },
  {
    // "Which process decides differently from the others?"
    cell: 'findings(found',
    cases: [
      [{ without: 'none: the protocol as it is' }, holds(agreement)],
      [
        {
          without: [
            'a participant in doubt does not decide alone',
            'commit only if all voted yes',
            'forget only when all have acknowledged',
          ],
        },
        violated(agreement),
      ],
      // Exercise 3.
      [
        { without: 'no prepared record means that no yes was sent' },
        { ...violated(agreement), shows: [/p\d restarts/] },
      ],
    ],
  },
];
