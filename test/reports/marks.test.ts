/** How the data of a mark reads in a trace. */
import { expect, test } from 'vitest';
import { formatMark } from '../../src/reports/story/words.ts';

test.each([
  [[0, 1], 'snapshot: 0 and 1'],
  [[true], 'snapshot: true'],
  [[], 'snapshot: none'],
])('the list %j shows its values without their indexes', (data, text) => {
  expect(formatMark('snapshot', data)).toBe(text);
});
