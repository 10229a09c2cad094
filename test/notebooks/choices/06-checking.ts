/** What the lesson on model checking claims. */
import { type Experiment, holds, violated } from './experiment.ts';

const [safety, liveness] = ['nobody is missing', 'everybody can be counted'];

export const experiments: readonly Experiment[] = [
  {
    cell: 'findings(found',
    cases: [
      [{ doors: [2, 5], compares: false, loss: [false, true] }, violated(safety)],
      // Exercise 2.
      [{ doors: 1, compares: false, loss: false }, holds(safety, liveness)],
      // "Within the bounds that are printed: so many doors, no crash, no lost message."
      [
        { doors: 3, compares: true, loss: false },
        { ...holds(safety, liveness), shows: ['doors=3', 'no crash', /(not|never) (be )?lost/] },
      ],
      // "Safety still holds. Why is liveness violated?"
      [
        { doors: [1, 2, 3], compares: true, loss: true },
        { ...violated(liveness), holds: [safety], shows: ['can be lost'] },
      ],
    ],
  },
  {
    expression: 'counted',
    cases: [
      // The first write arrives after 30 ms, and the second read 10 ms after its visitor.
      [{ laterMs: [0, 19] }, { value: 1 }],
      [{ laterMs: [21, 60] }, { value: 2 }],
    ],
  },
];
