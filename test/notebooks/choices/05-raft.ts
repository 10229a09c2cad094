import { type Experiment, holds, violated } from './experiment.ts';

const protectedBy = {
  'one vote in a term': 'election safety',
  'no vote for a candidate whose log is older': 'leader completeness',
  'append only after an entry of the same term': 'log matching',
};

export const experiments: readonly Experiment[] = [
  { expression: 'leading', cases: [[{}, { value: 2 }]] },
  {
    cell: 'const lost =',
    cases: [
      [{ countsAll: false }, holds('leader completeness', 'state machine safety')],
      [{ countsAll: true }, violated('leader completeness')],
    ],
  },
  {
    cell: 'findings(found',
    isSlow: true,
    cases: Object.entries(protectedBy).flatMap(([rule, property]): Experiment['cases'] => [
      [{ rule, isRemoved: false }, holds(property)],
      [{ rule, isRemoved: true }, violated(property)],
    ]),
  },
];
