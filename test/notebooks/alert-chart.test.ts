/** The durations that the monitoring lesson prints. */
import { expect, test, vi } from 'vitest';

// show.ts needs a document when it loads.
vi.mock('../../notebooks/page/show.ts', () => ({}));

// The path is a variable, because the module needs DOM types, which these tests do not have.
const path = '../../notebooks/page/alert-chart.ts';
const { minutes } = (await import(path)) as { minutes(durationMinutes?: number): string };

test.each([
  [0.4, 'at once'],
  [0.6, '1 s'],
  [59.4, '59 s'],
  [59.6, '1 min'],
  [119.6, '2 min'],
  [195.4, '3 min 15 s'],
])('%d seconds are rounded to the nearest second: %s', (seconds, text) => {
  expect(minutes(seconds / 60)).toBe(text);
});

test('a missing duration is "never"', () => {
  expect(minutes(undefined)).toBe('never');
});
