/** What the lesson on the reader's own system claims. */
import { type Experiment, holds, violated } from './experiment.ts';

const safety = 'one seat, one customer';
const correct = holds(safety, 'everybody gets a response');

export const experiments: readonly Experiment[] = [
  { expression: 'seated.length', cases: [[{ lossPercent: [0, 80], seed: [1, 50] }, { value: 1 }]] },
  {
    cell: 'findings(checked',
    cases: [
      [{ crashes: 0 }, correct],
      [{ crashes: [1, 2] }, { ...violated(safety), shows: ['seller crashes'] }],
    ],
  },
  { cell: 'findings(proved', cases: [[{ most: [0, 1, 2, 3] }, correct]] },
];
