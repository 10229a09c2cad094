/** What the lesson on property-based testing claims. */
import { type Experiment, holds, violated } from './experiment.ts';

const all = ['linearizable', 'executed once', 'answered'];

export const experiments: readonly Experiment[] = [
  { expression: 'calm.verdict', cases: [[{}, { value: 'holds' }]] },
  {
    // "They find different schedules, which all shrink to such a crash."
    expression: `[
      smallest.map(({ fault, node, forMs }) => [fault, node, forMs < 10]),
      diagram(shrunk, {}).querySelector('pre').textContent.replace(/\\s+/g, ' ').includes('c1 read null after its write of 1'),
    ]`,
    isSlow: true,
    cases: [
      [{ seed: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10] }, { value: [[['crash', 'c1', true]], true] }],
    ],
  },
  {
    cell: 'findings(checked',
    cases: [
      [{ logging: 'forced', crashes: [0, 2, 3] }, holds(...all)],
      // Exercises 1 and 2.
      [{ logging: ['none', 'unforced'], crashes: [1, 3] }, violated('linearizable')],
      [{ logging: ['none', 'unforced'], crashes: 0 }, holds(...all)],
    ],
  },
  {
    expression: 'checked.verdict',
    cases: [
      [{ logging: ['none', 'unforced'], crashes: 1 }, { value: 'violated' }],
      [{ logging: 'forced', crashes: 2 }, { value: 'holds' }],
    ],
  },
  {
    expression: 'retested.failures.length > 0',
    isSlow: true,
    cases: [
      [{ logging: ['none', 'unforced'] }, { value: true }],
      [{ logging: 'forced' }, { value: false }],
    ],
  },
];
