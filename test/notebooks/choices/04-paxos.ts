import { type Experiment, holds, violated } from './experiment.ts';

export const experiments: readonly Experiment[] = [
  {
    expression: 'calm.metrics.messages.sent / acceptors',
    cases: [[{ acceptors: [1, 2, 3, 4, 5, 6, 7] }, { value: 4 }]],
  },
  {
    expression: 'decisionsOf(both)',
    cases: [
      [{ later: [0, 10] }, { value: 'v2' }],
      [{ later: [30, 80] }, { value: 'v1' }],
    ],
  },
  {
    expression: "survivals.filter(({ learnt }) => learnt === 'v1').map(({ down }) => down)",
    cases: [[{}, { value: [0, 1, 2] }]],
  },
  {
    expression: 'ballotsUsed === 20',
    cases: [
      [{ backOff: ['none', 'fixed'] }, { value: true }],
      [{ backOff: 'random' }, { value: false }],
    ],
  },
  {
    cell: 'verdictView(',
    isSlow: true,
    cases: [[{ size: [2, 3] }, holds('agreement', 'validity', 'integrity', 'one value chosen')]],
  },
  {
    cell: 'findings(found',
    isSlow: true,
    cases: [
      [{ without: 'none: the protocol as it is' }, holds('agreement')],
      [
        {
          without: [
            'a promise: no vote in a lower ballot',
            'propose the value of the highest vote reported',
            'wait for a majority of promises',
          ],
        },
        violated('agreement'),
      ],
    ],
  },
];
