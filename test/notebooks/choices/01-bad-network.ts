/** What the lesson on unreliable networks claims. */
import { type Experiment, holds, violated } from './experiment.ts';

const safe = holds('charged once', 'payment stays possible');
const chargedTwice = violated('charged once');

export const experiments: readonly Experiment[] = [
  {
    expression: "silent.end.records('bank').durable.length",
    cases: [
      [{ why: ['nothing fails', 'the request is lost', 'the bank is down'] }, { value: 1 }],
      [{ why: ['the response is lost', 'the bank is slow'] }, { value: 2 }],
    ],
  },
  {
    // Whether the shortest and the longest timeout are safe.
    expression: '[percentAt(50) === 0, percentAt(500) === 0]',
    isSlow: true,
    cases: [
      [{ deduplicates: false, lossPercent: 0 }, { value: [false, true] }],
      [{ deduplicates: false, lossPercent: [10, 60] }, { value: [false, false] }],
      [{ deduplicates: true, lossPercent: [0, 60] }, { value: [true, true] }],
    ],
  },
  {
    cell: 'findings(result',
    cases: [
      [{ isDeduplicating: false, readsDisk: [false, true], crashes: [0, 2] }, chargedTwice],
      // "Deduplication in memory is safe until the bank crashes."
      [{ isDeduplicating: true, readsDisk: false, crashes: 0 }, safe],
      [{ isDeduplicating: true, readsDisk: false, crashes: [1, 2] }, chargedTwice],
      [{ isDeduplicating: true, readsDisk: true, crashes: [0, 1, 2] }, safe],
    ],
  },
];
