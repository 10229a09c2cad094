/** What the lesson on monitoring claims. */
import type { Experiment } from './experiment.ts';

const [down, slow] = ['down for five minutes', 'slow for five minutes'];
const flapping = 'flapping: down for a minute, up for a minute and a half';
const [detected, missed] = [{ value: true }, { value: false }];

export const experiments: readonly Experiment[] = [
  {
    expression: 'detection.after !== undefined',
    isSlow: true,
    cases: [
      [{ incident: down, span: ['1m', '2m', '5m'], wait: ['0s', '1m', '2m'] }, detected],
      // "It also hides a series of them, unless the window is long enough to bridge the gaps."
      [{ incident: flapping, span: '1m', wait: ['2m', '5m'] }, missed],
      [{ incident: flapping, span: ['2m', '5m'], wait: ['2m', '5m'] }, detected],
      // A call now takes 500 ms on average, so e^-2 = 14 % of them time out, and 3 % fail anyway.
      [{ incident: slow, limit: 10 }, detected],
      [{ incident: slow, limit: 30 }, missed],
      // A threshold below the errors of a good day is crossed before the incident.
      [{ incident: down, limit: 1, span: '5m' }, detected],
    ],
  },
];
