/** What the lesson on retries claims. */
import { type Experiment, holds, violated } from './experiment.ts';

export const experiments: readonly Experiment[] = [
  {
    cell: 'findings(found',
    cases: [
      [
        { without: 'none: the policies as they are' },
        holds('one effect a key', 'attempts are bounded'),
      ],
      [
        { without: 'the service remembers the keys that it has served' },
        violated('one effect a key'),
      ],
      [{ without: 'a retry stops after its last attempt' }, violated('attempts are bounded')],
      [
        { without: 'a half-open breaker times out its probe' },
        violated('the breaker lets calls through'),
      ],
    ],
  },
  {
    expression: 'isOver',
    isSlow: true,
    cases: [
      [{ load: 6, attempts: 3 }, { value: false }],
      // "Only a load at which load × attempts stays below the capacity is safe whatever happens."
      [{ load: 3, attempts: 3, outageMs: 5000 }, { value: true }],
      [{ load: 4, attempts: 2, outageMs: 5000 }, { value: true }],
      [{ load: 6, attempts: 1, outageMs: 5000 }, { value: true }],
    ],
  },
  {
    cell: 'const strategies',
    cases: [
      [{ isStandbyDown: false }, { shows: [/failover \| \d+ \| 0 \| 0 /] }],
      // "Then only the fallback responds."
      [
        { isStandbyDown: true },
        { shows: [/failover \| \d+ \| 0 \| [1-9]/, /then fallback \| \d+ \| [1-9]\d* \| 0 /] },
      ],
    ],
  },
];
